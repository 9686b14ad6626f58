import { useRef, useState } from "react";
import { client } from "@/data/client";
import { Command, Dialog, Field, FormDialog, Notice } from "@/ui";

interface Token {
  token: string;
  servers: Partial<Record<string, string>>;
}

const isLoopback = (url: string) => /^\w+:\/\/(127\.|\[::1\]|localhost[:/])/.test(url);

export default function Enrol({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState("");
  const [text, setText] = useState("");
  const [issued, setIssued] = useState<Token>();
  // The form closes itself after its success, when the token is still to be shown.
  const hasToken = useRef(false);
  const pairs = text.split(",").map((each) => each.trim()).filter(Boolean);
  if (issued) {
    const servers = [issued.servers.udp, ...Object.values(issued.servers)].flatMap((each) => each ?? []);
    const server = servers.find((each) => /^(udp|ws):/.test(each) && !isLoopback(each)) ?? servers.at(0);
    return (
      <Dialog title="Enrol a device" onClose={onClose}>
        <p>Run this on the device. The token works once, and is not shown again.</p>
        <Command words={["device", "enrol", "--token", issued.token, ...server ? ["--server", server] : []]} />
        {server && isLoopback(server) && (
          <Notice tone="warn">
            This is a loopback address, so it only works on the daemon’s own host. For a device elsewhere, set{" "}
            <code>devices.udp</code> to <code>0.0.0.0:4000</code> in{" "}
            <code>/etc/aether/aetherd.yaml</code>, restart the daemon, and create a new token.
          </Notice>
        )}
      </Dialog>
    );
  }
  const submit = async () => {
    const labels = Object.fromEntries(pairs.map((pair) => {
      if (!pair.includes("=")) throw new Error(`the label "${pair}" has no value; accepted: NAME=VALUE`);
      return [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)];
    }));
    setIssued(await client.request<Token>("POST", "/v1/device-tokens", { json: { name: name || undefined, labels } }));
    hasToken.current = true;
  };
  return (
    <FormDialog
      title="Enrol a device"
      submit="Create a token"
      command={["device", "token", ...name ? ["--name", name] : [], ...pairs.flatMap((pair) => ["--label", pair])]}
      onSubmit={submit}
      onClose={() => hasToken.current || onClose()}
    >
      <Field label="Name" hint="Empty: the device names itself.">
        <input value={name} onChange={({ target }) => setName(target.value)} />
      </Field>
      <Field label="Labels" hint="Such as site=a, role=pump.">
        <input value={text} onChange={({ target }) => setText(target.value)} />
      </Field>
    </FormDialog>
  );
}
