import { Button } from "../../ui/Button";
import { Confirm } from "../../ui/Confirm";
import { openDialog } from "../../ui/Dialog";
import { PageHeader } from "../../ui/PageHeader";
import { PartitionList } from "./PartitionList";

export function PartitionsPage() {
  const elect = (
    <Confirm action="Elect preferred leaders" path="partitions/elect" body={{}} report="Elected the preferred leaders.">
      The first replica of each partition becomes its leader if it is in sync. No data is copied.
    </Confirm>
  );
  return (
    <>
      <PageHeader title="Partitions" about="Leaders, in-sync replicas and the log end of each replica, live.">
        <Button onClick={() => openDialog(elect)}>Elect preferred leaders</Button>
      </PageHeader>
      <PartitionList />
    </>
  );
}
