import { useEffect, useMemo, useRef, useState } from "react";
import menuIcon from "bootstrap-icons/svg/list.svg";
import plus from "bootstrap-icons/svg/plus-lg.svg";
import logo from "bootstrap-icons/svg/record-circle.svg";
import search from "bootstrap-icons/svg/search.svg";
import { href } from "@/data/route";
import { can, isWorkload, session } from "@/data/session";
import { useSignal } from "@/data/signal";
import { toneOf } from "@/data/status";
import { changes, resourcesOf, useResources } from "@/data/store";
import { useFailingCount } from "@/data/workloads";
import { Button, Icon, number } from "@/ui";
import { type Entry, menu } from "./places";

const contains = ({ places }: Entry, current: string) => places.some(({ path }) => path === current);

export function Navigation(props: { current: string; onSearch: () => void; onSkip: () => void }) {
  const [isOpen, setOpen] = useState(false);
  const entries = useMemo(menu, []);
  const opened = entries.find((entry) => contains(entry, props.current));
  return (
    <header className="navigation">
      <div className="side">
        <Button className="skip" onClick={props.onSkip}>Skip to the content</Button>
        <div className="brand">
          <Icon icon={logo} />
          <strong>Aether</strong>
          <Button className="actions" look="quiet" icon={search} title="Go to (Ctrl+K)" onClick={props.onSearch} />
          {session.kinds.some(({ kind }) => can("apply", kind)) && (
            <a className="button quiet" href={href("apply")} aria-label="Create from YAML" title="Create from YAML">
              <Icon icon={plus} />
            </a>
          )}
          <Button
            className="menu"
            look="quiet"
            icon={menuIcon}
            title="Menu"
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          />
        </div>
        <nav aria-label="Menu" className={isOpen ? "open" : ""} onClick={() => setOpen(false)}>
          {entries.map((entry) => (
            <a key={entry.title} href={href(entry.places[0].path)} aria-current={entry === opened || undefined}>
              <Icon icon={entry.icon} />
              {entry.title}
              {entry.title === "Workloads" ? <FailingWorkloads /> : <FailingResources entry={entry} />}
            </a>
          ))}
        </nav>
      </div>
      {opened && opened.places.length > 1 && <EntryTabs entry={opened} current={props.current} />}
    </header>
  );
}

function EntryTabs({ entry, current }: { entry: Entry; current: string }) {
  const bar = useRef<HTMLElement>(null);
  // Not `scrollIntoView`, which also moves the point from which Tab continues.
  useEffect(() => {
    const tab = bar.current?.querySelector<HTMLElement>("[aria-current]");
    if (bar.current && tab) bar.current.scrollLeft = tab.offsetLeft + (tab.offsetWidth - bar.current.clientWidth) / 2;
  }, [current]);
  return (
    <nav ref={bar} className="tabs entry-tabs" aria-label={`Pages of ${entry.title}`}>
      {entry.places.map(({ path, title, kind }) => (
        <a key={path} href={href(path)} aria-current={path === current ? "page" : undefined}>
          {title}
          {kind && <Count kind={kind} />}
        </a>
      ))}
    </nav>
  );
}

function Count({ kind }: { kind: string }) {
  const { length } = useResources(kind);
  return length > 0 ? <small aria-hidden>{number(length)}</small> : null;
}

function Failing({ count }: { count: number }) {
  if (count === 0) return null;
  return (
    <span className="actions failing" title={`${number(count)} failing`}>
      {number(count)} <span className="unseen">failing</span>
    </span>
  );
}

function FailingWorkloads() {
  return <Failing count={useFailingCount()} />;
}

/** Workloads are left out, so that each failure is counted once. */
function FailingResources({ entry }: { entry: Entry }) {
  useSignal(changes);
  const resources = entry.places.flatMap(({ kind }) => kind && !isWorkload(kind) ? resourcesOf(kind) : []);
  return <Failing count={resources.filter((each) => toneOf(each) === "bad").length} />;
}
