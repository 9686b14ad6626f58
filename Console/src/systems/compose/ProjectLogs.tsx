import { go } from "@/data/route";
import { routeOf } from "@/data/session";
import { Logs } from "@/parts/Logs";
import { mergedSourcesMax } from "@/parts/logs/feeds";
import { Notice, useCommand } from "@/ui";
import type { Project } from "./project";

/** The logs of all services, merged by time, or of the one that is wanted. */
export default function ProjectLogs({ project: { name, services }, wanted }: { project: Project; wanted?: string }) {
  const one = services.find((service) => service.name === wanted);
  const shown = one ? [one] : services;
  useCommand(["compose", "-p", name, "logs", "-f", ...one ? [one.name] : []]);
  const sources = shown.flatMap(({ name, processes }) =>
    processes.map((process, index) => ({
      name: processes.length > 1 ? `${name}-${index + 1}` : name,
      path: routeOf(process, "logs"),
    }))
  );
  return (
    <>
      {sources.length > mergedSourcesMax && (
        <Notice tone="warn">
          These are the logs of the first {mergedSourcesMax} of {sources.length}{" "}
          containers. Choose a service to see the others.
        </Notice>
      )}
      <Logs
        name={one ? `${name}/${one.name}` : name}
        sources={sources}
        version={shown.map(({ phase }) => phase).join()}
      >
        <select
          aria-label="Service"
          autoFocus={wanted !== undefined}
          value={one?.name ?? "*"}
          onChange={({ target }) => go("compose", name, "logs", target.value)}
        >
          <option value="*">All services</option>
          {services.map((service) => <option key={service.name}>{service.name}</option>)}
        </select>
      </Logs>
    </>
  );
}
