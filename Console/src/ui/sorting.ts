import { useMemo } from "react";
import { useParameter } from "@/data/route";
import type { Column } from "./Table";

export type SortValue = string | number | undefined;

export interface Order {
  /** The title of the column. */
  title: string;
  direction: "ascending" | "descending";
}

/** The value to sort a column of ages by. */
export function ageOrder(moment: string | number | undefined): SortValue {
  return moment ? -new Date(moment).getTime() : undefined;
}

const collator = new Intl.Collator("en", { numeric: true });
const slug = (title: string) => title.toLowerCase().replaceAll(" ", "-");

/** Rows without a value come last in both directions. */
function sorted<Row>(rows: readonly Row[], valueOf: (row: Row) => SortValue, sign: number): Row[] {
  const valued = rows.map((row) => ({ row, value: valueOf(row) ?? "" }));
  valued.sort(({ value: left }, { value: right }) => {
    if (left === "" || right === "") return Number(left === "") - Number(right === "");
    if (typeof left === "number" && typeof right === "number") return sign * (left - right);
    return sign * collator.compare(String(left), String(right));
  });
  return valued.map(({ row }) => row);
}

/**
 * Sorts by the column that the URL names, such as `sort=-memory`.
 * @param section tells a table from the others on its page.
 */
export function useSorting<Row>(given: readonly Row[], columns: readonly Column<Row>[], section?: string) {
  const [text, setText] = useParameter(section ? `sort-${slug(section)}` : "sort");
  const isDescending = text.startsWith("-");
  const column = columns.find(({ title, sortBy }) => sortBy && slug(title) === text.replace(/^-/, ""));
  const sortBy = column?.sortBy;
  const rows = useMemo(() => sortBy ? sorted(given, sortBy, isDescending ? -1 : 1) : given, [given, sortBy, text]);
  const order: Order | undefined = column &&
    { title: column.title, direction: isDescending ? "descending" : "ascending" };
  /** Numbers start with the largest. The third click returns to the table's own order. */
  const cycle = (clicked: Column<Row>) => {
    const steps = [slug(clicked.title), `-${slug(clicked.title)}`];
    if (clicked.align === "right") steps.reverse();
    setText(steps[steps.indexOf(text) + 1] ?? "");
  };
  return { rows, column, order, cycle };
}
