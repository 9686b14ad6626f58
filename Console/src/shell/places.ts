import bell from "bootstrap-icons/svg/bell.svg";
import box from "bootstrap-icons/svg/box.svg";
import boxes from "bootstrap-icons/svg/boxes.svg";
import collection from "bootstrap-icons/svg/collection.svg";
import cpu from "bootstrap-icons/svg/cpu.svg";
import diagram from "bootstrap-icons/svg/diagram-3.svg";
import gear from "bootstrap-icons/svg/gear.svg";
import globe from "bootstrap-icons/svg/globe2.svg";
import disk from "bootstrap-icons/svg/hdd.svg";
import hexagon from "bootstrap-icons/svg/hexagon.svg";
import key from "bootstrap-icons/svg/key.svg";
import robot from "bootstrap-icons/svg/robot.svg";
import speedometer from "bootstrap-icons/svg/speedometer2.svg";
import { can, isWorkload, type Kind, session } from "@/data/session";
import { label } from "@/ui";
import { type KindView, type Page, registry, type Section } from "./registry";

/** The entries of the menu, each with the path of its first tab. A new page joins one of them. */
const sections: Record<Section, { icon: string; first: string }> = {
  Overview: { icon: speedometer, first: "" },
  Workloads: { icon: boxes, first: "workloads" },
  Projects: { icon: collection, first: "compose" },
  Agents: { icon: robot, first: "agents" },
  Automata: { icon: diagram, first: "automata" },
  Devices: { icon: cpu, first: "fleet" },
  Swarms: { icon: hexagon, first: "swarms" },
  Networking: { icon: globe, first: "routes" },
  Storage: { icon: disk, first: "volumes" },
  Secrets: { icon: key, first: "secrets" },
  Alerts: { icon: bell, first: "alerts" },
  Administration: { icon: gear, first: "nodes" },
};

export function viewOf(kind: Kind): KindView & { title: string } {
  const title = kind.plural === kind.singular + "s" ? label(kind.kind) + "s" : label(kind.plural);
  const section = isWorkload(kind.kind) ? "Workloads" : "Administration";
  return { title, ...registry.kinds[kind.kind] ?? { icon: box, section } };
}

/** The pages that the caller may open. */
export function pages(): Page[] {
  return registry.pages.filter((page) => session.isAdministrator || !page.forAdministrators);
}

function rankOf(kindOrPath: string): number {
  return registry.order.includes(kindOrPath) ? registry.order.indexOf(kindOrPath) : registry.order.length;
}

/** The kinds that the caller may read, in the order of their systems. */
export function readableKinds(): Kind[] {
  return session.kinds.filter(({ kind }) => can("get", kind)).sort((left, right) =>
    rankOf(left.kind) - rankOf(right.kind)
  );
}

/** A page, or the list of a kind. */
export interface Place {
  path: string;
  title: string;
  icon: string;
  section?: Section;
  kind?: string;
}

/** In the order of their systems. */
export function places(): Place[] {
  const listed = readableKinds().filter((kind) => !viewOf(kind).isListedByPage);
  const lists = listed.map((kind) => ({ ...viewOf(kind), path: kind.plural, kind: kind.kind }));
  const all: Place[] = [...lists, ...pages()];
  return all.sort((left, right) => rankOf(left.kind ?? left.path) - rankOf(right.kind ?? right.path));
}

export interface Entry {
  title: string;
  icon: string;
  /** Its tabs; there is at least one. */
  places: Place[];
}

export function menu(): Entry[] {
  const all = places();
  return Object.entries(sections).map(([title, { icon, first }]) => {
    const members = all.filter(({ section }) => section === title);
    members.sort((left, right) => Number(right.path === first) - Number(left.path === first));
    return { title, icon, places: members };
  }).filter((entry) => entry.places.length > 0);
}
