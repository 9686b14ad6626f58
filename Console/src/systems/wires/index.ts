import { lazy } from "react";
import plug from "bootstrap-icons/svg/plug.svg";
import send from "bootstrap-icons/svg/send.svg";
import { valueAt } from "@/data/status";
import type { System } from "@/shell/registry";

export const wires: System = {
  kinds: {
    Wire: {
      icon: plug,
      section: "Automata",
      summary: lazy(() => import("./WireSummary")),
      actions: [{
        title: "Send a value",
        icon: send,
        needs: "send",
        when: (wire) => !!valueAt(wire, "spec.from.webhook"),
        dialog: lazy(() => import("./SendDialog")),
      }],
    },
  },
};
