import { admin } from "./admin";
import { agents } from "./agents";
import { alerts } from "./alerts";
import { apps } from "./apps";
import { automata } from "./automata";
import { cells } from "./cells";
import { devices } from "./devices";
import { jobs } from "./jobs";
import { machines } from "./machines";
import { overview } from "./overview";
import { resources } from "./resources";
import { secrets } from "./secrets";
import { signin } from "./signin";
import { swarms } from "./swarms";
import { wires } from "./wires";

/** Every system's pages, in the order of the navigation. */
export const systems = [
  overview,
  resources,
  cells,
  jobs,
  machines,
  agents,
  automata,
  apps,
  wires,
  devices,
  swarms,
  alerts,
  secrets,
  admin,
  signin,
];
