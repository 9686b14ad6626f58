import { type ChangeEvent, useEffect, useRef, useState } from "react";
import { stringify } from "yaml";
import type { Manifest, Schemas } from "aether";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import { go } from "@/data/route";
import { can } from "@/data/session";
import { resourcesOf, useResources } from "@/data/store";
import { Copy, errorText, Field, FormDialog } from "@/ui";
import {
  blankForm,
  defaultsOf,
  FieldError,
  type Form,
  inputOf,
  manifestsOf,
  podLabel,
  toFieldError,
} from "./container";
import { errorAttributes, InputError, portRange, Ports, Variables, Volumes } from "./containerRows";
import "./container.css";

/** The keys of the form whose values are strings. */
type TextField = { [Key in keyof Form]: Form[Key] extends string ? Key : never }[keyof Form];

/** Creates all of the resources or none. It never replaces a resource that this form did not create. */
async function create(form: Form, manifests: Manifest[]): Promise<void> {
  const { results } = await client.apply(manifests, { dryRun: true });
  for (const [index, manifest] of manifests.entries()) {
    const { kind, metadata: { name } } = manifest;
    const labels = resourcesOf(kind).find(({ metadata }) => metadata.name === name)?.metadata.labels;
    const isNew = results[index].planned === "created";
    const isLeftFromEarlierPod = kind !== "Pod" && labels?.[podLabel] === form.name.trim();
    if (isNew || isLeftFromEarlierPod) continue;
    const message = `There is a ${kind.toLowerCase()} ${name} already; choose another name`;
    throw new FieldError(inputOf(form, manifest, "metadata.name") ?? "name", message);
  }
  await client.apply(manifests);
}

/** Returns the manifests as YAML, with the values of secrets left empty. */
function yamlOf(manifests: Manifest[]): string {
  const shown = manifests.map((manifest) => {
    if (manifest.kind !== "Secret") return manifest;
    const keys = Object.keys((manifest.spec as { data: object }).data);
    return { ...manifest, spec: { data: Object.fromEntries(keys.map((key) => [key, ""])) } };
  });
  return shown.map((manifest) => stringify(manifest)).join("---\n");
}

