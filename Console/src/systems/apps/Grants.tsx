import { client } from "@/data/client";
import { useCan } from "@/data/session";
import { statusOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Badge, Button, Empty, perform, Section, useCommand } from "@/ui";
import { routeOf } from "./app";
import { allows, isPrivileged } from "./capabilities";
import "./apps.css";

export default function Grants({ resource }: ResourceProps) {
  const can = useCan(resource);
  const { granted = [], denied = [] } = statusOf<"apps">(resource).capabilities ?? {};
  const names = [...granted, ...denied].sort();
  useCommand(["app", "info", resource.metadata.name]);
  const change = (verb: string, name: string) =>
    perform(
      ["app", verb, resource.metadata.name, name],
      () => client.request("POST", routeOf(resource, "capabilities"), { json: { [verb]: [name] } }),
    );
  return (
    <div className="sections">
      <Section title="What its manifest asks for">
        {names.length === 0 ? <Empty title="It asks for no capabilities" /> : (
          <>
            <p className="muted">A change takes effect at the app's next call.</p>
            <ul className="app-grants">
              {names.map((name) => {
                const [isGranted, verb] = granted.includes(name) ? [true, "Revoke"] : [false, "Grant"];
                return (
                  <li key={name}>
                    <code>{name}</code>
                    <span>{allows(name)} {isPrivileged(name) && <Badge tone="warn">Privileged</Badge>}</span>
                    <Badge tone={isGranted ? "good" : "idle"}>{isGranted ? "Granted" : "Withheld"}</Badge>
                    {can("apply") && (
                      <Button
                        aria-label={`${verb} ${name}`}
                        onClick={() => change(verb.toLowerCase(), name)}
                      >
                        {verb}
                      </Button>
                    )}
                  </li>
                );
              })}
            </ul>
          </>
        )}
      </Section>
    </div>
  );
}
