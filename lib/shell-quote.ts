/** What bash takes as it stands, wherever it is written. */
const plain = /^[A-Za-z0-9_%+:,./@-][A-Za-z0-9_%+=:,./@-]*$/;
/** What would not show on paper, or break the line. */
const unseen = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}]/u;

/** One word for bash, whatever the text holds: nothing in it is expanded, and it stays on one line. */
export function quote(text: string): string {
  if (plain.test(text)) return text;
  if (!unseen.test(text)) return `'${text.replaceAll("'", `'\\''`)}'`;
  const escaped = [...text].map((character) => {
    if (character === "'" || character === '\\') return `\\${character}`;
    if (!unseen.test(character)) return character;
    return `\\U${(character.codePointAt(0) ?? 0).toString(16).padStart(8, '0')}`;
  });
  return `$'${escaped.join('')}'`;
}

/** Several words, each quoted. */
export function quoted(texts: readonly string[]): string {
  return texts.map(quote).join(' ');
}
