import type { Finding } from "../api/common";
import { sentence } from "../text/format";
import { Icon } from "./Icon";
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
              <Text>{cause && sentence(cause)}</Text>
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
