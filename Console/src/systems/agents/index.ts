import robot from "bootstrap-icons/svg/robot.svg";
import type { System } from "@/shell/registry";

export const agents: System = {
  kinds: {
    Agent: { icon: robot, section: "Run", isWorkload: true },
  },
};
