import { statusOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Facts, label, Notice, Section } from "@/ui";
import type { Firmware } from "./device";
import Placements from "./Placements";

export default function Summary({ resource }: ResourceProps) {
  const status = statusOf<"devices">(resource);
  const problems = status.problems ?? [];
  const firmware: Firmware | undefined = status.firmware;
  // What a device says of itself may be of any type.
  const text = (value: unknown) => typeof value === "string" ? value : "";
  return (
    <>
      {problems.length > 0 && <Notice tone="warn">{problems.join("; ")}</Notice>}
      <Placements resource={resource} />
      {firmware && (
        <Section title="Firmware">
          <Facts
            items={[
              ["Version", text(firmware.version)],
              ["State", label(text(firmware.state))],
              ["Reason", text(firmware.reason)],
              ["Previous version", text(firmware.previous?.version)],
            ]}
          />
        </Section>
      )}
    </>
  );
}
