import { lazy } from "react";
import type { Resource } from "aether";
import appIndicator from "bootstrap-icons/svg/app-indicator.svg";
import restart from "bootstrap-icons/svg/arrow-clockwise.svg";
import play from "bootstrap-icons/svg/play.svg";
import stop from "bootstrap-icons/svg/stop.svg";
import upload from "bootstrap-icons/svg/upload.svg";
import { isPlaced, statusOf } from "@/data/status";
import { control } from "@/parts/actions";
import type { Action, System } from "@/shell/registry";

function button(title: string, icon: string, phases: string[]): Action {
  const action = title.toLowerCase();
  return {
    title,
    icon,
    needs: "control",
    when: (app) => phases.includes(app.status.phase ?? ""),
    command: (app) => ["app", action, app.metadata.name],
    run: (app) => control(app, action),
  };
}

const onNode = (app: Resource) => !isPlaced(app);
const Install = lazy(() => import("./Install"));

export const apps: System = {
  kinds: {
    App: {
      icon: appIndicator,
      section: "Workloads",
      deletion: { trashed: "its stored data", erased: "its logs" },
      example: ["app", "install", "hello.wasm"],
      create: Install,
      takesFiles: true,
      summary: lazy(() => import("./Summary")),
      tabs: [
        {
          path: "screen",
          title: "Screen",
          needs: "logs",
          when: (app) =>
            onNode(app) && Object.values(statusOf<"apps">(app).capabilities ?? {}).flat().includes("display.write"),
          component: lazy(() => import("./Screen")),
        },
        { path: "capabilities", title: "Capabilities", component: lazy(() => import("./Grants")) },
        { path: "logs", title: "Logs", needs: "logs", component: lazy(() => import("./AppLogs")) },
        { path: "figures", title: "Metrics", when: onNode, component: lazy(() => import("./Figures")) },
        {
          path: "incidents",
          title: "Crashes and audit",
          needs: "logs",
          when: onNode,
          component: lazy(() => import("./Incidents")),
        },
      ],
      actions: [
        button("Start", play, ["Installed", "Stopped", "Completed", "Failed"]),
        button("Restart", restart, ["Running"]),
        button("Stop", stop, ["Starting", "Running", "BackOff"]),
        { title: "Update", icon: upload, needs: "apply", dialog: Install },
      ],
    },
  },
};
