import type { System } from "@/shell/registry";

export const resources: System = {};
