import { type KeyboardEvent, lazy, type PointerEvent, Suspense, useState } from "react";
import downIcon from "bootstrap-icons/svg/chevron-down.svg";
import { Button, Loading, Tabs } from "@/ui";
import type { Studio } from "./context";
import { panels } from "./panels";

const components = panels.map(({ title, load }) => ({ title, Component: lazy(load) }));
const heightMin = 120;

interface PanelAreaProps {
  studio: Studio;
  isOpen: boolean;
  setOpen(isOpen: boolean): void;
}

export function PanelArea({ studio, isOpen, setOpen }: PanelAreaProps) {
  const [current, setCurrent] = useState(panels[0]?.title ?? "");
  const [mounted] = useState(() => new Set<string>());
  const [height, setHeight] = useState(340);
  if (isOpen) mounted.add(current);
  const heightMax = Math.max(heightMin, innerHeight - 240);
  const grow = (by: number) => setHeight((old) => Math.round(Math.max(heightMin, Math.min(heightMax, old + by))));
  const onPointerMove = (event: PointerEvent) => {
    if (event.currentTarget.hasPointerCapture(event.pointerId)) {
      grow(event.currentTarget.getBoundingClientRect().top - event.clientY);
    }
  };
  const onKeyDown = ({ key }: KeyboardEvent) => grow(key === "ArrowUp" ? 40 : key === "ArrowDown" ? -40 : 0);
  return (
    <section className={isOpen ? "studio-panel" : "studio-panel closed"} data-pane="Panel" aria-label="Panel">
      {isOpen && (
        <div
          className="studio-grip"
          role="separator"
          aria-label="Height of the panel"
          aria-valuenow={height}
          aria-valuemin={heightMin}
          aria-valuemax={heightMax}
          tabIndex={0}
          onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
          {...{ onPointerMove, onKeyDown }}
        />
      )}
      <div className="studio-tabs">
        <Tabs
          label="Panels"
          names={panels.map(({ title }) => title)}
          current={current}
          onChange={(title) => {
            setCurrent(title);
            setOpen(true);
          }}
        />
        {isOpen && <Button look="quiet" icon={downIcon} title="Hide the panel" onClick={() => setOpen(false)} />}
      </div>
      {components.filter(({ title }) => mounted.has(title)).map(({ title, Component }) => {
        const visible = isOpen && title === current;
        return (
          <div
            key={title}
            className="studio-panel-content"
            role="tabpanel"
            aria-label={title}
            hidden={!visible}
            style={{ height }}
          >
            <Suspense fallback={<Loading />}>
              <Component studio={studio} visible={visible} />
            </Suspense>
          </div>
        );
      })}
    </section>
  );
}
