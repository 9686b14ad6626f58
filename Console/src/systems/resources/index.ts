import { lazy } from "react";
import plus from "bootstrap-icons/svg/file-earmark-plus.svg";
import type { System } from "@/shell/registry";

export const resources: System = {
  pages: [{
    path: "apply",
    title: "Create",
    icon: plus,
    component: lazy(() => import("./CreatePage")),
  }],
  tabs: [{ path: "yaml", title: "YAML", component: lazy(() => import("./YamlTab")) }],
};
