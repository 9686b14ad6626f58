import type { Resource } from "aether";
import { kindOf } from "./session";
import { Signal, useSignal } from "./signal";

function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

const read = () => location.hash.startsWith("#/") ? location.hash.slice(2).split("/").filter(Boolean).map(decode) : [];
const route = new Signal(read());
addEventListener("hashchange", () => route.set(read()));

/** The parts of the address after `#/`. */
export function useRoute(): string[] {
  return useSignal(route);
}

export function href(...parts: string[]): string {
  return "#/" + parts.map(encodeURIComponent).join("/");
}

export function hrefOf(resource: Pick<Resource, "kind"> & { metadata: { name: string } }, ...rest: string[]): string {
  return href(kindOf(resource.kind)?.plural ?? "", resource.metadata.name, ...rest);
}

export function go(...parts: string[]): void {
  location.hash = href(...parts);
}
