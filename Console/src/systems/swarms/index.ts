import hexagon from "bootstrap-icons/svg/hexagon.svg";
import type { System } from "@/shell/registry";

export const swarms: System = {
  kinds: {
    Swarm: { icon: hexagon, section: "Automate" },
  },
};
