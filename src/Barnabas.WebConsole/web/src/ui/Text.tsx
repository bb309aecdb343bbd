import { splitInvisible } from "../text/invisible";

/** Text from the cluster or its users. It cannot reorder what is around it, and hides no character. */
export function Text({ children, block = false }: { children: string; block?: boolean }) {
  return (
    <bdi>
      {splitInvisible(children, block).map((part, index) => (index % 2 ? <span class="invisible">{part}</span> : part))}
    </bdi>
  );
}
