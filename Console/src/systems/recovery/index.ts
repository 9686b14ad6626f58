import { lazy } from "react";
import archive from "bootstrap-icons/svg/archive.svg";
import restore from "bootstrap-icons/svg/clock-history.svg";
import upload from "bootstrap-icons/svg/cloud-arrow-up.svg";
import shield from "bootstrap-icons/svg/shield-check.svg";
import trash from "bootstrap-icons/svg/trash3.svg";
import cancel from "bootstrap-icons/svg/x-circle.svg";
import { session } from "@/data/session";
import type { System } from "@/shell/registry";

const forAdministrators = { needs: "get", when: () => session.isAdministrator } as const;

/** Registers the Trash page, and the views and actions of backups. */
export const recovery: System = {
  pages: [{ path: "trash", title: "Trash", icon: trash, section: "Storage", component: lazy(() => import("./Trash")) }],
  kinds: {
    Backup: {
      icon: archive,
      section: "Storage",
      create: lazy(() => import("./CreateBackup")),
      summary: lazy(() => import("./BackupSummary")),
      summarized: ["lastSuccessAt", "nextRunAt", "runningSince", "repositories"],
      deletion: { note: "No more backups are made. The repository and its snapshots are kept." },
      actions: [
        { title: "Back up now", icon: upload, ...forAdministrators, dialog: lazy(() => import("./RunBackup")) },
        {
          title: "Cancel backup",
          icon: cancel,
          needs: "get",
          when: (backup) => session.isAdministrator && backup.status?.phase === "Running",
          dialog: lazy(() => import("./CancelBackup")),
        },
        { title: "Restore", icon: restore, ...forAdministrators, dialog: lazy(() => import("./RestoreBackup")) },
        { title: "Verify", icon: shield, ...forAdministrators, dialog: lazy(() => import("./VerifyBackup")) },
      ],
    },
  },
};
