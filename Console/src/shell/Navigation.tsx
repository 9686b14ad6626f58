import { useMemo, useState } from "react";
import menu from "bootstrap-icons/svg/list.svg";
import logo from "bootstrap-icons/svg/record-circle.svg";
import search from "bootstrap-icons/svg/search.svg";
import { href } from "@/data/route";
import { toneOf } from "@/data/status";
import { useResources } from "@/data/store";
import { Button, Icon, number } from "@/ui";
import { places } from "./places";
import { sections } from "./registry";

export function Navigation(props: { current: string; onSearch: () => void; onSkip: () => void }) {
  const [isOpen, setOpen] = useState(false);
  const all = useMemo(places, []);
  return (
    <header className="side">
      <Button className="skip" onClick={props.onSkip}>Skip to the content</Button>
      <div className="brand">
        <Icon icon={logo} />
        <strong>Aether</strong>
        <Button className="actions" look="quiet" icon={search} title="Go to (Ctrl+K)" onClick={props.onSearch} />
        <Button
          className="menu"
          look="quiet"
          icon={menu}
          title="Menu"
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        />
      </div>
      <nav aria-label="Pages" className={isOpen ? "open" : ""} onClick={() => setOpen(false)}>
        {sections.map((section) => {
          const members = all.filter((place) => place.section === section);
          return members.length > 0 && (
            <div key={section} role="group" aria-label={section}>
              {section !== "Home" && <small aria-hidden>{section}</small>}
              {members.map(({ path, icon, title, kind }) => (
                <a key={path} href={href(path)} aria-current={path === props.current ? "page" : undefined}>
                  <Icon icon={icon} />
                  {title}
                  {kind && <Count kind={kind} />}
                </a>
              ))}
            </div>
          );
        })}
      </nav>
    </header>
  );
}

function Count({ kind }: { kind: string }) {
  const resources = useResources(kind);
  if (resources.length === 0) return null;
  const tone = resources.some((each) => toneOf(each) === "bad") ? "bad" : "muted";
  return <span className={`actions ${tone}`} aria-hidden>{number(resources.length)}</span>;
}
