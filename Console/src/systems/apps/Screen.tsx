import { type KeyboardEvent, useRef } from "react";
import down from "bootstrap-icons/svg/caret-down-fill.svg";
import left from "bootstrap-icons/svg/caret-left-fill.svg";
import right from "bootstrap-icons/svg/caret-right-fill.svg";
import up from "bootstrap-icons/svg/caret-up-fill.svg";
import save from "bootstrap-icons/svg/download.svg";
import home from "bootstrap-icons/svg/house.svg";
import { client } from "@/data/client";
import { useCan } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import { Button, download, Empty, label, Notice, perform, Problem, useCommand } from "@/ui";
import { routeOf } from "./app";
import { useButtons } from "./buttons";
import { useFrames } from "./frames";
import "./apps.css";

const pad = [
  { name: "up", icon: up, key: "arrowup" },
  { name: "left", icon: left, key: "arrowleft" },
  { name: "right", icon: right, key: "arrowright" },
  { name: "down", icon: down, key: "arrowdown" },
  { name: "home", icon: home, key: "h" },
  ...["x", "y", "a", "b"].map((name) => ({ name, icon: undefined, key: name })),
];

export default function Screen({ resource }: ResourceProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const { isShown, error } = useFrames(routeOf(resource, "frames"), canvas);
  const buttons = useButtons(resource);
  const { name } = resource.metadata;
  const isRunning = resource.status.phase === "Running";
  const can = useCan(resource);
  const hasButtons = can("send") && isRunning;
  const command = ["app", "screen", name, `${name}.png`];
  useCommand(command);

  const onKey = (event: KeyboardEvent) => {
    const isActivation = ["Enter", " "].includes(event.key);
    const button = isActivation
      ? (event.target as HTMLElement).dataset.button
      : pad.find(({ key }) => key === event.key.toLowerCase())?.name;
    if (!button || !hasButtons) return;
    if (event.type === "keyup") return buttons.release(button);
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    event.stopPropagation();
    buttons.press(button);
  };
  const savePicture = async () =>
    download(`${name}.png`, await (await client.fetch("GET", routeOf(resource, "screen"))).blob());

  return (
    <div className="sections">
      <Problem error={error ?? buttons.error} />
      {isShown === false && (
        <Empty title="The screen does not show this app">
          <p>
            It has drawn nothing yet, or another app has drawn since. The screen belongs to the app that draws first,
            until that ends.
          </p>
        </Empty>
      )}
      {isShown && !isRunning && <Notice>It is not running; this is its last frame.</Notice>}
      <div
        className="app-device"
        hidden={!isShown}
        tabIndex={0}
        role="group"
        aria-label="Device"
        onKeyDown={onKey}
        onKeyUp={onKey}
        onBlur={({ currentTarget, relatedTarget }) => currentTarget.contains(relatedTarget) || buttons.releaseAll()}
      >
        <canvas ref={canvas} role="img" aria-label={`Screen of ${name}`} />
        {hasButtons && (
          <div className="app-pad">
            {pad.map(({ name, icon }) => (
              <Button
                key={name}
                icon={icon}
                title={label(name)}
                data-button={name}
                style={{ gridArea: name }}
                aria-pressed={buttons.held.includes(name)}
                onPointerDown={({ currentTarget, pointerId }) => {
                  currentTarget.setPointerCapture(pointerId);
                  buttons.press(name);
                }}
                onLostPointerCapture={() => buttons.release(name)}
                onClick={({ detail }) => {
                  // Screen readers click without a pointer or a key.
                  if (detail > 0) return;
                  buttons.press(name);
                  buttons.release(name);
                }}
              >
                {icon ? undefined : label(name)}
              </Button>
            ))}
          </div>
        )}
      </div>
      {isShown && (
        <div className="row app-keys">
          {hasButtons && (
            <span className="muted">
              With the focus on the device: arrow keys, <kbd>A</kbd> <kbd>B</kbd> <kbd>X</kbd> <kbd>Y</kbd>, and{" "}
              <kbd>H</kbd> for Home
            </span>
          )}
          <Button className="actions" icon={save} onClick={() => perform(command, savePicture)}>Save as PNG</Button>
        </div>
      )}
    </div>
  );
}
