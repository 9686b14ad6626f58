// What a draft is deployed as.
import { ApiError, type Manifest, path } from "aether";
import type { Engine, Source } from "aether/engine";
import { client } from "@/data/client";

type Declared = Manifest<Record<string, unknown>>;

/** For a single automaton; what is empty stays as the file or the running resource has it. */
export interface Settings {
  name: string;
  tick: string;
  onChange: string;
}

export interface Deployment {
  manifests: Declared[];
  /** The same for the daemon. */
  text: string;
  /** Whether `aether apply -f` makes the same of the draft's file. */
  isAsFile: boolean;
}

// Seeds have 64 bits, so they pass through JavaScript as their digits.
const parse = (text: string): unknown =>
  JSON.parse(text.replace(/"seed": ?(-?\d{16,})(?=\s*[,}])/g, '"seed":{"$digits":"$1"}'));
const write = (value: unknown) => JSON.stringify(value).replace(/\{"\$digits":"(-?\d+)"\}/g, "$1");

async function running(name: string): Promise<Declared | undefined> {
  try {
    return parse(await (await client.fetch("GET", path`/v1/automata/${name}`)).text()) as Declared;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

/** A system's file says everything about its resources. A single automaton keeps the settings that it runs with. */
export async function deploymentOf(
  engine: Engine,
  source: Source,
  settings: Settings | undefined,
): Promise<Deployment> {
  const manifests = parse(engine.call<string>("manifests", source)) as Declared[];
  let isAsFile = true;
  if (settings) {
    const { metadata, spec } = manifests[0];
    const name = settings.name || metadata.name;
    const old = await running(name);
    const { labels, annotations, approval, placement } = old?.metadata ?? {};
    const chosen = {
      ...settings.tick ? { tick: settings.tick } : {},
      ...settings.onChange ? { onChange: settings.onChange } : {},
    };
    // The form in which the old source was given stays, so that the differences are those of its lines.
    const { text } = spec?.source as { text?: string };
    const form = typeof old?.spec?.source === "string" && text ? { source: text } : spec;
    manifests[0] = {
      kind: "Automaton",
      metadata: { name, labels, annotations, approval, placement },
      spec: { ...old?.spec, ...form, ...chosen },
    };
    isAsFile = !old && name === metadata.name && Object.keys(chosen).length === 0;
  }
  return { manifests, text: manifests.map(write).join("\n---\n") + "\n", isAsFile };
}
