import { lazy } from "react";
import restart from "bootstrap-icons/svg/arrow-clockwise.svg";
import steps from "bootstrap-icons/svg/bar-chart-steps.svg";
import cpu from "bootstrap-icons/svg/cpu.svg";
import binary from "bootstrap-icons/svg/file-earmark-binary.svg";
import grid from "bootstrap-icons/svg/grid-3x3-gap.svg";
import pause from "bootstrap-icons/svg/pause.svg";
import play from "bootstrap-icons/svg/play.svg";
import stop from "bootstrap-icons/svg/stop.svg";
import upload from "bootstrap-icons/svg/upload.svg";
import { client } from "@/data/client";
import { resourcePath } from "@/data/session";
import { isPlaced } from "@/data/status";
import type { Action, System } from "@/shell/registry";
import { hasOperations, isOnline } from "./device";

function control(title: string, icon: string, group: string, when: Action["when"], confirm?: string): Action {
  const action = title.toLowerCase();
  return {
    title,
    icon,
    needs: "control",
    when,
    confirm,
    command: ({ metadata }) => [group, action, metadata.name],
    run: (resource) => client.request("POST", `${resourcePath(resource)}/control`, { json: { action } }),
  };
}

const inPhase = (...phases: string[]): Action["when"] => ({ status }) => phases.includes(status.phase ?? "");
const StartRollout = lazy(() => import("./StartRollout"));

export const devices: System = {
  pages: [{ path: "fleet", title: "Fleet", icon: grid, section: "Devices", component: lazy(() => import("./Fleet")) }],
  tabs: [{ path: "devices", title: "Devices", when: isPlaced, component: lazy(() => import("./Placements")) }],
  kinds: {
    Device: {
      icon: cpu,
      section: "Devices",
      deletion: { erased: "its key", note: "The device must enrol again to connect." },
      example: ["device", "emulate", "--count", "3"],
      create: lazy(() => import("./Enrol")),
      summary: lazy(() => import("./Summary")),
      tabs: [
        { path: "charts", title: "Charts", component: lazy(() => import("./Charts")) },
        { path: "logs", title: "Logs", needs: "logs", component: lazy(() => import("./DeviceLogs")) },
        { path: "timeline", title: "Timeline", needs: "logs", component: lazy(() => import("./Timeline")) },
        {
          path: "screen",
          title: "Screen",
          needs: "logs",
          when: hasOperations,
          component: lazy(() => import("./Screen")),
        },
        { path: "shell", title: "Shell", needs: "exec", when: hasOperations, component: lazy(() => import("./Shell")) },
      ],
      actions: [
        control(
          "Reboot",
          restart,
          "device",
          (each) => isOnline(each) && hasOperations(each),
          "Its automata and apps start again.",
        ),
        { title: "Update", icon: upload, needs: "apply", when: hasOperations, dialog: StartRollout },
      ],
    },
    Rollout: {
      icon: steps,
      section: "Devices",
      example: ["rollout", "start", "firmware.akfw", "--stages", "1%,10%,100%"],
      create: StartRollout,
      takesFiles: true,
      summary: lazy(() => import("./Progress")),
      actions: [
        control("Pause", pause, "rollout", inPhase("Pending", "Running")),
        control("Resume", play, "rollout", inPhase("Paused")),
        control(
          "Abort",
          stop,
          "rollout",
          inPhase("Pending", "Running", "Paused"),
          "Devices that were updated are rolled back.",
        ),
      ],
    },
    Firmware: { icon: binary, section: "Devices", title: "Firmware", example: ["rollout", "start", "firmware.akfw"] },
  },
};
