import { path, type Resource } from "aether";

export interface AppStatus {
  version: string;
  capabilities: { granted: string[]; denied: string[] };
  lastCrash: Crash;
}

export interface Crash {
  at: string;
  kind: string;
  reason: string;
  version: string;
  uptimeMilliseconds: number;
  backTrace?: string[];
}

export const routeOf = (app: Resource, route: string): string => path`/v1/apps/${app.metadata.name}/${route}`;
