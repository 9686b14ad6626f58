import box from "bootstrap-icons/svg/box.svg";
import { can, type Kind, session } from "@/data/session";
import { label } from "@/ui";
import { type KindView, type Page, registry, type Section } from "./registry";

export function viewOf(kind: Kind): KindView & { title: string } {
  const title = kind.plural === kind.singular + "s" ? label(kind.kind) + "s" : label(kind.plural);
  return { title, ...registry.kinds[kind.kind] ?? { icon: box, section: "Operate" } };
}

/** The pages that the caller may open. */
export function pages(): Page[] {
  return registry.pages.filter((page) => session.isAdministrator || !page.forAdministrators);
}

/** The kinds that the caller may read, in the order of their systems. */
export function readableKinds(): Kind[] {
  const order = Object.keys(registry.kinds);
  const rank = (kind: Kind) => order.includes(kind.kind) ? order.indexOf(kind.kind) : order.length;
  return session.kinds.filter((kind) => can("get", kind.kind)).sort((left, right) => rank(left) - rank(right));
}

/** An entry of the navigation. */
export interface Place {
  path: string;
  title: string;
  icon: string;
  section?: Section;
  kind?: string;
}

export function places(): Place[] {
  const lists = readableKinds().map((kind) => ({ ...viewOf(kind), path: kind.plural, kind: kind.kind }));
  return [...lists, ...pages().filter((page) => page.section)];
}
