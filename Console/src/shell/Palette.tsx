import { type KeyboardEvent, useState } from "react";
import { href, hrefOf } from "@/data/route";
import { resourcesOf } from "@/data/store";
import { Dialog, Icon, isComposing } from "@/ui";
import { places, readableKinds, viewOf } from "./places";

const matchesMax = 50;

function matches(text: string) {
  const words = text.toLowerCase().split(/\s+/);
  const fits = (name: string) => words.every((word) => name.toLowerCase().includes(word));
  const found = places().filter((place) => fits(`${place.section ?? ""} ${place.title}`))
    .map(({ title, icon, path, section }) => ({ title, icon, note: `${section ?? ""}`, href: href(path) }));
  for (const kind of text ? readableKinds() : []) {
    const fitting = resourcesOf(kind.kind).filter((each) => fits(`${kind.singular} ${each.metadata.name}`));
    for (const resource of fitting.slice(0, matchesMax)) {
      found.push({ title: resource.metadata.name, icon: viewOf(kind).icon, note: kind.kind, href: hrefOf(resource) });
    }
  }
  const isExact = (title: string) => Number(words.includes(title.toLowerCase()));
  return found.sort((left, right) => isExact(right.title) - isExact(left.title)).slice(0, matchesMax);
}

/** Goes to any page or resource by name. */
export function Palette({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState(0);
  const found = matches(text.trim());
  const open = (at: number) => {
    if (!found[at]) return;
    location.hash = found[at].href;
    onClose();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event.nativeEvent)) return;
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === "Enter") open(chosen);
    else if (step && found.length > 0) setChosen((chosen + step + found.length) % found.length);
    else return;
    event.preventDefault();
  };
  return (
    <Dialog title="Go to" onClose={onClose}>
      <input
        role="combobox"
        aria-label="Page or resource"
        aria-expanded
        aria-controls="places"
        aria-activedescendant={found[chosen] && `place-${chosen}`}
        placeholder="Page or resource"
        value={text}
        onKeyDown={onKeyDown}
        onChange={(event) => {
          setText(event.target.value);
          setChosen(0);
        }}
      />
      <ul id="places" className="places" role="listbox" aria-label="Matches">
        {found.map((place, at) => (
          <li
            key={place.href}
            id={`place-${at}`}
            role="option"
            aria-selected={at === chosen}
            ref={at === chosen ? (item) => item?.scrollIntoView({ block: "nearest" }) : undefined}
            onClick={() => open(at)}
          >
            <Icon icon={place.icon} />
            {place.title}
            <small className="actions">{place.note}</small>
          </li>
        ))}
      </ul>
    </Dialog>
  );
}
