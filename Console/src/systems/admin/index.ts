import type { System } from "@/shell/registry";

export const admin: System = {};
