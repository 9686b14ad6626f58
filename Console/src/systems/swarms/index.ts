import { lazy, useEffect } from "react";
import hexagon from "bootstrap-icons/svg/hexagon.svg";
import seal from "bootstrap-icons/svg/patch-check.svg";
import plus from "bootstrap-icons/svg/plus-lg.svg";
import { go } from "@/data/route";
import type { System } from "@/shell/registry";
import "./swarms.css";

function OpenTemplateEditor() {
  useEffect(() => go("new-swarm"), []);
  return null;
}

export const swarms: System = {
  pages: [
    { path: "new-swarm", title: "New swarm", icon: hexagon, component: lazy(() => import("./TemplateEditor")) },
    {
      path: "receipts",
      title: "Receipts",
      icon: seal,
      section: "Swarms",
      component: lazy(() => import("./Receipts")),
    },
  ],
  kinds: {
    Swarm: {
      icon: hexagon,
      section: "Swarms",
      deletion: { trashed: "its members’ keys and logs" },
      example: ["swarm", "create", "release", "--voter", "ada", "--voter", "bob", "--voter", "cy"],
      create: OpenTemplateEditor,
      warnings: lazy(() => import("./Warnings")),
      summary: lazy(() => import("./Members")),
      tabs: [
        { path: "initiatives", title: "Initiatives", component: lazy(() => import("./Initiatives")) },
        { path: "voters", title: "Voters", component: lazy(() => import("./Voters")) },
        { path: "agents", title: "Agents", component: lazy(() => import("./Agents")) },
        { path: "tasks", title: "Tasks", component: lazy(() => import("./Tasks")) },
        { path: "discoveries", title: "Discoveries", component: lazy(() => import("./Discoveries")) },
        { path: "audit", title: "Audit", needs: "logs", component: lazy(() => import("./Trail")) },
        { path: "analytics", title: "Analytics", needs: "logs", component: lazy(() => import("./Analytics")) },
      ],
      actions: [{ title: "Propose", icon: plus, needs: "send", dialog: lazy(() => import("./Propose")) }],
    },
  },
};
