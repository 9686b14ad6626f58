import { useEffect, useState } from "react";
import { control } from "@/parts/actions";
import type { ResourceProps } from "@/shell/registry";
import { Command, Dialog, label, Notice, Problem } from "@/ui";

interface Deliveries {
  items: { receiver: string; error?: string }[];
}

/** Sends a test notice, and says how each delivery went. */
export default function TestDialog({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const [{ items, error }, setOutcome] = useState<Partial<Deliveries> & { error?: unknown }>({});
  useEffect(() => {
    control<Deliveries>(resource, "test").then(setOutcome, (error) => setOutcome({ error }));
  }, []);
  return (
    <Dialog title={`Test of ${resource.metadata.name}`} onClose={onClose}>
      {!items && !error && <Notice>Sending a test notice to each receiver; this can take 30 seconds…</Notice>}
      {items?.map(({ receiver, error }) => (
        <Notice key={receiver} tone={error ? "bad" : "good"}>{label(receiver)}: {error ?? "sent"}</Notice>
      ))}
      <Problem error={error} />
      <Command words={["alert", "test", resource.metadata.name]} />
    </Dialog>
  );
}
