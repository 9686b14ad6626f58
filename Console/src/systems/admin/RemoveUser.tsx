import { useState } from "react";
import { path } from "aether";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import { go } from "@/data/route";
import { Field, FormDialog, Problem } from "@/ui";
import type { User } from "./userDialogs";

interface Workload {
  owner: string;
  kind: string;
  name: string;
  stopped: boolean;
  stoppable: boolean;
  problem?: string;
}

const title = ({ kind, name }: Workload) => `${kind.toLowerCase()}/${name}`;

function note(workload: Workload, user: User) {
  if (workload.owner !== user.name) return ` (belongs to team ${workload.owner}, and is not stopped)`;
  return workload.stoppable ? "" : " (cannot be stopped, only deleted)";
}

/** Asks before a user is removed, shows what would go on with their permissions, and offers to stop it. */
export function RemoveUser({ user, onClose }: { user: User; onClose: () => void }) {
  const base = path`/v1/users/${user.name}`;
  const { data, error } = useFetch<{ items: Workload[] }>(`${base}/workloads`);
  const [stops, setStops] = useState(false);
  const active = data?.items.filter(({ stopped }) => !stopped) ?? [];
  const remove = async () => {
    const { workloads = [] } = await client.request<{ workloads?: Workload[] }>("DELETE", `${base}?stop=${stops}`);
    const failures = workloads.filter(({ problem }) => problem).map((each) => `${title(each)}: ${each.problem}`);
    if (failures.length > 0) throw new Error(`${user.name} was removed, but these go on: ${failures.join("; ")}`);
    go("users");
  };
  return (
    <FormDialog
      title={`Remove ${user.name}?`}
      submit="Remove"
      danger
      command={["user", "remove", user.name, ...stops ? ["--stop"] : []]}
      onSubmit={remove}
      onClose={onClose}
    >
      <p>
        Its tokens and certificates are revoked, and the name is refused until it is added again. Its resources stay.
      </p>
      <Problem error={error} />
      {active.length > 0 && (
        <>
          <ul aria-label="Active workloads">
            {active.map((each) => <li key={`${each.owner}/${title(each)}`}>{title(each)}{note(each, user)}</li>)}
          </ul>
          <Field label="Stop these workloads" hint="Their data is kept.">
            <input type="checkbox" checked={stops} onChange={(event) => setStops(event.target.checked)} />
          </Field>
        </>
      )}
    </FormDialog>
  );
}
