import pcDisplay from "bootstrap-icons/svg/pc-display.svg";
import camera from "bootstrap-icons/svg/camera.svg";
import type { System } from "@/shell/registry";

export const machines: System = {
  kinds: {
    Machine: { icon: pcDisplay, section: "Run", isWorkload: true },
    MachineSnapshot: { icon: camera, section: "Operate" },
  },
};
