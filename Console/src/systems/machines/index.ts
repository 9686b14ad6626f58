import { lazy } from "react";
import resize from "bootstrap-icons/svg/arrows-angle-expand.svg";
import camera from "bootstrap-icons/svg/camera.svg";
import clone from "bootstrap-icons/svg/files.svg";
import moon from "bootstrap-icons/svg/moon.svg";
import pause from "bootstrap-icons/svg/pause.svg";
import pcDisplay from "bootstrap-icons/svg/pc-display.svg";
import play from "bootstrap-icons/svg/play.svg";
import stop from "bootstrap-icons/svg/stop.svg";
import sun from "bootstrap-icons/svg/sun.svg";
import type { Resource } from "aether";
import { can } from "@/data/session";
import { control } from "@/parts/actions";
import type { Action, System } from "@/shell/registry";
import { canBeCopied } from "./machine";

function button(title: string, icon: string, when: (machine: Resource) => boolean): Action {
  const action = title.toLowerCase();
  return {
    title,
    icon,
    needs: "control",
    when,
    command: (machine) => ["machine", action, machine.metadata.name],
    run: (machine) => control(machine, action),
  };
}

const isIn = (...phases: string[]) => (resource: Resource) => phases.includes(resource.status.phase ?? "");
const shouldBe = (state: string) => (machine: Resource) => machine.spec.state === state;
const hasGuest = (machine: Resource) => !machine.spec.kernel;
const Clone = lazy(() => import("./Clone"));

export const machines: System = {
  kinds: {
    Machine: {
      icon: pcDisplay,
      section: "Workloads",
      deletion: { trashed: "its disks", erased: "its logs" },
      example: ["machine", "run", "--name", "dev"],
      create: lazy(() => import("./Create")),
      summary: lazy(() => import("./Summary")),
      tabs: [
        { path: "logs", title: "Logs", needs: "logs", component: lazy(() => import("./MachineLogs")) },
        {
          path: "terminal",
          title: "Terminal",
          needs: "exec",
          when: hasGuest,
          component: lazy(() => import("./Shell")),
        },
        { path: "console", title: "Console", needs: "exec", component: lazy(() => import("./SerialConsole")) },
        { path: "snapshots", title: "Snapshots", when: hasGuest, component: lazy(() => import("./Snapshots")) },
      ],
      actions: [
        button("Start", play, shouldBe("stopped")),
        button("Resume", play, shouldBe("paused")),
        button("Wake", sun, shouldBe("hibernated")),
        button("Pause", pause, isIn("Running")),
        button("Hibernate", moon, (machine) => isIn("Running", "Paused")(machine) && hasGuest(machine)),
        button("Stop", stop, (machine) => machine.spec.state !== "stopped"),
        { title: "Resize", icon: resize, needs: "apply", dialog: lazy(() => import("./Resize")) },
        {
          title: "Clone",
          icon: clone,
          needs: "exec",
          when: (machine) => canBeCopied(machine) && can("apply", "Machine"),
          dialog: Clone,
        },
      ],
    },
    MachineSnapshot: {
      icon: camera,
      section: "Storage",
      deletion: { trashed: "its saved disks and memory" },
      example: ["machine", "snapshot", "dev", "base"],
      summary: lazy(() => import("./SnapshotSummary")),
      actions: [{
        title: "Clone",
        icon: clone,
        needs: "exec",
        when: (snapshot) => isIn("Ready")(snapshot) && can("apply", "Machine"),
        dialog: Clone,
      }],
    },
  },
};
