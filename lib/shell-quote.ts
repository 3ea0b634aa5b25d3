/** Words that need no quoting in any position. */
const plain = /^[A-Za-z0-9_%+:,./@-][A-Za-z0-9_%+=:,./@-]*$/;
/** Invisible characters and line breaks. */
const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}]/u;

/** Quotes any string as one bash word on one line, with no expansion. */
export function quote(text: string): string {
  if (plain.test(text)) return text;
  if (!invisible.test(text)) return `'${text.replaceAll("'", `'\\''`)}'`;
  const escaped = [...text].map((character) => {
    if (character === "'" || character === '\\') return `\\${character}`;
    if (!invisible.test(character)) return character;
    return `\\U${(character.codePointAt(0) ?? 0).toString(16).padStart(8, '0')}`;
  });
  return `$'${escaped.join('')}'`;
}

export function quoteAll(texts: readonly string[]): string {
  return texts.map(quote).join(' ');
}
