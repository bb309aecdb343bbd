import { useEffect, useState } from "preact/hooks";
import { asFailure, type Failure } from "./failure";
import { apiUrl, changes, get, type Params } from "./http";
import { pause, retryMs } from "./pause";

export interface Query<T> {
  /** The last answer. It stays while the next one loads, and through a transient failure. */
  data?: T | undefined;
  failure?: Failure | undefined;
  /** Whether the answer for the current parameters is still to come. */
  loading: boolean;
}

/** Reads from the API, again every `intervalMs` unless that is 0, after each change, and after a transient failure. */
export function useQuery<T>(path: string, params: Params = {}, intervalMs = 2000): Query<T> {
  const url = apiUrl(path, params);
  const revision = changes.value;
  const [state, setState] = useState<{ url?: string; data?: T | undefined; failure?: Failure }>({});

  // biome-ignore lint/correctness/useExhaustiveDependencies: a new revision starts the loop again
  useEffect(() => {
    const cancel = new AbortController();
    async function poll() {
      while (!cancel.signal.aborted) {
        let waitMs = intervalMs;
        try {
          const data = await get<T>(url, cancel.signal);
          if (!cancel.signal.aborted) {
            setState({ url, data });
          }
        } catch (error) {
          const failure = asFailure(error);
          if (!cancel.signal.aborted) {
            setState((last) => ({ url, failure, data: failure.transient && last.url === url ? last.data : undefined }));
          }
          waitMs = failure.transient ? retryMs : intervalMs;
        }
        if (waitMs === 0) {
          return;
        }
        await pause(waitMs);
      }
    }
    void poll();
    return () => cancel.abort();
  }, [url, intervalMs, revision]);

  const loading = state.url !== url;
  return { data: state.data, failure: loading ? undefined : state.failure, loading };
}
