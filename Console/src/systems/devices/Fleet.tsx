import { useMemo, useState } from "react";
import plus from "bootstrap-icons/svg/plus-lg.svg";
import type { Device, Resource } from "aether";
import { go, useParameter } from "@/data/route";
import { can } from "@/data/session";
import { statusOf } from "@/data/status";
import { useLoading, useResources } from "@/data/store";
import { Button, Command, counted, Empty, Loading, PageFrame, ResourceTable, Section, Tabs, useCommand } from "@/ui";
import { Bar } from "./Bar";
import { ConnectionMap } from "./ConnectionMap";
import { type Firmware, shares } from "./device";
import Enrol from "./Enrol";
import { Timeline } from "./Timeline";

const tabs = ["Groups", "Connections", "Timeline"] as const;
const groupsMax = 60;

export default function Fleet({ rest }: { rest: string[] }) {
  const devices = useResources("Device");
  const isLoading = useLoading();
  const [enrols, setEnrols] = useState(false);
  const tab = tabs.find((each) => each.toLowerCase() === rest[0]) ?? "Groups";
  const add = can("apply", "Device") && (
    <Button look="primary" icon={plus} onClick={() => setEnrols(true)}>Enrol</Button>
  );
  return (
    <PageFrame title="Fleet" actions={add} fills>
      <Tabs label="Views" names={tabs} current={tab} onChange={(name) => go("fleet", name.toLowerCase())} />
      {devices.length === 0 && (isLoading ? <Loading /> : (
        <Empty title="No devices yet">
          <p>Enrol one, or try it with emulated boards:</p>
          <Command words={["device", "emulate", "--count", "3"]} />
        </Empty>
      ))}
      {devices.length > 0 && tab === "Groups" && <Groups devices={devices} />}
      {devices.length > 0 && tab === "Connections" && <ConnectionMap />}
      {devices.length > 0 && tab === "Timeline" && <Timeline />}
      {enrols && <Enrol onClose={() => setEnrols(false)} />}
    </PageFrame>
  );
}

/** Names of labels cannot have the space of these. */
const properties: Record<string, (status: Partial<Device["status"]>) => string | undefined> = {
  "Firmware version": ({ firmware }) => (firmware as Firmware | undefined)?.version,
  "Transport in use": ({ transport }) => transport,
  "Type of board": ({ board }) => board,
};

/** The most common first. */
function labelsOf(devices: readonly Resource[]): string[] {
  const counts = new Map<string, number>();
  for (const name of devices.flatMap(({ metadata }) => Object.keys(metadata.labels ?? {}))) {
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].sort(([a, x], [b, y]) => y - x || a.localeCompare(b)).map(([name]) => name);
}

function Groups({ devices }: { devices: readonly Resource[] }) {
  const labels = useMemo(() => labelsOf(devices), [devices]);
  const [picked, setPicked] = useParameter("by");
  const [opened, setOpened] = useParameter("group");
  const by = labels.includes(picked) || Object.keys(properties).includes(picked)
    ? picked
    : labels[0] ?? "Firmware version";
  const isLabel = !by.includes(" ");
  const groups = useMemo(() => {
    const groups = new Map<string, Resource[]>();
    for (const device of devices) {
      const value = isLabel ? device.metadata.labels?.[by] : properties[by](statusOf<"devices">(device));
      const name = typeof value !== "string" ? "Others" : isLabel ? `${by}=${value}` : value;
      if (!groups.get(name)?.push(device)) groups.set(name, [device]);
    }
    return new Map([...groups].sort(([a], [b]) => a.localeCompare(b, undefined, { numeric: true })));
  }, [devices, by]);
  const members = groups.get(opened);
  useCommand([
    "get",
    "devices",
    ...members && isLabel && opened ? ["-l", opened === "Others" ? `!${by}` : opened] : [],
  ]);
  return (
    <>
      <div className="toolbar">
        <select aria-label="Group by" value={by} onChange={({ target }) => setPicked(target.value)}>
          {labels.map((each) => <option key={each} value={each}>Label {each}</option>)}
          {Object.keys(properties).map((each) => <option key={each}>{each}</option>)}
        </select>
        <span className="muted">{counted(devices.length, "device")} in {counted(groups.size, "group")}</span>
      </div>
      <div className="sections">
        <div className="fleet-groups">
          {[...groups].slice(0, groupsMax).map(([name, group]) => (
            <button
              key={name}
              type="button"
              className="card"
              aria-pressed={name === opened}
              onClick={() => setOpened(name === opened ? "" : name)}
            >
              <strong>{name}</strong>
              <Bar total={group.length} parts={shares(group)} />
            </button>
          ))}
        </div>
        {groups.size > groupsMax && <small>The first {groupsMax} groups are shown.</small>}
        <Section title={members && opened ? opened : "All devices"}>
          <ResourceTable label="Devices" columns="Device" rows={members ?? devices} rowsMax={16} />
        </Section>
      </div>
    </>
  );
}
