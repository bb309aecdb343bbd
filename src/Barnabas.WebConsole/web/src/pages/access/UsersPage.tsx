import type { ScramCredential } from "../../api/access";
import { Failure } from "../../api/failure";
import { post } from "../../api/http";
import { count } from "../../text/format";
import { visible } from "../../text/invisible";
import { Button } from "../../ui/Button";
import { Confirm } from "../../ui/Confirm";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { FormDialog } from "../../ui/FormDialog";
import type { FormValues } from "../../ui/FormValues";
import { Input, Row, Select } from "../../ui/fields";
import { List } from "../../ui/List";
import { PageHeader } from "../../ui/PageHeader";
import type { Column } from "../../ui/Table";

const columns: Column<ScramCredential>[] = [
  { title: "User", cell: (row) => row.name },
  { title: "Mechanism", kind: "nowrap", cell: (row) => row.mechanism },
  { title: "Iterations", kind: "number", minor: true, cell: (row) => count(row.iterations) },
  {
    title: "Actions",
    kind: "row-actions",
    cell: (row) => (
      <>
        <Button
          kind="quiet"
          label={`Change password of ${visible(row.name)}`}
          onClick={() => openDialog(<SetPassword of={row} />)}
        >
          Change password
        </Button>
        <Button kind="quiet danger" label={`Delete ${visible(row.name)}`} onClick={() => remove(row)}>
          Delete
        </Button>
      </>
    ),
  },
];

export function UsersPage() {
  return (
    <>
      <PageHeader title="Users" about="SCRAM credentials. Users of other mechanisms are kept outside the cluster.">
        <Button kind="primary" icon="plus" onClick={() => openDialog(<SetPassword />)}>
          Create user
        </Button>
      </PageHeader>
      <List
        label="Users"
        path="users"
        columns={columns}
        rowKey={(row) => `${row.mechanism} ${row.name}`}
        empty={<Empty icon="user" title="No SCRAM users" />}
      />
    </>
  );
}

function SetPassword({ of }: { of?: ScramCredential }) {
  async function save(values: FormValues) {
    const password = values.text("password");
    if (password !== values.text("repeated")) {
      throw new Failure("invalid", "The two passwords differ.");
    }
    const { name, mechanism } = of ?? { name: values.text("name").trim(), mechanism: values.text("mechanism") };
    await post("users/set", { name, mechanism, password });
    return `Set the password of ${name}.`;
  }
  return (
    <FormDialog title={of ? `Change the password of ${of.name}` : "Create user"} action="Save" onSubmit={save}>
      {!of && (
        <Row>
          <Input name="name" label="Name" hint="An existing user gets the new password." required />
          <Select name="mechanism" label="Mechanism" choices={["SCRAM-SHA-512", "SCRAM-SHA-256"]} />
        </Row>
      )}
      <Input name="password" label="Password" type="password" autocomplete="new-password" required />
      <Input name="repeated" label="Password again" type="password" autocomplete="new-password" required />
    </FormDialog>
  );
}

function remove({ name, mechanism }: ScramCredential) {
  openDialog(
    <Confirm
      action="Delete credential"
      name={name}
      path="users/delete"
      body={{ name, mechanism }}
      report={`Deleted ${name}.`}
    >
      The user can no longer log in with {mechanism}. The user's ACLs and quotas stay.
    </Confirm>,
  );
}
