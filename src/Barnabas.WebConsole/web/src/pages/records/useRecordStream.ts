import { useEffect, useRef, useState } from "preact/hooks";
import { serverEvents } from "../../api/events";
import { asFailure, Failure, unreachable } from "../../api/failure";
import { pause, retryMs } from "../../api/pause";
import type { Done, KafkaRecord, Progress } from "../../api/records";

export interface RecordStream {
  /** The latest arrivals first. */
  records: KafkaRecord[];
  progress?: Progress;
  done?: Done;
  failure?: Failure | undefined;
  cancelled?: boolean;
  /** Whether it had to reconnect, and so may have missed records. */
  interrupted?: boolean;
}

/** Reads a search or a live tail, and keeps the last `keep` records. Only a tail reconnects. */
export function useRecordStream(url: string, keep: number, reconnect: boolean): [RecordStream, () => void] {
  const [stream, setStream] = useState<RecordStream>({ records: [] });
  const stop = useRef(() => {});

  useEffect(() => {
    const cancel = new AbortController();
    let state: RecordStream = { records: [] };
    const update = (change: Partial<RecordStream>) => {
      if (!cancel.signal.aborted) {
        state = { ...state, ...change };
        setStream(state);
      }
    };

    async function read() {
      for await (const { name, data } of serverEvents(url, cancel.signal)) {
        if (name === "records") {
          update({ records: [...(data as KafkaRecord[]).reverse(), ...state.records].slice(0, keep) });
        } else if (name === "progress") {
          update({ progress: data as Progress, failure: undefined });
        } else if (name === "done") {
          return update({ progress: data as Done, done: data as Done });
        } else if (name === "failure") {
          throw new Failure((data as Failure).code, (data as Failure).message);
        }
      }
      throw unreachable();
    }

    async function run() {
      while (!cancel.signal.aborted) {
        try {
          return await read();
        } catch (error) {
          const failure = asFailure(error);
          update({ failure, interrupted: true });
          if (!reconnect || !failure.transient) {
            return;
          }
        }
        await pause(retryMs);
      }
    }

    stop.current = () => {
      update({ cancelled: true });
      cancel.abort();
    };
    update({});
    void run();
    return () => cancel.abort();
  }, [url, keep, reconnect]);

  return [stream, () => stop.current()];
}
