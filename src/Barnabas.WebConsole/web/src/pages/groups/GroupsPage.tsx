import { route } from "../../routing/route";
import { words } from "../../text/format";
import { Empty } from "../../ui/Empty";
import { ChoiceFilter } from "../../ui/filters";
import { List } from "../../ui/List";
import { PageHeader } from "../../ui/PageHeader";
import { groupColumns } from "./groupColumns";

const types = ["classic", "consumer", "share", "streams"];
const states = ["Stable", "Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling", "NotReady"];

export function GroupsPage() {
  const { type, state } = route.value.params;
  const choices = (all: string, names: string[]) => [
    ["", all] as const,
    ...names.map((name) => [name, words(name)] as const),
  ];
  return (
    <>
      <PageHeader title="Groups" about="Who reads what, and how far behind." />
      <List
        label="Groups"
        path="groups"
        params={{ type, state }}
        columns={groupColumns}
        rowKey={(row) => row.id}
        empty={
          <Empty icon="groups" title={type || state ? "No groups of this kind" : "No groups"}>
            A group appears when its first member joins or commits an offset.
          </Empty>
        }
        csv
      >
        <ChoiceFilter param="type" label="Type" choices={choices("All types", types)} />
        <ChoiceFilter param="state" label="State" choices={choices("All states", states)} />
      </List>
    </>
  );
}
