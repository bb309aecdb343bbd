import type { ComponentChildren } from "preact";
import { post } from "../api/http";
import { FormDialog } from "./FormDialog";

interface Props {
  /** The title and the button. */
  action: string;
  /** The name to type, if the action destroys something. */
  name?: string;
  path: string;
  body: object;
  report: string;
  onDone?: () => void;
  /** What will happen. */
  children: ComponentChildren;
}

/** Asks before a change that needs no input. */
export function Confirm({ action, name, path, body, report, onDone, children }: Props) {
  async function submit() {
    await post(path, { ...body, confirm: name });
    onDone?.();
    return report;
  }
  return (
    <FormDialog title={action} action={action} confirm={name} onSubmit={submit}>
      <p>{children}</p>
    </FormDialog>
  );
}
