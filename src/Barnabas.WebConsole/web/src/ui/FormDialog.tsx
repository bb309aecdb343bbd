import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { visible } from "../text/invisible";
import { Button } from "./Button";
import { closeDialog, Dialog, dialog } from "./Dialog";
import { Form } from "./Form";
import type { FormValues } from "./FormValues";
import { Input } from "./fields";
import { toast } from "./Toasts";

interface Props {
  title: string;
  action: string;
  /** For a destructive action: the name that the user has to type first. */
  confirm?: string | undefined;
  shape?: "wide";
  /** Makes the change. What it returns is reported; with nothing the dialog stays open, for a next step. */
  onSubmit: (values: FormValues) => Promise<string | undefined>;
  children?: ComponentChildren;
}

export function FormDialog({ title, action, confirm, shape, onSubmit, children }: Props) {
  const [typed, setTyped] = useState("");
  // Invisible characters are typed the way they are shown.
  const confirmed = confirm === undefined || typed === confirm || typed === visible(confirm);

  async function submit(values: FormValues) {
    const own = dialog.value;
    const report = await onSubmit(values);
    if (report !== undefined) {
      toast(report);
      if (dialog.value === own) {
        closeDialog();
      }
    }
  }

  return (
    <Dialog title={title} shape={shape}>
      <Form
        onSubmit={submit}
        footer={
          <>
            <Button onClick={closeDialog}>Cancel</Button>
            <Button kind={confirm === undefined ? "primary" : "danger"} disabled={!confirmed}>
              {action}
            </Button>
          </>
        }
      >
        {children}
        {confirm !== undefined && (
          <Input
            name="confirm"
            label={
              <>
                Type <code>{visible(confirm)}</code> to confirm
              </>
            }
            onChange={setTyped}
          />
        )}
      </Form>
    </Dialog>
  );
}
