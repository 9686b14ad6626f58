import { path, type Resource } from "aether";
import { client } from "@/data/client";

export interface Installation {
  file: File;
  name: string;
  capabilities: string[];
  /** Whether the user has been told that it replaces an app of that name. */
  replaces: boolean;
  signal: AbortSignal;
  onProgress: (received: number) => void;
}

function isSettled({ metadata, status }: Resource<unknown>): boolean {
  const isSeen = (status.observedGeneration ?? 0) >= metadata.generation;
  return isSeen && status.phase !== "Pending" && status.reason !== "Installing";
}

const refusals = new Map([
  [
    "Untrusted",
    "The node does not trust this app. It accepts packages that one of its keys has signed: sign it with " +
    "“aether app sign”, or have the signer's public key put into apps/keys of the daemon's state.",
  ],
  ["InvalidApp", "The node cannot use this file."],
]);

/** An app that the node refuses leaves things as they were. */
export async function install({ file, name, capabilities, replaces, signal, onProgress }: Installation): Promise<void> {
  const { artifact } = await client.uploadApp(file, { onProgress, signal });
  const present = replaces ? await client.get("apps", name) : undefined;
  const { labels, annotations, approval, placement } = present?.metadata ?? {};
  const put = (spec: object, headers?: Record<string, string>) =>
    client.request("PUT", path`/v1/apps/${name}`, {
      json: { kind: "App", metadata: { name, labels, annotations, approval, placement }, spec },
      headers,
    });
  // With the list in the same write, the app never has more than was shown.
  await put({ ...present?.spec, source: { artifact }, capabilities }, present ? undefined : { "if-none-match": "*" });
  const { status } = await client.wait("apps", name, isSettled);
  const refusal = refusals.get(status.reason ?? "");
  if (!refusal) return;
  await (present ? put(present.spec) : client.delete("apps", name));
  const cause = status.message?.replace(/^could not apply the app: /, "");
  throw new Error(`${refusal}\nNothing was installed. The node says: ${cause}`);
}
