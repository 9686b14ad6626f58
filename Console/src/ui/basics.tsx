import { type ButtonHTMLAttributes, Fragment, type KeyboardEvent, type ReactNode } from "react";
import type { Resource } from "aether";
import { daemonTime } from "@/data/clock";
import { Signal, useSignal } from "@/data/signal";
import { phaseOf, type Tone, toneOf, useRepresentatives } from "@/data/status";
import { duration, errorText, time } from "./format";

/** `icon` is an import of `bootstrap-icons/svg/NAME.svg`. */
export function Icon({ icon }: { icon: string }) {
  return <span className="icon" aria-hidden style={{ maskImage: `url(data:image/svg+xml;base64,${icon})` }} />;
}

interface ButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
  icon?: string;
  look?: "primary" | "danger" | "quiet";
}

/** Without children it shows only its icon, and `title` names it. */
export function Button({ icon, look, children, className = "", ...rest }: ButtonProps) {
  const name = children ? undefined : rest.title;
  return (
    <button type="button" className={`button ${look ?? ""} ${className}`} aria-label={name} {...rest}>
      {icon && <Icon icon={icon} />}
      {children}
    </button>
  );
}

export function Badge({ tone = "idle", children }: { tone?: Tone; children: ReactNode }) {
  return <span className={`badge ${tone}`}>{children}</span>;
}

export function Phase({ resource }: { resource: Resource }) {
  useRepresentatives(resource.kind);
  const phase = phaseOf(resource);
  return phase ? <Badge tone={toneOf(resource)}>{phase}</Badge> : null;
}

/** A link that opens an application in another tab. An address that no browser can open, such as a wildcard, is text. */
export function OutsideLink({ url, children = url }: { url: string; children?: ReactNode }) {
  if (!/^https?:\/\/[^*/]+(\/|$)/.test(url)) return <>{children}</>;
  return <a href={url} target="_blank" rel="noreferrer">{children}</a>;
}

/** A label above its input. */
export function Field({ label, hint, children }: { label: string; hint?: ReactNode; children: ReactNode }) {
  return (
    <div className="field">
      <label>
        <span>{label}</span>
        {children}
      </label>
      {hint && <small>{hint}</small>}
    </div>
  );
}

/** The frame of a page. With `fills`, the content takes the remaining height and scrolls by itself. */
export function PageFrame(
  props: { title: ReactNode; beside?: ReactNode; actions?: ReactNode; fills?: boolean; children: ReactNode },
) {
  return (
    <>
      <header className="page-head">
        <h1>{props.title}</h1>
        {props.beside}
        <div className="row actions">{props.actions}</div>
      </header>
      <div className={props.fills ? "fill" : "sections"}>{props.children}</div>
    </>
  );
}

export function Section({ title, actions, children }: { title: string; actions?: ReactNode; children: ReactNode }) {
  return (
    <section className="section" aria-label={title}>
      <div className="row">
        <h2>{title}</h2>
        <div className="row actions">{actions}</div>
      </div>
      {children}
    </section>
  );
}

/** Names and values; those without a value are left out. */
export function Facts({ items }: { items: [name: string, value: ReactNode][] }) {
  return (
    <dl className="facts">
      {items.filter(([, value]) => value != null && value !== "" && value !== false).map(([name, value]) => (
        <Fragment key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </Fragment>
      ))}
    </dl>
  );
}

/** One large figure; several stand in a `<div className="figures">`. */
export function Figure({ label, value, tone }: { label: string; value: ReactNode; tone?: Tone }) {
  return (
    <div className="figure">
      <span className="muted">{label}</span>
      <strong className={tone}>{value}</strong>
    </div>
  );
}

/** Says what to do where there is nothing to show. */
export function Empty({ title, children }: { title: string; children?: ReactNode }) {
  return (
    <div className="empty">
      <strong>{title}</strong>
      {children}
    </div>
  );
}

export function Notice({ tone = "idle", children }: { tone?: Tone; children: ReactNode }) {
  return <div className={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>{children}</div>;
}

/** Nothing without an error. */
export function Problem({ error }: { error: unknown }) {
  return error ? <Notice tone="bad">{errorText(error)}</Notice> : null;
}

export function Loading() {
  return <div className="empty loading" role="status">Loading…</div>;
}

const now = new Signal(Date.now());
setInterval(() => document.hidden || now.set(Date.now()), 1000);

/** The time since a moment, or until it. */
export function Age({ of, suffix = "" }: { of: string | number | undefined; suffix?: string }) {
  useSignal(now);
  if (!of) return null;
  const elapsed = daemonTime() - new Date(of).getTime();
  const text = elapsed < -5000 ? `in ${duration(-elapsed)}` : duration(Math.max(1000, elapsed)) + suffix;
  return <time title={time(of)}>{text}</time>;
}

/** Tabs within a page; arrow keys change them. */
export function Tabs<Name extends string>(
  props: { label: string; names: readonly Name[]; current: Name; onChange: (name: Name) => void },
) {
  const { names, current, onChange } = props;
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!step) return;
    const next = (names.indexOf(current) + step + names.length) % names.length;
    onChange(names[next]);
    (event.currentTarget.children[next] as HTMLElement).focus();
  };
  return (
    <div className="tabs" role="tablist" aria-label={props.label} onKeyDown={onKeyDown}>
      {names.map((name) => (
        <button
          key={name}
          type="button"
          role="tab"
          aria-selected={name === current}
          tabIndex={name === current ? 0 : -1}
          onClick={() => onChange(name)}
        >
          {name}
        </button>
      ))}
    </div>
  );
}
