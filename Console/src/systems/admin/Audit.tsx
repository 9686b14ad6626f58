import { useEffect, useRef, useState } from "react";
import refresh from "bootstrap-icons/svg/arrow-clockwise.svg";
import { client } from "@/data/client";
import { useParameter } from "@/data/route";
import {
  Badge,
  Button,
  type Column,
  counted,
  Dialog,
  download,
  Empty,
  Facts,
  label,
  Loading,
  PageFrame,
  Problem,
  Table,
  time,
  useCommand,
} from "@/ui";

/** A request, an app's security event, or the count of lines that were left out. */
interface Entry {
  time?: string;
  user?: string | null;
  owner?: string;
  remote?: string;
  method?: string;
  path?: string;
  status?: number;
  micros?: number;
  event?: string;
  detail?: string;
  lost?: number;
}

const entriesMax = 50_000;

/** Newest first. `more` adds the next older page. */
function useEntries(filter: { user: string; contains: string; strangers: boolean }, round: number) {
  const [log, setLog] = useState<{ entries?: Entry[]; next?: string; error?: unknown }>({});
  const more = useRef((_before?: string) => {});
  useEffect(() => {
    const stop = new AbortController();
    const asked = new Set<string | undefined>();
    more.current = async (before) => {
      if (asked.has(before)) return;
      asked.add(before);
      try {
        const options = { query: { ...filter, before, limit: 200 }, signal: stop.signal };
        const page = await client.request<{ items: Entry[]; continue?: string }>("GET", "/v1/audit", options);
        if (stop.signal.aborted) return;
        setLog(({ entries = [] }) => ({ entries: [...before ? entries : [], ...page.items], next: page.continue }));
      } catch (error) {
        if (!stop.signal.aborted) setLog(({ entries }) => ({ entries, error }));
      }
    };
    setLog({});
    const timer = setTimeout(() => more.current(), filter.user || filter.contains ? 250 : 0);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [JSON.stringify(filter), round]);
  const hasMore = log.next !== undefined && (log.entries?.length ?? 0) < entriesMax;
  return { ...log, more: hasMore ? () => more.current(log.next) : undefined };
}

function whatOf({ method, path, event, detail, lost }: Entry): string {
  return method ? `${method} ${path}` : event ? `${event} ${detail}` : `${lost} lines were left out`;
}

export default function Audit({ rest }: { rest: string[] }) {
  const [user, setUser] = useParameter("user", rest[0]);
  const [contains, setContains] = useParameter("contains");
  const [strangers, setStrangers] = useParameter("strangers");
  const filter = { user, contains, strangers: strangers === "true" };
  const [round, setRound] = useState(0);
  const [opened, open] = useState<Entry>();
  const { entries, next, error, more } = useEntries(filter, round);
  useCommand([
    "audit",
    ...filter.user ? ["--user", filter.user] : [],
    ...filter.contains ? ["--contains", filter.contains] : [],
    ...filter.strangers ? ["--strangers"] : [],
  ]);
  const columns: Column<Entry>[] = [
    { title: "Time", width: 180, from: 560, cell: (entry) => entry.time && time(entry.time) },
    { title: "User", width: 100, cell: (entry) => entry.user },
    { title: "Owner", width: 100, from: 900, cell: (entry) => entry.owner },
    {
      title: "Request",
      cell: (entry) => <a href="#/audit" onClick={(event) => (event.preventDefault(), open(entry))}>{whatOf(entry)}</a>,
    },
    {
      title: "Status",
      width: 80,
      cell: ({ status }) =>
        status && <Badge tone={status >= 500 ? "bad" : status >= 400 ? "warn" : "good"}>{status}</Badge>,
    },
    {
      title: "Took",
      width: 90,
      align: "right",
      from: 760,
      cell: ({ micros }) => micros !== undefined && `${(micros / 1000).toFixed(1)} ms`,
    },
    { title: "From", width: 200, from: 1100, cell: (entry) => entry.remote },
  ];
  const filters = (
    <div className="toolbar">
      <input
        type="search"
        aria-label="Contains"
        placeholder="Path, method or request id"
        size={26}
        value={filter.contains}
        onChange={({ target }) => setContains(target.value)}
      />
      <input
        aria-label="User"
        placeholder="User"
        size={10}
        value={filter.user}
        onChange={({ target }) => setUser(target.value)}
      />
      <label className="check">
        <input
          type="checkbox"
          checked={filter.strangers}
          onChange={({ target }) => setStrangers(target.checked ? "true" : "")}
        />
        Without a valid token
      </label>
      <Button className="actions" icon={refresh} title="Load the newest" onClick={() => setRound(round + 1)} />
    </div>
  );
  const save = () => download("audit.jsonl", entries?.map((entry) => JSON.stringify(entry) + "\n").join("") ?? "");
  return (
    <PageFrame title="Audit log" fills>
      {filters}
      <Problem error={error} />
      {!entries ? !error && <Loading /> : (
        <>
          <Table
            label="Audit log"
            columns={columns}
            rows={entries}
            rowKey={(_, at) => at}
            onShown={(rows) => void (rows.at(-1) === entries.at(-1) && more?.())}
            empty={<Empty title={more ? "Searching…" : "No entry matches the filter"} />}
          />
          <div className="toolbar">
            <span className="muted" role="status">
              {counted(entries.length, "entry", "entries")}
              {more ? "; older ones load as you scroll" : next ? "; filter to reach older ones" : ""}
            </span>
            <Button className="actions" onClick={save}>Save these</Button>
          </div>
        </>
      )}
      {opened && (
        <Dialog title="Entry" onClose={() => open(undefined)}>
          <Facts items={Object.entries(opened).map(([name, value]) => [label(name), String(value ?? "")])} />
        </Dialog>
      )}
    </PageFrame>
  );
}
