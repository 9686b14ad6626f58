import { Component, type ReactNode, Suspense, useEffect, useRef, useState } from "react";
import close from "bootstrap-icons/svg/x-lg.svg";
import { actFor, actingFor } from "@/data/client";
import { useRoute } from "@/data/route";
import { can, kindOf, loadSession } from "@/data/session";
import { useSignal } from "@/data/signal";
import { connection, follow } from "@/data/store";
import { Button, dismiss, Empty, errorText, letterOf, Loading, Notice, PageFrame, toasts } from "@/ui";
import { Foot } from "./Foot";
import { KindList } from "./KindList";
import { LeavingQuestion } from "./LeavingQuestion";
import { Navigation } from "./Navigation";
import { Palette } from "./Palette";
import { pages, viewOf } from "./places";
import { ResourcePage } from "./ResourcePage";

export function Shell() {
  const [loaded, setLoaded] = useState<{ error?: unknown }>();
  useEffect(() => {
    loadSession().then(() => {
      setLoaded({});
      follow();
    }, (error) => setLoaded({ error }));
  }, []);
  if (!loaded) return <Loading />;
  return loaded.error ? <Failure error={loaded.error} /> : <Frame />;
}

function Frame() {
  const route = useRoute();
  const state = useSignal(connection);
  const main = useRef<HTMLElement>(null);
  const [isSearching, setSearching] = useState(false);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.defaultPrevented || document.querySelector("dialog[open]")) return;
      const isTyping = (event.target as HTMLElement).matches("input, textarea, select, [contenteditable]");
      if ((event.ctrlKey || event.metaKey) && letterOf(event) === "k") setSearching(true);
      else if (event.key === "/" && !isTyping) main.current?.querySelector<HTMLElement>("[type=search]")?.focus();
      else return;
      event.preventDefault();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  const place = route.slice(0, 2).join("/");
  useEffect(() => {
    const kind = kindOf(route[0] ?? "");
    const title = kind ? route[1] ?? viewOf(kind).title : pages().find((page) => page.path === (route[0] ?? ""))?.title;
    document.title = title ? `${title} · Aether` : "Aether";
    if (!main.current?.contains(document.activeElement)) main.current?.focus();
  }, [place]);
  return (
    <div className="shell">
      <Navigation current={route[0] ?? ""} onSearch={() => setSearching(true)} onSkip={() => main.current?.focus()} />
      <main ref={main} tabIndex={-1}>
        {state === "lost" && (
          <Notice tone="warn">The daemon does not answer. Showing the last known state; trying again…</Notice>
        )}
        {state === "signedOut" && (
          <Notice tone="bad">
            The session has ended. <Button onClick={() => location.reload()}>Sign in again</Button>
          </Notice>
        )}
        <Guard place={route.join("/")}>
          <Content route={route} />
        </Guard>
      </main>
      <Foot />
      <Toasts />
      <LeavingQuestion />
      {isSearching && <Palette onClose={() => setSearching(false)} />}
    </div>
  );
}

function Content({ route: [first = "", ...rest] }: { route: string[] }) {
  const page = pages().find((each) => each.path === first);
  if (page) return <page.component rest={rest} />;
  const kind = kindOf(first);
  if (kind && !can("get", kind.kind)) {
    const { title } = viewOf(kind);
    return (
      <PageFrame title={title}>
        <Empty title={`You may not read ${title.toLowerCase()}`}>An administrator can give you permission.</Empty>
      </PageFrame>
    );
  }
  if (kind && rest.length === 0) return <KindList key={first} kind={kind} />;
  if (kind) return <ResourcePage key={`${first}/${rest[0]}`} kind={kind} name={rest[0]} rest={rest.slice(1)} />;
  return (
    <PageFrame title="Not found">
      <Empty title="There is no such page, or it is for administrators">
        <a href="#/">Go to the overview</a>
      </Empty>
    </PageFrame>
  );
}

function Toasts() {
  return (
    <div className="toasts" role="region" aria-label="Messages" aria-live="polite">
      {useSignal(toasts).map(({ id, tone, text }) => (
        <Notice key={id} tone={tone}>
          {text}
          <Button className="actions" look="quiet" icon={close} title="Dismiss" onClick={() => dismiss(id)} />
        </Notice>
      ))}
    </div>
  );
}

function Failure({ error }: { error: unknown }) {
  // The names of the page's files change with the daemon's version.
  const isOutdated = /dynamically imported|importing a module/i.test(String(error));
  return (
    <Empty title="This page cannot be shown">
      <p role="alert">{isOutdated ? "The daemon was updated, or does not answer." : errorText(error)}</p>
      <Button onClick={() => location.reload()}>Reload</Button>
      {actingFor && <Button onClick={() => actFor(undefined)}>Stop acting for {actingFor}</Button>}
    </Empty>
  );
}

/** Waits for a page to load, and keeps its failure from taking the navigation along. */
class Guard extends Component<{ place: string; children: ReactNode }, { error?: unknown }> {
  override state: { error?: unknown } = {};

  static getDerivedStateFromError(error: unknown) {
    return { error };
  }

  override componentDidUpdate(previous: { place: string }) {
    if (this.state.error && previous.place !== this.props.place) this.setState({ error: undefined });
  }

  override render() {
    if (this.state.error) return <Failure error={this.state.error} />;
    return <Suspense fallback={<Loading />}>{this.props.children}</Suspense>;
  }
}
