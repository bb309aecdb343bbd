import type { ComponentChildren } from "preact";
import { route, setParams } from "../routing/route";
import { Icon } from "./Icon";
import { Text } from "./Text";

export interface Column<T> {
  title: string;
  /** A string is shown as Text. */
  cell: (row: T) => ComponentChildren;
  /** The field by which the server sorts. */
  sort?: string;
  kind?: "number" | "row-actions" | "code" | "nowrap";
  /** Left out in a narrow window. */
  minor?: boolean;
}

export interface TableProps<T> {
  label: string;
  columns: Column<T>[];
  rowKey: (row: T) => string | number;
}

export function Table<T>({ label, columns, rows, rowKey }: TableProps<T> & { rows: T[] }) {
  const classOf = (column: Column<T>) => `${column.kind ?? ""} ${column.minor ? "minor" : ""}`;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that overflows must be scrollable with the keyboard
    <div class="table" tabIndex={0}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column.title} column={column} classes={classOf(column)} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map((column) => {
                const content = column.cell(row);
                return (
                  <td key={column.title} class={classOf(column)}>
                    {typeof content === "string" ? <Text>{content}</Text> : content}
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Heading<T>({ column, classes }: { column: Column<T>; classes: string }) {
  const { sort, desc } = route.value.params;
  const sorted = column.sort !== undefined && column.sort === sort;
  const descendNext = sorted ? !desc : column.kind === "number";
  return (
    <th scope="col" class={classes} aria-sort={sorted ? (desc ? "descending" : "ascending") : undefined}>
      {column.sort ? (
        <button
          type="button"
          onClick={() => setParams({ sort: column.sort, desc: descendNext ? "true" : undefined, page: undefined })}
        >
          {column.title}
          {sorted && <Icon name={desc ? "down" : "up"} />}
        </button>
      ) : (
        <span class={column.kind === "row-actions" ? "for-screen-readers" : undefined}>{column.title}</span>
      )}
    </th>
  );
}
