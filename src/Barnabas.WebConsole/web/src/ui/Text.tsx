import { splitInvisible } from "../text/invisible";

// Each highlighted part is an element, and thousands would stall the page. The others are still spelled out.
const highlightedMax = 200;

/** Text from the cluster or its users. It cannot reorder what is around it, and hides no character. */
export function Text({ children, block = false }: { children: string; block?: boolean }) {
  const parts = splitInvisible(children, block);
  return (
    <bdi>
      {parts.slice(0, highlightedMax).map((part, index) => (index % 2 ? <span class="invisible">{part}</span> : part))}
      {parts.slice(highlightedMax).join("")}
    </bdi>
  );
}
