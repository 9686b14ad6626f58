import type { System } from "@/shell/registry";

export const signin: System = {};
