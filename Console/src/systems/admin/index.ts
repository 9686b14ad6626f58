import { lazy } from "react";
import update from "bootstrap-icons/svg/arrow-up-circle.svg";
import award from "bootstrap-icons/svg/award.svg";
import journal from "bootstrap-icons/svg/journal-text.svg";
import layers from "bootstrap-icons/svg/layers.svg";
import people from "bootstrap-icons/svg/people.svg";
import sliders from "bootstrap-icons/svg/sliders.svg";
import type { System } from "@/shell/registry";

const section = "Administration";
const guarded = { section, forAdministrators: true } as const;

export const admin: System = {
  pages: [
    { path: "images", title: "Images", icon: layers, section: "Storage", component: lazy(() => import("./Images")) },
    { path: "users", title: "Users", icon: people, ...guarded, component: lazy(() => import("./Users")) },
    {
      path: "certificates",
      title: "Certificates",
      icon: award,
      ...guarded,
      component: lazy(() => import("./Certificates")),
    },
    { path: "audit", title: "Audit log", icon: journal, ...guarded, component: lazy(() => import("./Audit")) },
    { path: "update", title: "Host update", icon: update, ...guarded, component: lazy(() => import("./HostUpdate")) },
    { path: "settings", title: "Settings", icon: sliders, section, component: lazy(() => import("./Settings")) },
  ],
};
