import type { Acl } from "../../api/access";
import { visible } from "../../text/invisible";
import { Badge } from "../../ui/Badge";
import { Button } from "../../ui/Button";
import { Confirm } from "../../ui/Confirm";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { List } from "../../ui/List";
import { PageHeader } from "../../ui/PageHeader";
import type { Column } from "../../ui/Table";
import { Text } from "../../ui/Text";
import { CreateAcl } from "./CreateAcl";

const columns: Column<Acl>[] = [
  { title: "Principal", sort: "principal", cell: (acl) => acl.principal },
  {
    title: "Permission",
    cell: ({ permission }) => <Badge tone={permission === "Allow" ? "ok" : "critical"}>{permission}</Badge>,
  },
  { title: "Operation", kind: "nowrap", cell: (acl) => acl.operation },
  { title: "Resource", sort: "resourceType", kind: "nowrap", cell: (acl) => acl.resourceType },
  { title: "Name", sort: "resourceName", kind: "code", cell: (acl) => acl.resourceName },
  { title: "Pattern", kind: "nowrap", cell: (acl) => acl.patternType },
  { title: "Host", minor: true, cell: (acl) => acl.host },
  {
    title: "Actions",
    kind: "row-actions",
    cell: (acl) => (
      <Button kind="quiet danger" label={`Delete: ${visible(describe(acl))}`} onClick={() => remove(acl)}>
        Delete
      </Button>
    ),
  },
];

export function AclsPage() {
  return (
    <>
      <PageHeader title="ACLs" about="Who may do what. A denial wins over a permission.">
        <Button kind="primary" icon="plus" onClick={() => openDialog(<CreateAcl />)}>
          Create ACL
        </Button>
      </PageHeader>
      <List
        label="ACLs"
        path="acls"
        columns={columns}
        rowKey={describe}
        empty={<Empty icon="shield" title="No ACLs" />}
        csv
      />
    </>
  );
}

function describe({ permission, principal, host, operation, resourceType, patternType, resourceName }: Acl): string {
  const names = patternType === "Prefixed" ? "names that begin with" : "the name";
  return `${permission} ${operation} for ${principal} from ${host}, on ${resourceType} with ${names} ${resourceName}`;
}

function remove(acl: Acl) {
  openDialog(
    <Confirm action="Delete ACL" name={acl.principal} path="acls/delete" body={{ acl }} report="Deleted the ACL.">
      <Text>{describe(acl)}</Text>
    </Confirm>,
  );
}
