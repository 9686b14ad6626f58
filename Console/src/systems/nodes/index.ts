import { lazy } from "react";
import type { Fields, Resource } from "aether";
import out from "bootstrap-icons/svg/box-arrow-right.svg";
import rack from "bootstrap-icons/svg/hdd-rack.svg";
import play from "bootstrap-icons/svg/play-fill.svg";
import slash from "bootstrap-icons/svg/slash-circle.svg";
import { changeSpec } from "@/parts/actions";
import type { System } from "@/shell/registry";

function change(word: string, fields: Fields) {
  return {
    needs: "apply" as const,
    command: (node: Resource) => ["node", word, node.metadata.name],
    run: (node: Resource) => changeSpec(node, fields),
  };
}

const isCordoned = ({ spec }: Resource) => spec.cordoned === true || spec.drain === true;

export const nodes: System = {
  kinds: {
    Node: {
      icon: rack,
      section: "Administration",
      create: lazy(() => import("./JoinDialog")),
      summary: lazy(() => import("./NodeSummary")),
      actions: [
        { title: "Cordon", icon: slash, when: (node) => !isCordoned(node), ...change("cordon", { cordoned: true }) },
        {
          title: "Uncordon",
          icon: play,
          when: isCordoned,
          ...change("uncordon", { cordoned: undefined, drain: undefined }),
        },
        {
          title: "Drain",
          icon: out,
          when: ({ spec }) => spec.drain !== true,
          confirm: "The workloads of all owners are stopped there, and started on other nodes with their data. " +
            "Replicas with data, a host directory or rollout.surge: 0 stop before their successors start.",
          ...change("drain", { drain: true }),
        },
      ],
    },
  },
};
