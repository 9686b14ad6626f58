import { admin } from "./admin";
import { agents } from "./agents";
import { alerts } from "./alerts";
import { apps } from "./apps";
import { automata } from "./automata";
import { cells } from "./cells";
import { compose } from "./compose";
import { devices } from "./devices";
import { history } from "./history";
import { jobs } from "./jobs";
import { machines } from "./machines";
import { nodes } from "./nodes";
import { overview } from "./overview";
import { recovery } from "./recovery";
import { resources } from "./resources";
import { routes } from "./routes";
import { secrets } from "./secrets";
import { signin } from "./signin";
import { swarms } from "./swarms";
import { volumes } from "./volumes";
import { wires } from "./wires";

/** Every system's pages, in the order of the tabs. */
export const systems = [
  overview,
  history,
  resources,
  cells,
  compose,
  volumes,
  routes,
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
  nodes,
  admin,
  recovery,
  signin,
];
