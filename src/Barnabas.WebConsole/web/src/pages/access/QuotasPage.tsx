import type { Quota } from "../../api/access";
import { unknown } from "../../text/format";
import { visible } from "../../text/invisible";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { List } from "../../ui/List";
import { PageHeader } from "../../ui/PageHeader";
import type { Column } from "../../ui/Table";
import { EditQuota } from "./EditQuota";
import { describeEntity, quotaKeys } from "./quotaKeys";

const columns: Column<Quota>[] = [
  { title: "Applies to", cell: (quota) => describeEntity(quota.entity) },
  ...quotaKeys.map(
    ({ key, title, format }): Column<Quota> => ({
      title,
      kind: "number",
      cell: ({ limits }) => (limits[key] === undefined ? unknown : format(limits[key])),
    }),
  ),
  {
    title: "Actions",
    kind: "row-actions",
    cell: (quota) => (
      <Button
        kind="quiet"
        label={`Edit ${visible(describeEntity(quota.entity))}`}
        onClick={() => openDialog(<EditQuota of={quota} />)}
      >
        Edit
      </Button>
    ),
  },
];

export function QuotasPage() {
  return (
    <>
      <PageHeader title="Quotas" about="Limits for users, clients and addresses, on each broker.">
        <Button kind="primary" icon="plus" onClick={() => openDialog(<EditQuota />)}>
          Set quota
        </Button>
      </PageHeader>
      <List
        label="Quotas"
        path="quotas"
        columns={columns}
        rowKey={(quota) => JSON.stringify(quota.entity)}
        empty={
          <Empty icon="gauge" title="No quotas">
            Every client may use as much as it can.
          </Empty>
        }
      />
    </>
  );
}
