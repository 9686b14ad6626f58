import boiler from "../../../../../Examples/automata/boiler.yaml";
import climate from "../../../../../Examples/automata/greenhouse/climate.yaml";
import greenhouse from "../../../../../Examples/automata/greenhouse/greenhouse.yaml";
import light from "../../../../../Examples/automata/greenhouse/light.yaml";
import watering from "../../../../../Examples/automata/greenhouse/watering.yaml";
import house from "../../../../../Examples/automata/house.yaml";
import lamp from "../../../../../Examples/automata/lucky-lamp.yaml";
import player from "../../../../../Examples/automata/media-player.yaml";
import philosopher from "../../../../../Examples/automata/philosopher.yaml";
import thermostat from "../../../../../Examples/automata/thermostat.yaml";
import type { Files } from "./drafts";

/** The main file is NAME.yaml. */
export const examples: { name: string; summary: string; files: Files }[] = [
  { name: "thermostat", summary: "Conditions, events and timers", files: { "thermostat.yaml": thermostat } },
  { name: "media-player", summary: "Nested states, regions and history", files: { "media-player.yaml": player } },
  { name: "lucky-lamp", summary: "Transitions drawn at random", files: { "lucky-lamp.yaml": lamp } },
  { name: "philosopher", summary: "Shared resources, for the analysis", files: { "philosopher.yaml": philosopher } },
  {
    name: "house",
    summary: "A system: two thermostats wired to a boiler",
    files: { "house.yaml": house, "thermostat.yaml": thermostat, "boiler.yaml": boiler },
  },
  {
    name: "greenhouse",
    summary: "A system with local time and the sun",
    files: { "greenhouse.yaml": greenhouse, "climate.yaml": climate, "light.yaml": light, "watering.yaml": watering },
  },
];
