// Debian's package has no types. This is what the console uses of xterm.js 3.8.
declare module "xterm" {
  export class Terminal {
    constructor(options: Record<string, unknown>);
    readonly cols: number;
    readonly rows: number;
    readonly textarea: HTMLTextAreaElement;
    readonly _core: { writeBuffer: string[] };
    open(parent: HTMLElement): void;
    write(text: string): void;
    focus(): void;
    reset(): void;
    dispose(): void;
    hasSelection(): boolean;
    setOption(name: string, value: unknown): void;
    attachCustomKeyEventHandler(isForTerminal: (event: KeyboardEvent) => boolean): void;
    on(event: "data", listener: (text: string) => void): void;
    on(event: "resize", listener: (size: { cols: number; rows: number }) => void): void;
  }
}

declare module "xterm/lib/addons/fit/fit" {
  export function fit(terminal: import("xterm").Terminal): void;
}
