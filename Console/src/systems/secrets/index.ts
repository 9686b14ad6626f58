import key from "bootstrap-icons/svg/key.svg";
import type { System } from "@/shell/registry";

export const secrets: System = {
  kinds: {
    Secret: { icon: key, section: "Operate" },
  },
};
