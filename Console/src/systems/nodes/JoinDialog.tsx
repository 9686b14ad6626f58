import { Command, Dialog } from "@/ui";

/** Nodes are not declared: a machine joins with a token. */
export default function JoinDialog({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title="Add a node" onClose={onClose}>
      <p>Make a token, which is valid for one host and one hour:</p>
      <Command words={["node", "token"]} />
      <p>Then, on the new host, where aetherd runs:</p>
      <Command words={["node", "join", "TOKEN"]} />
    </Dialog>
  );
}
