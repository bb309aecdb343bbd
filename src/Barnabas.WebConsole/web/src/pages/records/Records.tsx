import { useState } from "preact/hooks";
import type { TopicRow } from "../../api/topics";
import { route, setParams } from "../../routing/route";
import { Button } from "../../ui/Button";
import { Card } from "../../ui/Card";
import { openDialog } from "../../ui/Dialog";
import { ChoiceFilter, FlagFilter } from "../../ui/filters";
import { Icon } from "../../ui/Icon";
import { Notice } from "../../ui/Notice";
import { Browse } from "./Browse";
import { Export } from "./Export";
import { Follow } from "./Follow";
import { RecordDrawer } from "./RecordDrawer";
import { Search } from "./Search";
import { SearchForm } from "./SearchForm";
import { formats, isFiltered } from "./selection";

/** The records of a topic: page by page, those that match a search, or the new ones as they arrive. */
export function Records({ topic: { name, partitions, records } }: { topic: TopicRow }) {
  const { follow, record, committed } = route.value.params;
  const [searches, setSearches] = useState(0);
  const [unfolded, setUnfolded] = useState(false);
  const decodings = (part: string) => [
    ["", `${part}: detect`] as const,
    ...formats.map(([value, label]) => [value, `${part}: ${label}`] as const),
  ];
  return (
    <Card>
      <button type="button" class="button quiet unfold" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
        <Icon name="search" />
        Search, follow and export
      </button>
      <div class="record-controls">
        <SearchForm onSearch={() => setSearches(searches + 1)} />
        <div class="toolbar">
          <PartitionChoice count={partitions} />
          <ChoiceFilter param="keyFormat" label="Format of keys" choices={decodings("Key")} />
          <ChoiceFilter param="valueFormat" label="Format of values" choices={decodings("Value")} />
          <FlagFilter param="committed" label="Only committed" />
          <span class="spacer" />
          <Button icon={follow ? "stop" : "play"} onClick={() => setParams({ follow: follow ? undefined : "true" })}>
            {follow ? "Stop following" : "Follow live"}
          </Button>
          <Button icon="download" onClick={() => openDialog(<Export topic={name} />)}>
            Export
          </Button>
        </div>
      </div>
      {committed && (
        <Notice tone="info">
          As for a consumer of committed records, each partition ends before its first open transaction.
        </Notice>
      )}
      {follow ? (
        <Follow topic={name} />
      ) : isFiltered() ? (
        <Search key={searches} topic={name} size={records} />
      ) : (
        <Browse topic={name} partitions={partitions} />
      )}
      {record && <RecordDrawer key={record} topic={name} position={record} />}
    </Card>
  );
}

function PartitionChoice({ count }: { count: number }) {
  const { partition = "", from } = route.value.params;
  // A position belongs to the partitions for which it was chosen.
  const choose = (value: string) =>
    setParams({
      partition: value,
      cursor: undefined,
      before: undefined,
      offset: undefined,
      from: from === "offset" ? undefined : from,
    });
  return (
    <label class="partition">
      Partition
      <input
        type="number"
        placeholder="All"
        min={0}
        max={count - 1}
        value={partition}
        onInput={(event) => choose(event.currentTarget.value)}
      />
    </label>
  );
}
