import type { ComponentChildren } from "preact";
import type { Page } from "../api/common";
import { apiUrl, type Params } from "../api/http";
import { type Query, useQuery } from "../api/useQuery";
import { route, setParams } from "../routing/route";
import { count } from "../text/format";
import { Button, Download } from "./Button";
import { Card } from "./Card";
import { Empty } from "./Empty";
import { Filter } from "./filters";
import { Loaded } from "./Loaded";
import { Warnings } from "./Notice";
import { Table, type TableProps } from "./Table";

const pageSize = 50;

interface ViewProps<T> extends TableProps<T> {
  /** Shown if there are no rows and no filter text. */
  empty: ComponentChildren;
  /** More controls beside the filter. */
  children?: ComponentChildren;
}

interface ListProps<T> extends ViewProps<T> {
  path: string;
  params?: Params;
  intervalMs?: number;
  csv?: boolean;
}

/** A live list that the server filters, sorts and pages, so its size does not matter to the browser. */
export function List<T>({ path, params, intervalMs, csv, children, ...view }: ListProps<T>) {
  const { offset, limit, ...selection } = { ...listParams(), ...params };
  const query = useQuery<Page<T>>(path, { ...selection, offset, limit }, intervalMs);
  return (
    <ListView query={query} {...view}>
      {children}
      {csv && query.data && <Download url={apiUrl(path, { ...selection, format: "csv" })}>CSV</Download>}
    </ListView>
  );
}

/** The filter, order and page that the address names. */
export function listParams() {
  const { q, sort, desc, page } = route.value.params;
  return { q, sort, desc, offset: (Math.max(1, Math.trunc(Number(page)) || 1) - 1) * pageSize, limit: pageSize };
}

export function ListView<T>({ query, empty, children, ...table }: ViewProps<T> & { query: Query<Page<T>> }) {
  const refused = query.failure?.code === "forbidden" || query.failure?.code === "unsupported";
  return (
    <Card>
      {!refused && (
        <div class="toolbar">
          <Filter label={table.label} />
          {children}
        </div>
      )}
      <Loaded query={query}>
        {(page) => (
          <div aria-busy={query.loading}>
            <Warnings of={page.warnings} />
            {page.total > 0 ? <Table {...table} rows={page.items} /> : route.value.params.q ? <NoMatch /> : empty}
            {page.total > 0 && <Pager page={page} />}
          </div>
        )}
      </Loaded>
    </Card>
  );
}

export function NoMatch() {
  return (
    <Empty icon="search" title="Nothing matches the filter">
      Try a shorter part of the name.
    </Empty>
  );
}

function Pager({ page: { items, offset, total } }: { page: Page<unknown> }) {
  const current = Math.floor(offset / pageSize) + 1;
  const last = Math.ceil(total / pageSize);
  const turnTo = (page: number) => () => setParams({ page: page > 1 ? page : undefined });
  return (
    <footer class="pager">
      <span>
        {items.length > 0 ? `${count(offset + 1)}–${count(offset + items.length)}` : "Past the end"} of {count(total)}
      </span>
      {(last > 1 || current > 1) && (
        <>
          <Button
            icon="left"
            label="Previous page"
            disabled={current <= 1}
            onClick={turnTo(Math.min(current - 1, last))}
          />
          <Button icon="right" label="Next page" disabled={current >= last} onClick={turnTo(current + 1)} />
        </>
      )}
    </footer>
  );
}
