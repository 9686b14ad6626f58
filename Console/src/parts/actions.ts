// What buttons of several kinds do.
import type { Fields, Manifest, Resource } from "aether";
import { client } from "@/data/client";
import { kindOf, routeOf } from "@/data/session";
import { manifestOf, replace } from "./apply/applying";

export function control<Answer = unknown>(resource: Resource, action: string): Promise<Answer> {
  return client.request("POST", routeOf(resource, "control"), { json: { action } });
}

/** A field that is `undefined` is removed. */
export function withSpec(resource: Resource, fields: Fields): Manifest {
  return { ...manifestOf(resource), spec: { ...resource.spec, ...fields } };
}

/** Changes some fields of `spec`, unless somebody else has changed the resource. */
export function changeSpec(resource: Resource, fields: Fields): Promise<Resource> {
  return replace(client, withSpec(resource, fields), { resource, plural: kindOf(resource.kind)?.plural ?? "" });
}

export const fileNameOf = (resource: Resource) => `${resource.metadata.name.replaceAll("/", "-")}.yaml`;

/** For changes that the command line makes only through a file. */
export const applyCommand = (resource: Resource) => ["apply", "-f", fileNameOf(resource)];
