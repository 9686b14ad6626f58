/** A piece of a line in one style. */
export interface Span {
  text: string;
  /** 0 to 7, as in the escape sequences. */
  colour?: number;
  isBold?: boolean;
}

// Control sequences, operating system commands, other escapes, and control characters but the tab.
const controls =
  // deno-lint-ignore no-control-regex
  /\x1b\[([0-?]*)[ -/]*([@-~])|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\)?|\x1b[ -/]*[0-~]|[\x00-\x08\x0a-\x1f\x7f]/g;

/** A progress bar returns to the start of its line for each step; here the steps stand side by side. */
const spaced = (line: string) => line.replace(/\r(?=[^\r])/g, " ");

export const withoutControls = (line: string) => spaced(line).replace(controls, "");

/** The closest of the eight colours, which are readable in both themes. */
function closest(channels: number[]): number {
  const peak = Math.max(...channels);
  return channels.reduce((colour, value, index) => value > peak * 0.6 ? colour | 1 << index : colour, 0);
}

function fromPalette(index: number): number {
  if (index < 16) return index % 8;
  return index > 231 ? 7 : closest([36, 6, 1].map((step) => Math.floor((index - 16) / step) % 6));
}

function restyled(span: Span, parameters: string): Span {
  let { colour, isBold } = span;
  const codes = parameters.split(/[;:]/).map(Number);
  for (let code = codes.shift(); code !== undefined; code = codes.shift()) {
    if (code === 0 || code === 39) colour = undefined;
    if (code === 0 || code === 1 || code === 22) isBold = code === 1;
    if (code >= 30 && code <= 37 || code >= 90 && code <= 97) colour = code % 10;
    if (code === 38 || code === 48) {
      const extended = codes.shift() === 5 ? fromPalette(codes.shift() ?? 0) : closest(codes.splice(0, 3));
      if (code === 38) colour = extended;
    }
  }
  return { text: "", colour, isBold };
}

/** The texts of the spans add up to `withoutControls(line)`. */
export function spansOf(raw: string): Span[] {
  const line = spaced(raw);
  let span: Span = { text: "" };
  const spans = [span];
  let offset = 0;
  for (const match of line.matchAll(controls)) {
    span.text += line.slice(offset, match.index);
    offset = (match.index ?? 0) + match[0].length;
    if (match[2] === "m") spans.push(span = restyled(span, match[1] ?? ""));
  }
  span.text += line.slice(offset);
  return spans.filter(({ text }) => text);
}
