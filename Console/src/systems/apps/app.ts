export interface Crash {
  at: string;
  kind: string;
  reason: string;
  version: string;
  uptimeMilliseconds: number;
  backTrace?: string[];
}

export { routeOf } from "@/data/session";
