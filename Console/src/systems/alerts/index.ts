import bell from "bootstrap-icons/svg/bell.svg";
import type { System } from "@/shell/registry";

export const alerts: System = {
  kinds: {
    Alert: { icon: bell, section: "Operate" },
  },
};
