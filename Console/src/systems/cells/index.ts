import box from "bootstrap-icons/svg/box.svg";
import terminal from "bootstrap-icons/svg/terminal.svg";
import layers from "bootstrap-icons/svg/layers.svg";
import fileEarmarkText from "bootstrap-icons/svg/file-earmark-text.svg";
import type { System } from "@/shell/registry";

export const cells: System = {
  kinds: {
    Cell: { icon: box, section: "Run", isWorkload: true },
    Process: { icon: terminal, section: "Run", isWorkload: true },
    Deployment: { icon: layers, section: "Run", isWorkload: true },
    Config: { icon: fileEarmarkText, section: "Operate" },
  },
};
