import boxes from "bootstrap-icons/svg/boxes.svg";
import speedometer from "bootstrap-icons/svg/speedometer2.svg";
import type { System } from "@/shell/registry";
import { Overview } from "./Overview";
import { Workloads } from "./Workloads";

export const overview: System = {
  pages: [
    { path: "", title: "Overview", icon: speedometer, section: "Overview", component: Overview },
    { path: "workloads", title: "All workloads", icon: boxes, section: "Workloads", component: Workloads },
  ],
};
