import { type RefObject, useEffect, useState } from "react";
import type { Pane } from "./commands";

const order: Pane[] = ["Graph", "Text", "Properties", "Panel"];
const entrances: Record<Pane, string> = {
  Graph: "[role=listbox]",
  Text: "textarea, [contenteditable=true]",
  Properties: "input, select",
  Panel: "[role=tab][aria-selected=true]",
};

/** Which panes are shown, and how the focus gets from one to the next. */
export function usePanes(root: RefObject<HTMLElement>) {
  const [hidden, setHidden] = useState<readonly Pane[]>(["Panel"]);
  const [wanted, setWanted] = useState<{ pane: Pane }>();
  const entrance = (pane: Pane) =>
    root.current?.querySelector(`[data-pane=${pane}]`)?.querySelector<HTMLElement>(entrances[pane]);
  useEffect(() => wanted && entrance(wanted.pane)?.focus(), [wanted]);

  const isShown = (pane: Pane) => !hidden.includes(pane);
  const setShown = (pane: Pane, shown: boolean) =>
    setHidden((old) => [...old.filter((each) => each !== pane), ...shown ? [] : [pane]]);
  const focus = (pane: Pane) => {
    setShown(pane, true);
    setWanted({ pane });
  };
  const focused = () => document.activeElement?.closest("[data-pane]")?.getAttribute("data-pane");
  const focusNext = (step: number) => {
    // The tabs of the panel are there also while it is closed.
    const ring = order.filter((pane) => (isShown(pane) || pane === "Panel") && entrance(pane));
    const next = ring[(ring.findIndex((pane) => pane === focused()) + step + ring.length) % ring.length];
    if (next) entrance(next)?.focus();
  };
  const toggle = (pane: Pane) => {
    if (isShown(pane) && focused() === pane) focusNext(-1);
    setShown(pane, !isShown(pane));
    // One of graph and text always stays.
    if (isShown(pane) && (pane === "Graph" || pane === "Text")) setShown(pane === "Graph" ? "Text" : "Graph", true);
  };
  return { isShown, setShown, focus, focusNext, toggle, focused };
}
