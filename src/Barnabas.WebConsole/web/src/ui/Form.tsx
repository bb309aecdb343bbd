import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { asFailure } from "../api/failure";
import { FormValues } from "./FormValues";
import { Notice } from "./Notice";

interface Props {
  onSubmit: (values: FormValues) => Promise<void>;
  footer: ComponentChildren;
  children?: ComponentChildren;
}

/** A form that is sent once at a time, and that shows a failure while it keeps what was entered. */
export function Form({ onSubmit, footer, children }: Props) {
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string>();

  async function submit(form: HTMLFormElement) {
    setBusy(true);
    setProblem(undefined);
    try {
      await onSubmit(new FormValues(form));
    } catch (error) {
      const { code, message } = asFailure(error);
      setProblem(code === "unreachable" ? `${message} The request may or may not have been carried out.` : message);
    } finally {
      setBusy(false);
    }
  }

  return (
    <form
      class="form"
      aria-busy={busy}
      onSubmit={(event) => {
        event.preventDefault();
        if (!busy) {
          void submit(event.currentTarget);
        }
      }}
    >
      {children}
      {problem && <Notice tone="critical">{problem}</Notice>}
      <footer>{footer}</footer>
    </form>
  );
}
