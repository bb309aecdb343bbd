import { apiUrl, type Params } from "../../api/http";
import type { KafkaRecord } from "../../api/records";
import { useQuery } from "../../api/useQuery";
import { route, setParams } from "../../routing/route";
import { timestamp, unknown } from "../../text/format";
import { Dialog } from "../../ui/Dialog";
import { Loaded } from "../../ui/Loaded";
import { Stat } from "../../ui/Stats";
import { Table } from "../../ui/Table";
import { PayloadView } from "./PayloadView";
import { Preview } from "./RecordTable";

const headersMax = 200;
const headerLengthMax = 4096;

/** One record in full. `position` is PARTITION-OFFSET, from the address. */
export function RecordDrawer({ topic, position }: { topic: string; position: string }) {
  const [partition, offset] = position.split("-");
  const { keyFormat, valueFormat } = route.value.params;
  const query = useQuery<KafkaRecord>("record", { topic, partition, offset, keyFormat, valueFormat }, 0);
  return (
    <Dialog
      title={`Offset ${offset} of ${topic}-${partition}`}
      shape="drawer"
      onClose={() => setParams({ record: undefined })}
    >
      <Loaded query={query}>{(record) => <Details record={record} where={{ topic, partition, offset }} />}</Loaded>
    </Dialog>
  );
}

function Details({ record, where }: { record: KafkaRecord; where: Params }) {
  return (
    <>
      <dl class="facts">
        <Stat label="Time">{timestamp(record.timestamp)}</Stat>
        <Stat label="Producer id">{record.producerId ?? unknown}</Stat>
        <Stat label="Transactional">{record.transactional ? "Yes" : "No"}</Stat>
        <Stat label="Compression">{record.compression}</Stat>
      </dl>
      <PayloadView title="Key" of={record.key} rawUrl={apiUrl("record/raw", { ...where, part: "key" })} />
      <PayloadView title="Value" of={record.value} rawUrl={apiUrl("record/raw", { ...where, part: "value" })} />
      {record.headers.length > 0 && (
        <section class="payload">
          <h3>
            Headers{record.headers.length > headersMax && `: the first ${headersMax} of ${record.headers.length}`}
          </h3>
          <Table
            label="Headers"
            rows={[...record.headers.slice(0, headersMax).entries()]}
            rowKey={([index]) => index}
            columns={[
              { title: "Name", kind: "code", cell: ([, header]) => header.name },
              {
                title: "Value",
                kind: "code",
                cell: ([, { value }]) => <Preview of={value} length={headerLengthMax} />,
              },
            ]}
          />
        </section>
      )}
    </>
  );
}
