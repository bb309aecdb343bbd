export interface Token {
  kind: "name" | "string" | "literal" | "layout";
  text: string;
}

const token = /"[^"\\]*(?:\\.[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/gs;
const indentMax = 40;

/**
 * JSON as indented tokens. It is never parsed into values, so numbers keep every digit, and properties their order and
 * their duplicates. It also works on text that is cut off.
 */
export function indentJson(json: string): Token[] {
  const texts = json.match(token) ?? [];
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(Math.max(depth, 0), indentMax))}`;
  return texts.map((text, index): Token => {
    switch (text) {
      case "{":
      case "[":
        depth++;
        return { kind: "layout", text: text + newLine() };
      case "}":
      case "]":
        depth--;
        return { kind: "layout", text: newLine() + text };
      case ",":
        return { kind: "layout", text: text + newLine() };
      case ":":
        return { kind: "layout", text: ": " };
      default:
        return { kind: text[0] !== '"' ? "literal" : texts[index + 1] === ":" ? "name" : "string", text };
    }
  });
}
