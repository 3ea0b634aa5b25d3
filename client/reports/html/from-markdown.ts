import { Lexer, type MarkedToken, type Token, type Tokens } from 'marked';
import { type Html, html, type Shown } from './html.ts';
import { table } from './page.ts';

/**
 * Renders Markdown in the style of the other pages. The library only parses: all text goes through `html`, so embedded
 * markup is escaped, and only links within the page become links.
 */
export function fromMarkdown(text: string): Html {
  return html`${renderTokens(Lexer.lex(text))}`;
}

function renderTokens(tokens: readonly Token[]): Shown {
  return tokens.map((token) => renderToken(token as MarkedToken));
}

function renderToken(token: MarkedToken): Shown {
  switch (token.type) {
    case 'heading':
      return html`<h${token.depth} id="${anchorOf(token.text)}">${renderTokens(token.tokens)}</h${token.depth}>\n`;
    case 'paragraph':
      return html`<p>${renderTokens(token.tokens)}</p>\n`;
    case 'blockquote':
      return html`<blockquote>${renderTokens(token.tokens)}</blockquote>\n`;
    case 'code':
      return html`<pre>${lines(token.text)}</pre>\n`;
    case 'list':
      return listOf(token);
    case 'table':
      return table(
        '',
        token.header.map(({ text }) => text),
        token.rows.map((row) => row.map(({ tokens }) => renderTokens(tokens))),
      );
    case 'checkbox':
      return token.checked ? '☑ ' : '☐ ';
    case 'strong':
      return html`<strong>${renderTokens(token.tokens)}</strong>`;
    case 'em':
      return html`<em>${renderTokens(token.tokens)}</em>`;
    case 'codespan':
      return html`<code>${token.text}</code>`;
    case 'link':
      return token.href.startsWith('#') ? html`<a href="${token.href}">${renderTokens(token.tokens)}</a>` : token.raw;
    case 'escape':
      return token.text;
    case 'text':
      return token.tokens === undefined ? lines(token.raw) : renderTokens(token.tokens);
    default:
      return lines(token.raw);
  }
}

function listOf({ ordered, start, items }: Tokens.List): Html {
  const all = items.map(({ tokens }) => html`<li>${renderTokens(tokens)}</li>\n`);
  return ordered ? html`<ol start="${start}">${all}</ol>\n` : html`<ul>${all}</ul>\n`;
}

/** Keeps line breaks, which `html` would collapse. */
function lines(text: string): Shown {
  return text.split('\n').map((line, index) => (index === 0 ? line : html`\n${line}`));
}

/** Matches GitHub's anchors, so that links work in both Markdown and HTML. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}
