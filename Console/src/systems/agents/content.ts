// What a file of a workspace is to the editor.

export type Content =
  /** `text` has neither byte order mark nor CRLF; `encode` puts back what the file had. */
  | { kind: "text"; text: string; encode: (text: string) => string }
  | { kind: "image"; blob: Blob }
  | { kind: "other"; reason: string };

export const bytesMax = 4 << 20;

/** Not SVG: its address would have the console's origin, and a new tab would run its scripts. */
const images = Object.entries({ png: "\x89PNG", jpeg: "\xff\xd8\xff", gif: "GIF8" });

/** Stops reading after the limit. */
export async function readUpTo(response: Response): Promise<Uint8Array> {
  const reader = response.body?.getReader();
  const pieces: Uint8Array[] = [];
  for (let size = 0; size <= bytesMax;) {
    const piece = (await reader?.read())?.value;
    if (!piece) break;
    pieces.push(piece);
    size += piece.length;
  }
  await reader?.cancel();
  return new Uint8Array(await new Blob(pieces).arrayBuffer());
}

export function contentOf(bytes: Uint8Array): Content {
  const other = (reason: string): Content => ({ kind: "other", reason });
  if (bytes.length > bytesMax) return other("It is larger than 4 MiB");
  const start = String.fromCharCode(...bytes.subarray(0, 4));
  const [format] = images.find(([, mark]) => start.startsWith(mark)) ?? [];
  if (format) return { kind: "image", blob: new Blob([bytes], { type: `image/${format}` }) };
  if (/^(\xff\xfe|\xfe\xff)/.test(start)) return other("It is UTF-16, and only UTF-8 can be edited here");
  if (bytes.includes(0)) return other("It is not text");
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    const mark = start.startsWith("\xef\xbb\xbf") ? "\ufeff" : "";
    const ending = /\r\n?|\n/.exec(text)?.[0] ?? "\n";
    return {
      kind: "text",
      text: text.replace(/\r\n?/g, "\n"),
      encode: (edited) => mark + edited.replaceAll("\n", ending),
    };
  } catch {
    return other("It is not valid UTF-8");
  }
}
