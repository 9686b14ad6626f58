import type { ComponentType } from "react";
import type { PanelProps } from "./context";

export interface Panel {
  title: string;
  /** Loads the module whose default export is the panel, when it is first opened. */
  load(): Promise<{ default: ComponentType<PanelProps> }>;
}

/** The tabs below graph and text, one line each: `{ title: "Analysis", load: () => import("../analysis/Panel") }`. */
export const panels: Panel[] = [
  { title: "Simulation", load: () => import("../simulation/Panel") },

  // Analysis
  { title: "Analysis", load: () => import("../analysis/Panel") },

  { title: "Deploy", load: () => import("../deploy/Panel") },
];
