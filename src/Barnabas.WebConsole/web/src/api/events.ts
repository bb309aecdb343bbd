import { unreachable } from "./failure";
import { send } from "./http";

export interface ServerEvent {
  name: string;
  data: unknown;
}

/** Server-sent events with JSON data. Unlike EventSource this reports why a request was refused, and never reconnects. */
export async function* serverEvents(url: string, cancel: AbortSignal): AsyncGenerator<ServerEvent> {
  const { body } = await send(url, { signal: cancel, headers: { Accept: "text/event-stream" } });
  if (!body) {
    throw unreachable();
  }
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let pending = "";
  for (;;) {
    const { done, value } = await reader.read().catch(() => Promise.reject(unreachable()));
    if (done) {
      return;
    }
    const blocks = (pending + value).split("\n\n");
    pending = blocks.pop() ?? "";
    for (const block of blocks) {
      const name = field(block, "event");
      if (name) {
        yield { name, data: JSON.parse(field(block, "data")) };
      }
    }
  }
}

function field(block: string, name: string): string {
  return block
    .split("\n")
    .filter((line) => line.startsWith(`${name}:`))
    .map((line) => line.slice(name.length + 1).trim())
    .join("\n");
}
