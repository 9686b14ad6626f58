import { type ReactNode, useMemo, useState } from "react";
import type { Resource } from "aether";
import { useLive } from "@/data/live";
import { href, hrefOf } from "@/data/route";
import { type KindColumn, kindOf, nodeLabel, session } from "@/data/session";
import { valueAt } from "@/data/status";
import { Age, Phase } from "./basics";
import { bytes, cpu, label, number } from "./format";
import { type Column, Table } from "./Table";

function Value({ value, format }: { value: unknown; format: string }) {
  if (value == null) return null;
  if (format === "age") return <Age of={String(value)} />;
  if (typeof value === "number" && format !== "text") {
    return <>{format === "bytes" ? bytes(value) : format === "cpu" ? cpu(value) : number(value)}</>;
  }
  const text = Array.isArray(value) ? value.join(" ") : typeof value === "object" ? JSON.stringify(value) : `${value}`;
  return <span title={text}>{text}</span>;
}

/** A column of `aether get`. */
export function columnOf({ title, path, format, wide }: KindColumn): Column<Resource> {
  if (path === "metadata.name") {
    return { title: "Name", cell: (row) => <a href={hrefOf(row)} title={row.metadata.name}>{row.metadata.name}</a> };
  }
  if (path === "status.phase") return { title: "Phase", width: 120, cell: (row) => <Phase resource={row} /> };
  const isFigure = ["age", "bytes", "cpu", "integer"].includes(format);
  return {
    title: label(title),
    width: isFigure ? Math.max(84, title.length * 8 + 16) : format === "list" || title === "MESSAGE" ? undefined : 120,
    align: isFigure ? "right" : undefined,
    from: wide ? 1000 : 640,
    cell: (row) => <Value value={valueAt(row, path)} format={title === "PID" ? "text" : format} />,
  };
}

/** The node that a resource is placed on; a link for those who may see nodes. */
export function NodeOf({ resource }: { resource: Resource }) {
  const node = resource.metadata.labels?.[nodeLabel];
  return node && kindOf("Node") ? <a href={href("nodes", node)}>{node}</a> : <>{node}</>;
}

function columnsOf(name: string): Column<Resource>[] {
  const kind = kindOf(name);
  const columns = kind?.columns.map(columnOf) ?? [];
  if (!session.isCluster || !kind?.runsOnNodes) return columns;
  const node = { title: "Node", width: 120, from: 640, cell: (row: Resource) => <NodeOf resource={row} /> };
  return [...columns.slice(0, 2), node, ...columns.slice(2)];
}

const flexibleWidthMin = 140;

/** Leaves out the last columns where they would squeeze the names. */
function fitted(columns: Column<Resource>[]): Column<Resource>[] {
  let needed = 0;
  return columns.map((column) => {
    needed += column.width ?? flexibleWidthMin;
    return column.from ? { ...column, from: Math.max(column.from, needed) } : column;
  });
}

interface ResourceTableProps {
  label: string;
  rows: readonly Resource[];
  /** A kind, such as `Process`, stands for the columns of `aether get`. */
  columns: string | readonly Column<Resource>[];
  empty?: ReactNode;
  rowsMax?: number;
}

/** Resources with links to their pages, and with current figures in the rows in view. */
export function ResourceTable({ columns, ...table }: ResourceTableProps) {
  const resolved = useMemo(
    () => typeof columns === "string" ? fitted(columnsOf(columns)) : columns,
    [columns],
  );
  const [shown, setShown] = useState<readonly Resource[]>([]);
  useLive(shown);
  const onShown = (rows: readonly Resource[]) => {
    if (rows.map(keyOf).join() !== shown.map(keyOf).join()) setShown(rows);
  };
  return <Table {...table} columns={resolved} rowKey={keyOf} onShown={onShown} />;
}

function keyOf(resource: Resource): string {
  return `${resource.kind}/${resource.metadata.name}`;
}