/** Declares a pod with one container, and the secret, volumes and route that it needs. */
export function RunContainer({ image = "", onClose }: { image?: string; onClose: () => void }) {
  const [form, setForm] = useState<Form>({ ...blankForm, image });
  const [problem, setProblem] = useState<FieldError>();
  const formElement = useRef<HTMLDivElement>(null);
  const { data: images } = useFetch<{ items: Schemas["Image"][] }>("/v1/images");
  const volumes = useResources("Volume").map(({ metadata }) => metadata.name);
  const networks = useResources("Network");

  // Choosing an image fills in its defaults, except in the fields that the user has edited.
  const editedFields = useRef(new Set<string>());
  const imageName = form.image.trim();
  const localImage = images?.items.find(({ name, names }) =>
    [name, ...names].some((each) => each === imageName || each === `${imageName}:latest`)
  );
  useEffect(() => {
    const defaults = Object.entries(defaultsOf(imageName, localImage)).filter(([key]) =>
      !editedFields.current.has(key)
    );
    setForm((last) => ({ ...last, ...Object.fromEntries(defaults) }));
  }, [imageName, localImage]);
  useEffect(() => formElement.current?.querySelector<HTMLElement>("[aria-invalid=true]")?.focus(), [problem]);

  /** Updates fields of the form, marks them as edited by the user, and clears an error that is about them. */
  function change(fields: Partial<Form>) {
    for (const key of Object.keys(fields)) editedFields.current.add(key);
    if (problem && problem.input.split(".")[0] in fields) setProblem(undefined);
    setForm((last) => ({ ...last, ...fields }));
  }
  /** Returns the props that connect an input to a field of the form. */
  const bind = (name: TextField) => ({
    value: form[name],
    onChange: ({ target }: ChangeEvent<{ value: string }>) => change({ [name]: target.value }),
    ...errorAttributes(name, problem),
  });
  /** Returns the field's error if it has one, and otherwise the given text. */
  const hint = (name: TextField, text?: string) =>
    problem?.input === name ? <InputError of={name} problem={problem} /> : text;

  async function submit() {
    setProblem(undefined);
    let manifests: Manifest[] = [];
    try {
      manifests = manifestsOf(form, volumes);
      await create(form, manifests);
    } catch (error) {
      const failure = toFieldError(error, form, manifests);
      if (!(failure instanceof FieldError)) throw failure;
      setProblem(failure);
      throw new Error("Nothing was created. Correct the marked field, and try again.");
    }
    go("pods", form.name.trim());
  }
  /** Returns the YAML of the form, or a YAML comment with the error if the form is not valid. */
  function yamlPreview() {
    try {
      return yamlOf(manifestsOf(form, volumes));
    } catch (error) {
      return `# ${errorText(error)}`;
    }
  }

  const listProps = { form, problem, onChange: change };
  const fileName = `${form.name.trim() || "container"}.yaml`;
  const yaml = yamlPreview();
  return (
    <FormDialog
      title="Run a container"
      submit="Run"
      wide
      command={["apply", "-f", fileName]}
      onSubmit={submit}
      onClose={onClose}
    >
      <div className="stack" ref={formElement}>
        <div className="run-fields wide">
          <Field
            label="Image"
            hint={hint("image", localImage ? "On the node." : "If the node lacks it, it is pulled.")}
          >
            <input required list="run-images" placeholder="nginx:alpine" spellCheck={false} {...bind("image")} />
          </Field>
          <Field label="Name" hint={hint("name")}>
            <input required {...bind("name")} />
          </Field>
        </div>
        <Field label="Command" hint={hint("command", "It follows the image's entry point. Default: the image's own.")}>
          <input className="mono" spellCheck={false} {...bind("command")} />
        </Field>
        <Ports {...listProps} />
        <Variables {...listProps} />
        <Volumes {...listProps} />
        <h3>Limits and network</h3>
        <div className="run-fields">
          <Field label="CPU limit" hint={hint("cpu", "In cores, such as 0.5")}>
            <input placeholder="None" {...bind("cpu")} />
          </Field>
          <Field label="Memory limit" hint={hint("memory", "Such as 512Mi")}>
            <input placeholder="None" {...bind("memory")} />
          </Field>
          <Field label="Restart">
            <select {...bind("restart")}>
              <option value="always">Always</option>
              <option value="onFailure">After a failure</option>
              <option value="never">Never</option>
            </select>
          </Field>
          <Field label="Outbound access" hint={hint("egress")}>
            <select {...bind("egress")}>
              <option value="none">Blocked</option>
              <option value="all">Public addresses</option>
            </select>
          </Field>
          <Field label="Private network" hint={hint("network")}>
            <input list="run-networks" placeholder="None" {...bind("network")} />
          </Field>
        </div>
        {can("apply", "Route") && (
          <div className="run-fields wide">
            <Field label="Host name" hint={hint("host", "Optional. A route sends its HTTP requests to the container.")}>
              <input placeholder="shop.example.com" spellCheck={false} {...bind("host")} />
            </Field>
            {form.host.trim() && (
              <div className="run-fields">
                <Field label="HTTP port in the container" hint={hint("routePort")}>
                  <input
                    required={!form.ports[0]?.port}
                    placeholder={form.ports[0]?.port}
                    {...portRange}
                    {...bind("routePort")}
                  />
                </Field>
                <Field label="HTTPS certificate" hint={hint("issuer")}>
                  <select {...bind("issuer")}>
                    <option value="">None</option>
                    <option value="acme">ACME (Let's Encrypt)</option>
                    <option value="node">The node's CA</option>
                  </select>
                </Field>
              </div>
            )}
          </div>
        )}
        <details className="run-yaml">
          <summary className="muted">{fileName}, without secret values</summary>
          <Copy text={yaml} title="Copy the YAML" />
          <pre>{yaml}</pre>
        </details>
        <datalist id="run-images">
          {images?.items.flatMap(({ names }) => names).map((name) => <option key={name} value={name} />)}
        </datalist>
        <datalist id="run-networks">
          {networks.map(({ metadata: { name } }) => <option key={name} value={name} />)}
        </datalist>
      </div>
    </FormDialog>
  );
}

export default RunContainer;
