import { actingFor } from "@/data/client";
import { session } from "@/data/session";
import type { Point } from "../graph/geometry";
import type { Origin } from "./context";

export type Files = Readonly<Record<string, string>>;

/** What undo restores. */
export interface Content {
  files: Files;
  /** Of the automata of a system in its graph. */
  positions: Readonly<Record<string, Point>>;
}

export interface Draft extends Content {
  id: string;
  /** The path of the automaton or system among the files. */
  main: string;
  origin?: Origin;
  /** When it was last changed, in milliseconds since 1970. */
  changed: number;
}

/** Users who share a browser do not see each other's drafts. */
const prefix = () => `aether.draft.${encodeURIComponent(actingFor ?? session.owner)}/`;
export const storageKey = (id: string) => prefix() + id;

export function newId(): string {
  return [...crypto.getRandomValues(new Uint8Array(5))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Undefined for anything but a draft. */
export function decoded(stored: string | null): Draft | undefined {
  try {
    const draft: Draft = JSON.parse(stored ?? "");
    return typeof draft.files[draft.main] === "string" && draft.positions ? draft : undefined;
  } catch {
    return undefined;
  }
}

/** The newest first. */
export function storedDrafts(): Draft[] {
  return Object.keys(localStorage).filter((key) => key.startsWith(prefix()))
    .flatMap((key) => decoded(localStorage.getItem(key)) ?? []).sort((a, b) => b.changed - a.changed);
}
