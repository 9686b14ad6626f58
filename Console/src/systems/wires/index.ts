import plug from "bootstrap-icons/svg/plug.svg";
import type { System } from "@/shell/registry";

export const wires: System = {
  kinds: {
    Wire: { icon: plug, section: "Automate", isWorkload: true },
  },
};
