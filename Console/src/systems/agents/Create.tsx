import { type ChangeEvent, useState } from "react";
import type { AgentSpec } from "aether";
import { go } from "@/data/route";
import { useResources } from "@/data/store";
import { Field, FormDialog } from "@/ui";
import { create } from "./creating";
import "./agents.css";

const blank = {
  name: "",
  isolation: "",
  image: "",
  memory: "",
  cpu: "",
  provider: "",
  model: "",
  url: "",
  secret: "",
  instructions: "",
  egress: "",
};
type Form = typeof blank;

/** As for the command line, an address or localhost is meant to be private. */
const isLocal = (host: string) => /^(localhost|\d+(\.\d+){3}|\[.*\])([:/]|$)/.test(host) || undefined;
const hostsOf = (form: Form) => form.egress.split(/[\s,]+/).filter(Boolean);
const hasModel = (form: Form) => ["openai", "anthropic"].includes(form.provider);

function specOf(form: Form): AgentSpec {
  const given = (name: keyof Form) => form[name].trim() || undefined;
  const details = {
    name: given("model"),
    url: given("url"),
    secret: given("secret"),
    instructions: given("instructions"),
    private: isLocal(form.url.trim().replace(/^\w+:\/\//, "")),
  };
  return {
    isolation: given("isolation"),
    image: given("image"),
    memory: given("memory"),
    cpu: given("cpu"),
    model: form.provider ? { provider: form.provider, ...hasModel(form) && details } : undefined,
    egress: hostsOf(form).map((host) => ({ host, private: isLocal(host) })),
  } as AgentSpec;
}

function commandOf(form: Form): string[] {
  const { isolation, image, memory, cpu, provider, model, url, secret, instructions } = form;
  const ofModel = hasModel(form)
    ? { model: `${provider}/${model}`, "model-url": url, secret, instructions }
    : { model: provider };
  const options = Object.entries({ isolation, image, memory, cpu, ...ofModel, egress: hostsOf(form).join() });
  return [
    "agent",
    "create",
    form.name || "NAME",
    ...options.flatMap(([name, value]) => value?.trim() ? [`--${name}`, value.trim()] : []),
  ];
}

export default function Create({ onClose }: { onClose: () => void }) {
  const [form, setForm] = useState(blank);
  const secrets = useResources("Secret");
  const bind = (name: keyof Form) => ({
    value: form[name],
    onChange: (event: ChangeEvent<{ value: string }>) => setForm({ ...form, [name]: event.target.value }),
  });
  const submit = () => create(form.name, specOf(form)).then(() => go("agents", form.name, "chat"));
  return (
    <FormDialog title="New agent" submit="Create" command={commandOf(form)} onSubmit={submit} onClose={onClose}>
      <Field label="Name">
        <input required {...bind("name")} />
      </Field>
      <div className="agent-fields">
        <Field label="Isolation">
          <select {...bind("isolation")}>
            <option value="">A machine if possible</option>
            <option value="machine">Machine</option>
            <option value="cell">Cell</option>
          </select>
        </Field>
        <Field label="Image">
          <input placeholder="Such as python:3.12" {...bind("image")} />
        </Field>
        <Field label="Memory">
          <input placeholder="512Mi" {...bind("memory")} />
        </Field>
        <Field label="CPU">
          <input placeholder="500m" {...bind("cpu")} />
        </Field>
      </div>
      <Field label="Provider of the model">
        <select {...bind("provider")}>
          <option value="">The daemon's default</option>
          <option value="anthropic">Anthropic</option>
          <option value="openai">OpenAI, or a compatible server</option>
          <option value="scripted">Scripted, without a model</option>
        </select>
      </Field>
      {hasModel(form) && (
        <>
          <div className="agent-fields">
            <Field label="Model">
              <input required {...bind("model")} />
            </Field>
            <Field label="Secret with the API key">
              <select {...bind("secret")}>
                <option value="">None</option>
                {secrets.map(({ metadata }) => <option key={metadata.name}>{metadata.name}</option>)}
              </select>
            </Field>
          </div>
          <Field label="Base URL">
            <input type="url" placeholder="The provider's own" {...bind("url")} />
          </Field>
          <Field label="Instructions">
            <textarea rows={3} {...bind("instructions")} />
          </Field>
        </>
      )}
      <Field label="Hosts that it may reach" hint="Besides that of its model. Everything else is refused.">
        <input placeholder="github.com, *.debian.org" {...bind("egress")} />
      </Field>
    </FormDialog>
  );
}
