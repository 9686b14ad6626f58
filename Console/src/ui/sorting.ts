import { useMemo } from "react";
import { useParameter } from "@/data/route";
import type { Column } from "./Table";

export type SortValue = string | number | undefined;

/** The column and the direction by which a table is sorted. */
export interface Order {
  /** The title of the column. */
  title: string;
  direction: "ascending" | "descending";
}

/** Returns the value by which a column of ages is sorted, so that the youngest row comes first. */
export function ageOrder(moment: string | number | undefined): SortValue {
  return moment ? -new Date(moment).getTime() : undefined;
}

const collator = new Intl.Collator("en", { numeric: true });
const slug = (title: string) => title.toLowerCase().replaceAll(" ", "-");

/** Sorts ascending if `sign` is 1, and descending if it is -1. Rows without a value come last in both directions. */
function sorted<Row>(rows: readonly Row[], valueOf: (row: Row) => SortValue, sign: number): Row[] {
  const entries = rows.map((row) => ({ row, value: valueOf(row) ?? "" }));
  entries.sort(({ value: left }, { value: right }) => {
    if (left === "" || right === "") return Number(left === "") - Number(right === "");
    if (typeof left === "number" && typeof right === "number") return sign * (left - right);
    return sign * collator.compare(String(left), String(right));
  });
  return entries.map(({ row }) => row);
}

/**
 * Sorts by the column that the URL names, such as `sort=-memory`.
 * @param section distinguishes the table from others on the same page.
 */
export function useSorting<Row>(unsortedRows: readonly Row[], columns: readonly Column<Row>[], section?: string) {
  const [parameter, setParameter] = useParameter(section ? `sort-${slug(section)}` : "sort");
  const isDescending = parameter.startsWith("-");
  const column = columns.find(({ title, sortBy }) => sortBy && slug(title) === parameter.replace(/^-/, ""));
  const sortBy = column?.sortBy;
  const sign = isDescending ? -1 : 1;
  const rows = useMemo(
    () => sortBy ? sorted(unsortedRows, sortBy, sign) : unsortedRows,
    [unsortedRows, sortBy, parameter],
  );
  const order: Order | undefined = column &&
    { title: column.title, direction: isDescending ? "descending" : "ascending" };
  /** Moves to the next order of a column. Numbers start with the largest, and the third click removes the sorting. */
  const cycle = (clicked: Column<Row>) => {
    const steps = [slug(clicked.title), `-${slug(clicked.title)}`];
    if (clicked.align === "right") steps.reverse();
    setParameter(steps[steps.indexOf(parameter) + 1] ?? "");
  };
  return { rows, column, order, cycle };
}
