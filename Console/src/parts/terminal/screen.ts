import { Terminal } from "xterm";
import { fit } from "xterm/lib/addons/fit/fit";
import "xterm/lib/xterm.css";
import { letterOf } from "@/ui";

/** Output that waits to be drawn. A command that writes faster loses the oldest, which would scroll out anyway. */
const waitingCharactersMax = 512 << 10;
const batchCharacters = 64 << 10;

/** The canvas needs plain colours, where the style sheet has variables. */
function themeOf(host: HTMLElement): Record<string, string> {
  const probe = host.appendChild(document.createElement("span"));
  const resolved = (value: string) => {
    probe.style.color = value;
    return getComputedStyle(probe).color;
  };
  const [background, foreground] = [resolved("var(--page)"), resolved("var(--text)")];
  const theme: Record<string, string> = { background, foreground, cursor: foreground, cursorAccent: background };
  theme.selection = resolved("var(--accent)").replace("rgb(", "rgba(").replace(")", ", 0.3)");
  const colours = {
    Black: "var(--muted)",
    Red: "var(--bad)",
    Green: "var(--good)",
    Yellow: "var(--warn)",
    Blue: "var(--accent)",
    Magenta: "color-mix(in oklch, var(--accent), var(--bad))",
    Cyan: "var(--busy)",
    White: "var(--text)",
  };
  for (const [name, value] of Object.entries(colours)) {
    theme[name.toLowerCase()] = theme[`bright${name}`] = resolved(value);
  }
  // Programs write in black on coloured backgrounds.
  theme.black = resolved("light-dark(var(--text), var(--hover))");
  probe.remove();
  return theme;
}

/** xterm.js in an element, whose size and colours it follows. */
export class Screen {
  readonly terminal: Terminal;
  private waiting = "";
  private timer?: number;
  private readonly closing = new AbortController();

  constructor(host: HTMLElement, label: string, onLeave: () => void) {
    const { fontFamily, fontSize } = getComputedStyle(host);
    // Its DOM renderer needs style elements, which the content security policy forbids.
    const options = { rendererType: "canvas", fontFamily, fontSize: parseFloat(fontSize), lineHeight: 1.15 };
    const terminal = this.terminal = new Terminal({ ...options, scrollback: 5000, theme: themeOf(host) });
    terminal.open(host);
    terminal.textarea.setAttribute("aria-label", label);
    terminal.attachCustomKeyEventHandler((event) => {
      if (event.key === "Escape" && event.shiftKey) {
        event.preventDefault();
        onLeave();
        return false;
      }
      return !(event.ctrlKey && letterOf(event) === "c" && terminal.hasSelection());
    });
    fit(terminal);

    const paint = () => terminal.setOption("theme", themeOf(host));
    const { signal } = this.closing;
    const size = new ResizeObserver(() => host.clientHeight > 0 && fit(terminal));
    const choice = new MutationObserver(paint);
    size.observe(host);
    choice.observe(document.documentElement, { attributeFilter: ["data-theme"] });
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", paint, { signal });
    signal.addEventListener("abort", () => [size, choice].forEach((observer) => observer.disconnect()));
  }

  /** What the user types or pastes. */
  onInput(send: (text: string) => void) {
    const { textarea } = this.terminal;
    this.terminal.on("data", send);
    // xterm.js misses text that comes without a key: from an emoji picker, dictation or a keyboard on the screen.
    let hasKey = false;
    const noteKey = () => {
      hasKey = true;
      setTimeout(() => hasKey = false);
    };
    textarea.addEventListener("keypress", noteKey);
    textarea.addEventListener("keydown", (event) => event.keyCode === 229 && noteKey());
    textarea.addEventListener("beforeinput", (event) => {
      if (event.inputType === "insertText" && event.data && !hasKey) {
        event.preventDefault();
        send(event.data);
      }
      hasKey = false;
    });
  }

  write(text: string) {
    if (this.closing.signal.aborted) return;
    this.waiting += text;
    if (this.waiting.length > 2 * waitingCharactersMax) this.waiting = this.waiting.slice(-waitingCharactersMax);
    if (this.timer === undefined) this.flush();
  }

  private flush() {
    if (this.terminal._core.writeBuffer.length === 0) {
      this.terminal.write(this.waiting.slice(0, batchCharacters));
      this.waiting = this.waiting.slice(batchCharacters);
    }
    this.timer = this.waiting ? setTimeout(() => this.flush(), 4) : undefined;
  }

  dispose() {
    this.closing.abort();
    clearTimeout(this.timer);
    this.terminal._core.writeBuffer.length = 0;
    this.terminal.dispose();
  }
}
