import { lazy } from "react";
import diagram3 from "bootstrap-icons/svg/diagram-3.svg";
import pencil from "bootstrap-icons/svg/pencil-square.svg";
import type { Resource } from "aether";
import { go } from "@/data/route";
import { isPlaced } from "@/data/status";
import type { System } from "@/shell/registry";

const onNode = (automaton: Resource) => !isPlaced(automaton);

export const automata: System = {
  pages: [
    {
      path: "studio",
      title: "Studio",
      icon: pencil,
      section: "Automata",
      component: lazy(() => import("./studio/Page")),
    },
  ],
  kinds: {
    Automaton: {
      icon: diagram3,
      section: "Automata",
      deletion: { trashed: "its saved state", erased: "its traces" },
      hasOwnControls: true,
      tabs: [
        { path: "live", title: "Live", when: onNode, component: lazy(() => import("./live/Live")) },
        {
          path: "timeline",
          title: "Timeline",
          needs: "logs",
          when: onNode,
          component: lazy(() => import("./live/Recorded")),
        },
      ],
      actions: [{
        title: "Open in studio",
        icon: pencil,
        needs: "get",
        command: ({ metadata }) => ["get", "automaton", metadata.name, "-o", "yaml"],
        run: ({ metadata }) => Promise.resolve(go("studio", "resource", metadata.name)),
      }],
    },
  },
};
