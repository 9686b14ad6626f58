import speedometer from "bootstrap-icons/svg/speedometer2.svg";
import type { System } from "@/shell/registry";
import { Overview } from "./Overview";

export const overview: System = {
  pages: [{ path: "", title: "Overview", icon: speedometer, section: "Home", component: Overview }],
};
