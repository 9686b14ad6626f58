import { useFetch } from "@/data/fetch";
import { session } from "@/data/session";
import { Facts, PageFrame, Problem, Section, useCommand } from "@/ui";
import { Quotas } from "./Quotas";

interface Version {
  version: string;
  features: { name: string; available: boolean; reason: string | null }[];
}

/** Each value with its path, such as `log.level`. */
function leaves(value: unknown, path = ""): [string, string][] {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return [[path, typeof value === "string" ? value : JSON.stringify(value)]];
  }
  return Object.entries(value).flatMap(([name, inner]) => leaves(inner, path ? `${path}.${name}` : name));
}

export default function Settings() {
  const version = useFetch<Version>("/v1/version");
  const settings = useFetch<object>(session.isAdministrator ? "/v1/settings" : undefined);
  useCommand(["quota"]);
  const features = version.data?.features ?? [];
  const lacking = features.filter((feature) => !feature.available);
  return (
    <PageFrame title="Settings">
      <Problem error={version.error ?? settings.error} />
      <Section title="Daemon">
        <Facts
          items={[
            ["Version", version.data?.version],
            ["Available", features.filter((feature) => feature.available).map(({ name }) => name).join(", ")],
          ]}
        />
      </Section>
      {lacking.length > 0 && (
        <Section title="Not available on this host">
          <Facts items={lacking.map(({ name, reason }) => [name, reason])} />
        </Section>
      )}
      <Quotas owner={session.owner} />
      {settings.data && (
        <Section title="Configuration in effect">
          <Facts items={leaves(settings.data).map(([path, value]) => [path, <code key="">{value}</code>])} />
          <p className="muted">
            What is not listed has its default. To change it, edit the file and restart the daemon.
          </p>
        </Section>
      )}
    </PageFrame>
  );
}
