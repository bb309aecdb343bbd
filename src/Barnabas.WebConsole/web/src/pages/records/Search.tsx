import { apiUrl } from "../../api/http";
import type { Done } from "../../api/records";
import { setParams } from "../../routing/route";
import { count, duration, milliseconds } from "../../text/format";
import { Button } from "../../ui/Button";
import { Empty } from "../../ui/Empty";
import { Failed, Loading } from "../../ui/Loaded";
import { Meter } from "../../ui/Meter";
import { Notice, Warnings } from "../../ui/Notice";
import { RecordTable } from "./RecordTable";
import { filterParams, sourceParams } from "./selection";
import { type RecordStream, useRecordStream } from "./useRecordStream";

const matchesMax = 200;

const endings: Record<Done["reason"], string> = {
  end: "Search complete",
  limit: "Stopped at the limit of matches; narrow the search or export it",
  time: "Stopped at the time limit; narrow the search by partition or time",
  "key-partition": "Searched the partition of this key",
};

export function Search({ topic }: { topic: string }) {
  const url = apiUrl("records/search", { ...sourceParams(topic), ...filterParams(), limit: matchesMax });
  const [stream, cancel] = useRecordStream(url, matchesMax, false);
  const { progress, done, failure, cancelled } = stream;
  const running = !done && !failure && !cancelled;
  const records = stream.records.toSorted((a, b) => Number(b.timestamp) - Number(a.timestamp));

  if (failure && records.length === 0) {
    return <Failed failure={failure} />;
  }
  return (
    <>
      <div class="status">
        <span role="status" aria-busy={running}>
          {summary(stream)}
        </span>
        {running && (
          <Meter
            label="Progress of the search"
            value={progress?.scanned ?? 0}
            max={progress?.total ?? Number.MAX_VALUE}
          />
        )}
        {running && <Button onClick={cancel}>Cancel</Button>}
        {done?.reason === "key-partition" && (
          <Button onClick={() => setParams({ allPartitions: "true" })}>Search all partitions</Button>
        )}
      </div>
      {failure && <Notice tone="critical">{failure.message}</Notice>}
      <Warnings of={done?.warnings ?? []} />
      {records.length > 0 ? (
        <RecordTable records={records} />
      ) : running ? (
        <Loading />
      ) : (
        <Empty icon="search" title={done?.reason === "end" ? "No record matches" : "No match among the records read"}>
          A key must match as a whole, and upper and lower case differ.
        </Empty>
      )}
    </>
  );
}

function summary({ records, progress, done, failure, cancelled }: RecordStream): string {
  const state = done ? endings[done.reason] : cancelled ? "Cancelled" : failure ? "Failed" : "Searching";
  if (!progress) {
    return state;
  }
  const { scanned, total, elapsedMs } = progress;
  const read = total !== null && scanned < total ? `${count(scanned)} of ${count(total)}` : count(scanned);
  const time = elapsedMs < 10_000 ? milliseconds(elapsedMs) : duration(elapsedMs / 1000);
  return `${state} · ${count(records.length)} found · ${read} read in ${time}`;
}
