import { useEffect, useErrorBoundary, useLayoutEffect, useRef } from "preact/hooks";
import type { Session } from "../api/common";
import { asFailure } from "../api/failure";
import { reachable } from "../api/http";
import { route } from "../routing/route";
import { closeDialog, dialog } from "../ui/Dialog";
import { Failed } from "../ui/Loaded";
import { Notice } from "../ui/Notice";
import { Toasts } from "../ui/Toasts";
import { Sidebar } from "./Sidebar";
import { pageAt } from "./sections";
import { onShortcut } from "./shortcuts";

export function Layout({ session }: { session: Session }) {
  const main = useRef<HTMLElement>(null);
  // A tab or a filter keeps the page; another list or item starts a new one.
  const pageKey = JSON.stringify(route.value.path.slice(0, 2));

  useEffect(() => {
    addEventListener("keydown", onShortcut);
    return () => removeEventListener("keydown", onShortcut);
  }, []);

  // biome-ignore lint/correctness/useExhaustiveDependencies: runs for each new page
  useLayoutEffect(() => {
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
    return closeDialog;
  }, [pageKey]);

  return (
    <div class="layout">
      <button type="button" class="button skip" onClick={() => main.current?.focus()}>
        Skip to the content
      </button>
      <Sidebar session={session} />
      <main ref={main} tabIndex={-1}>
        {!reachable.value && (
          <div class="offline">
            <Notice tone="critical">
              <strong>Connection lost.</strong> Reconnecting; what you see may be out of date.
              {session.servedBy !== null && ` This page comes from node ${session.servedBy}.`}
            </Notice>
          </div>
        )}
        <CurrentPage key={pageKey} />
      </main>
      <div>{dialog.value}</div>
      <Toasts />
    </div>
  );
}

function CurrentPage() {
  const [error] = useErrorBoundary(reportError);
  return error ? <Failed failure={asFailure(error)} /> : pageAt(route.value.path);
}
