import appIndicator from "bootstrap-icons/svg/app-indicator.svg";
import type { System } from "@/shell/registry";

export const apps: System = {
  kinds: {
    App: { icon: appIndicator, section: "Automate", isWorkload: true },
  },
};
