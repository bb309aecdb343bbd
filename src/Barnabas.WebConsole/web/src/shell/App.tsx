import { useEffect } from "preact/hooks";
import type { Session } from "../api/common";
import { session } from "../api/http";
import { useQuery } from "../api/useQuery";
import { Loaded } from "../ui/Loaded";
import { Layout } from "./Layout";
import { Login } from "./Login";

export function App() {
  const current = session.value;
  if (!current) {
    return <Starting />;
  }
  return current.authenticated ? <Layout session={current} /> : <Login session={current} />;
}

function Starting() {
  const query = useQuery<Session>("session", {}, 0);
  useEffect(() => {
    session.value = query.data ?? null;
  }, [query.data]);
  return (
    <main class="centered">
      <Loaded query={query}>{() => null}</Loaded>
    </main>
  );
}
