import { useEffect, useState } from "preact/hooks";
import type { Sample } from "../../api/cluster";
import { asFailure, type Failure } from "../../api/failure";
import { apiUrl, get, session } from "../../api/http";
import { pause } from "../../api/pause";
import { useQuery } from "../../api/useQuery";
import { byteRate, milliseconds, rate } from "../../text/format";
import { Chart, type Line } from "../../ui/Chart";
import { Notice } from "../../ui/Notice";

const spanMs = 3_600_000;
const intervalMs = 2000;
// Live samples are taken only while somebody watches. No line is drawn across a longer gap.
const gapMs = 25_000;

export function Traffic() {
  const { samples: live, failure } = useSamples();
  const recorded = useQuery<{ samples: Sample[] }>("cluster/history", {}, 0).data;
  const history = recorded?.samples ?? [];
  if (failure && !failure.transient) {
    return <Notice tone="info">{`No charts: ${failure.message}`}</Notice>;
  }

  const samples = withGaps(merged(history, live));
  const probes = withGaps(live);
  const times = samples.map(({ time }) => time / 1000);
  const ids = [...new Set(samples.flatMap(({ nodes }) => nodes.map(({ id }) => id)))].sort((a, b) => a - b);
  const perNode = (field: "recordsPerSecond" | "bytesPerSecond" | "roundTripMs", of = samples): Line[] =>
    ids.map((id) => ({
      label: `Node ${id}`,
      values: of.map(({ nodes }) => nodes.find((node) => node.id === id)?.[field] ?? null),
    }));
  const requests = [
    { label: "Produce", values: samples.map((sample) => sample.produceP99Ms) },
    { label: "Fetch", values: samples.map((sample) => sample.fetchP99Ms) },
  ];
  const servedBy = session.value?.servedBy ?? null;

  return (
    <div class="charts">
      <Chart title="Records written" times={times} lines={perNode("recordsPerSecond")} format={rate} />
      <Chart title="Bytes written" times={times} lines={perNode("bytesPerSecond")} format={byteRate} />
      <Chart
        title="Round trip from the console"
        times={probes.map(({ time }) => time / 1000)}
        lines={perNode("roundTripMs", probes)}
        format={milliseconds}
      />
      {servedBy !== null && (
        <Chart
          title={`Latency of node ${servedBy}, 99th percentile`}
          times={times}
          lines={requests}
          format={milliseconds}
        />
      )}
      {history.length > 0 && ids.length > 1 && (
        <small class="muted">
          The charts have the last hour of node {servedBy}, which serves this page, and other nodes only while it is
          open. Their last hour is in their own consoles.
        </small>
      )}
      {recorded?.samples.length === 0 && (
        <small class="muted">The charts have only the times when this page was open.</small>
      )}
    </div>
  );
}

function useSamples() {
  const [state, setState] = useState<{ samples: Sample[]; failure?: Failure }>({ samples: [] });
  useEffect(() => {
    const cancel = new AbortController();
    async function poll() {
      let samples: Sample[] = [];
      while (!cancel.signal.aborted) {
        try {
          const url = apiUrl("cluster/samples", { after: samples.at(-1)?.time });
          samples = lastHour([...samples, ...(await get<{ samples: Sample[] }>(url, cancel.signal)).samples]);
          setState({ samples });
        } catch (error) {
          setState({ samples, failure: asFailure(error) });
        }
        await pause(intervalMs);
      }
    }
    void poll();
    return () => cancel.abort();
  }, []);
  return state;
}

/** The history of the serving node fills the times without live rates. */
function merged(history: Sample[], live: Sample[]): Sample[] {
  const rated = live.filter(({ nodes }) => nodes.some((node) => node.recordsPerSecond !== null));
  const missing = history.filter(({ time }) => !rated.some((sample) => Math.abs(sample.time - time) < intervalMs * 2));
  return lastHour([...missing, ...(history.length > 0 ? rated : live)].sort((a, b) => a.time - b.time));
}

function lastHour(samples: Sample[]): Sample[] {
  const oldest = (samples.at(-1)?.time ?? 0) - spanMs;
  return samples.filter(({ time }) => time >= oldest);
}

function withGaps(measured: Sample[]): Sample[] {
  const samples: Sample[] = [];
  for (const sample of measured) {
    const last = samples.at(-1);
    if (last && sample.time - last.time > gapMs) {
      samples.push({ time: last.time + 1, produceP99Ms: null, fetchP99Ms: null, nodes: [] });
    }
    samples.push(sample);
  }
  return samples;
}
