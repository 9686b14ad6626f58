import { ReactNode, useEffect, useRef, useState } from "react";
import type { Exec, ExecOptions, Exit } from "aether";
import { prefer, preference } from "@/data/preferences";
import type { Tone } from "@/data/status";
import { Badge, Button, errorText } from "@/ui";
import { Screen } from "./terminal/screen";
import "./Terminal.css";

export interface TerminalProps {
  /** The name for screen readers. */
  label: string;
  /**
   * Connects: `client.exec("cells", name, command, options)`, or for any other WebSocket of that protocol
   * `new Exec(await client.socket(path, { protocols: [execProtocol] }), options)`. Another `key` starts anew.
   */
  open: (options: ExecOptions) => Promise<Exec>;
  /** At the start of the toolbar. */
  children?: ReactNode;
}

interface State {
  tone: Tone;
  text: string;
}

const screenReaderSetting = "terminal.screenReader";

function ending({ code, signal, message }: Exit): State {
  const how = signal === undefined ? `Exited with code ${code ?? 0}` : `Ended by signal ${signal}`;
  return { tone: code || signal ? "warn" : "idle", text: message ? `${how}: ${message}` : how };
}

/** Fills a `.fill`. */
export function Terminal({ label, open, children }: TerminalProps) {
  const host = useRef<HTMLDivElement>(null);
  const toolbar = useRef<HTMLDivElement>(null);
  const exec = useRef<Exec>();
  const [screen, setScreen] = useState<Screen>();
  const [state, setState] = useState<State>({ tone: "busy", text: "Connecting" });
  const [round, setRound] = useState(0);
  const [isSpoken, setSpoken] = useState(() => preference(screenReaderSetting) === "true");
  const leave = () => toolbar.current?.querySelector<HTMLElement>(".actions button")?.focus();

  useEffect(() => {
    const element = host.current;
    if (!element) return;
    let created: Screen | undefined;
    let isWanted = true;
    // Cells are measured once, so the font has to be there.
    document.fonts.load(`1em ${getComputedStyle(element).fontFamily}`).catch(() => undefined).then(() => {
      if (!isWanted) return;
      created = new Screen(element, label, leave);
      created.onInput((text) => exec.current?.write(text));
      created.terminal.on("resize", ({ cols, rows }) => exec.current?.resize(cols, rows));
      setScreen(created);
    });
    return () => {
      isWanted = false;
      created?.dispose();
    };
  }, []);

  useEffect(() => {
    prefer(screenReaderSetting, String(isSpoken));
    screen?.terminal.setOption("screenReaderMode", isSpoken);
    // xterm.js makes its rows list items, but leaves out the list.
    host.current?.querySelector(".xterm-accessibility-tree")?.setAttribute("role", "list");
  }, [screen, isSpoken]);

  useEffect(() => {
    if (!screen) return;
    const { terminal } = screen;
    const stop = new AbortController();
    const tell = (next: State) => stop.signal.aborted || setState(next);
    const decoder = new TextDecoder();
    const show = (bytes: Uint8Array) => screen.write(decoder.decode(bytes, { stream: true }));
    const run = async () => {
      tell({ tone: "busy", text: "Connecting" });
      const size = { columns: terminal.cols, rows: terminal.rows };
      const started = await open({
        ...size,
        tty: true,
        stdin: true,
        onStdout: show,
        onStderr: show,
        signal: stop.signal,
      });
      if (stop.signal.aborted) return started.close();
      exec.current = started;
      stop.signal.addEventListener("abort", () => started.close());
      started.resize(terminal.cols, terminal.rows);
      tell({ tone: "good", text: "Connected" });
      terminal.focus();
      tell(ending(await started.exit));
    };
    // What the last command printed stays; its modes, such as an editor's screen, do not.
    if (round > 0) screen.write("\x1b[?1047l\x1b[?1000l\x1b[?1004l\x1b[?2004l\x1b[!p\r\n");
    run().catch((error) => tell({ tone: "bad", text: errorText(error) })).then(() => {
      if (!stop.signal.aborted && document.activeElement === terminal.textarea) leave();
    });
    return () => stop.abort();
  }, [screen, round]);

  return (
    <div className="fill">
      <div className="toolbar" ref={toolbar}>
        {children}
        <span role="status" className="terminal-state">
          <Badge tone={state.tone}>{state.text}</Badge>
        </span>
        <div className="row actions">
          <span className="muted">
            <kbd>Shift+Esc</kbd> leaves
          </span>
          <Button onClick={() => setRound(round + 1)}>Reconnect</Button>
          <Button aria-pressed={isSpoken} onClick={() => setSpoken(!isSpoken)}>Screen reader</Button>
        </div>
      </div>
      <div className="terminal-frame">
        <div className="terminal-host" ref={host} />
      </div>
    </div>
  );
}

export default Terminal;
