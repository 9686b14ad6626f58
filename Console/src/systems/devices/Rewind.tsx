import { useEffect, useState } from "react";
import type { Schemas } from "aether";
import { client } from "@/data/client";
import { Facts, FormDialog, Loading, Problem, time } from "@/ui";

/** Shows what would be restored, and then restores it. */
export function Rewind(props: { device: string; to: string; network: boolean; onClose: () => void }) {
  const { device, to } = props;
  const [network, setNetwork] = useState(props.network);
  const [plan, setPlan] = useState<{ cut?: Schemas["Rewind"]; error?: unknown }>();
  const send = (dryRun: boolean, signal?: AbortSignal) =>
    client.request<Schemas["Rewind"]>("POST", `/v1/devices/${encodeURIComponent(device)}/rewind`, {
      json: { to, network, dryRun },
      signal,
    });
  useEffect(() => {
    const stop = new AbortController();
    setPlan(undefined);
    send(true, stop.signal).then((cut) => setPlan({ cut }), (error) => stop.signal.aborted || setPlan({ error }));
    return () => stop.abort();
  }, [network]);
  return (
    <FormDialog
      title={`Rewind to ${time(to)}`}
      submit="Rewind"
      danger
      disabled={!plan?.cut}
      command={["device", "rewind", device, "--to", to, ...network ? ["--network"] : []]}
      onSubmit={() => send(false)}
      onClose={props.onClose}
    >
      <label className="check">
        <input type="checkbox" checked={network} onChange={({ target }) => setNetwork(target.checked)} />
        Also the automata that are connected with those of {device}
      </label>
      {!plan && <Loading />}
      <Problem error={plan?.error} />
      <Facts items={plan?.cut?.items.map((each) => [`${each.device} · ${each.automaton}`, each.state]) ?? []} />
    </FormDialog>
  );
}
