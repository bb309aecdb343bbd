import type { Finding } from "../api/common";
import type { Params } from "../api/http";
import { useQuery } from "../api/useQuery";
import { Dialog } from "./Dialog";
import { Empty } from "./Empty";
import { Icon } from "./Icon";
import { Loaded } from "./Loaded";
import { Text } from "./Text";

export function Findings({ of }: { of: Finding[] }) {
  return (
    <ul class="findings">
      {of.map(({ severity, subject, cause, nextStep }) => (
        <li key={subject + cause} class={severity}>
          <Icon name={severity} />
          <div>
            <span class="for-screen-readers">{severity}: </span>
            <strong>
              <Text>{subject}</Text>
            </strong>
            <div>
              <Text>{cause}</Text>
            </div>
            {nextStep && (
              <p>
                Next step: <Text>{nextStep}</Text>
              </p>
            )}
          </div>
        </li>
      ))}
    </ul>
  );
}

/** The diagnosis of a partition or a group, as `barnabas why` gives it. */
export function Why({ title, about }: { title: string; about: Params }) {
  const query = useQuery<{ findings: Finding[] }>("why", about, 0);
  return (
    <Dialog title={title} shape="wide">
      <Loaded query={query}>
        {({ findings }) =>
          findings.length > 0 ? <Findings of={findings} /> : <Empty icon="ok" title="No problem found" />
        }
      </Loaded>
    </Dialog>
  );
}
