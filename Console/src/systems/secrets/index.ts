import { lazy } from "react";
import key from "bootstrap-icons/svg/key.svg";
import pencil from "bootstrap-icons/svg/pencil.svg";
import type { System } from "@/shell/registry";

const dialog = lazy(() => import("./SecretDialog"));

export const secrets: System = {
  kinds: {
    Secret: {
      icon: key,
      section: "Secrets",
      deletion: { erased: "its values" },
      example: ["secret", "create", "db", "password=-"],
      summary: lazy(() => import("./SecretSummary")),
      create: dialog,
      actions: [{ title: "Change", icon: pencil, needs: "apply", dialog }],
    },
  },
};
