// Controls, and characters that have no shape or change the direction of text. The joiner inside an emoji is left alone.
const inLine = /((?!\u200d\p{Extended_Pictographic})[\p{Cc}\p{Cf}\p{Zl}\p{Zp}])/u;
const inBlock = new RegExp(`(?![\\n\\t])${inLine.source}`, "u");

/** The parts of a text: those at odd positions are names of invisible characters. A block keeps line ends and tabs. */
export function splitInvisible(text: string, block = false): string[] {
  return text.split(block ? inBlock : inLine).map((part, index) => (index % 2 === 0 ? part : nameOf(part)));
}

/** The text with invisible characters spelled out, for titles and labels. */
export function visible(text: string): string {
  return splitInvisible(text).join("");
}

function nameOf(character: string): string {
  const short = { "\n": "\\n", "\r": "\\r", "\t": "\\t" }[character];
  return short ?? `\\u${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}`;
}
