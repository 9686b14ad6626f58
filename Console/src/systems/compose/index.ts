import { lazy } from "react";
import collection from "bootstrap-icons/svg/collection.svg";
import type { System } from "@/shell/registry";

export const compose: System = {
  pages: [
    {
      path: "compose",
      title: "Projects",
      icon: collection,
      section: "Projects",
      component: lazy(() => import("./Projects")),
    },
  ],
};
