import { lazy } from "react";
import collection from "bootstrap-icons/svg/collection.svg";
import type { System } from "@/shell/registry";

export const compose: System = {
  kinds: {
    Project: {
      icon: collection,
      section: "Projects",
      isListedByPage: true,
      deletion: { note: "Its services are deleted too, and its volumes stay." },
    },
  },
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
