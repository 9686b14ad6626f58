import diagram3 from "bootstrap-icons/svg/diagram-3.svg";
import type { System } from "@/shell/registry";

export const automata: System = {
  kinds: {
    Automaton: { icon: diagram3, section: "Automate", isWorkload: true },
  },
};
