import { useState } from "preact/hooks";
import { post } from "../../api/http";
import { FormDialog } from "../../ui/FormDialog";
import type { FormValues } from "../../ui/FormValues";
import { Input, Row, Select } from "../../ui/fields";

/** The operations that mean something for each type of resource. */
const operations: Record<string, string[]> = {
  Topic: ["Read", "Write", "Describe", "Create", "Delete", "Alter", "DescribeConfigs", "AlterConfigs", "All"],
  Group: ["Read", "Describe", "Delete", "DescribeConfigs", "AlterConfigs", "All"],
  Cluster: [
    "Describe",
    "Create",
    "Alter",
    "DescribeConfigs",
    "AlterConfigs",
    "ClusterAction",
    "IdempotentWrite",
    "All",
  ],
  TransactionalId: ["Write", "Describe", "TwoPhaseCommit", "All"],
  DelegationToken: ["Describe", "All"],
  User: ["CreateTokens", "DescribeTokens", "All"],
};

export function CreateAcl() {
  const [resourceType, setResourceType] = useState("Topic");
  const named = resourceType !== "Cluster";

  async function create(values: FormValues) {
    await post("acls/create", {
      principal: values.text("principal").trim(),
      host: values.text("host").trim(),
      permission: values.text("permission"),
      operation: values.text("operation"),
      resourceType,
      resourceName: named ? values.text("resourceName") : "kafka-cluster",
      patternType: named ? values.text("patternType") : "Literal",
    });
    return "Created the ACL.";
  }

  return (
    <FormDialog title="Create ACL" action="Create" onSubmit={create}>
      <Row>
        <Input
          name="principal"
          label="Principal"
          placeholder="User:name"
          hint="User:* is everybody."
          pattern="[^:]+:.+"
          required
        />
        <Input name="host" label="Host" initial="*" hint="An IP address, or * for all." required />
      </Row>
      <Row>
        <Select name="permission" label="Permission" choices={["Allow", "Deny"]} />
        <Select name="resourceType" label="Resource" choices={Object.keys(operations)} onChange={setResourceType} />
        <Select key={resourceType} name="operation" label="Operation" choices={operations[resourceType] ?? []} />
      </Row>
      {named && (
        <Row>
          <Input name="resourceName" label="Name" hint="The literal * is every name." required />
          <Select name="patternType" label="Pattern" choices={["Literal", "Prefixed"]} />
        </Row>
      )}
    </FormDialog>
  );
}
