import calendarCheck from "bootstrap-icons/svg/calendar-check.svg";
import type { System } from "@/shell/registry";

export const jobs: System = {
  kinds: {
    Job: { icon: calendarCheck, section: "Run", isWorkload: true },
  },
};
