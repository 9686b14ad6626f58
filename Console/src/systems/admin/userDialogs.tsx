import { useRef, useState } from "react";
import { path } from "aether";
import { client } from "@/data/client";
import { go } from "@/data/route";
import { Button, Copy, Dialog, Field, FormDialog, time } from "@/ui";
import { Lifetime, lifetimes, useForm, wordsOf } from "./forms";

export const ruleFields = ["actions", "kinds", "names", "owners"] as const;
export type Rule = Partial<Record<typeof ruleFields[number], string[]>>;

export const ruleWords = (rule: Rule) =>
  Object.entries(rule).flatMap(([field, words]) => [`--${field}`, words.join(",")]);

export interface User {
  name: string;
  roles: string[];
  team?: string;
  access?: Rule[];
  createdAt: string;
  tokens: { id: string; createdAt: string; expiresAt: string }[];
}

interface Props {
  user: User;
  onClose: () => void;
}

const rolesHint = "admin, viewer, or roles of the policy. Without one: full access to the user’s own resources.";
const teamHint = "Its members work on the same resources, and share its quotas.";

export function AddUser({ onClose }: Pick<Props, "onClose">) {
  const [form, bind] = useForm({ name: "", roles: "", team: "" });
  const [name, roles, team] = [form.name.trim(), wordsOf(form.roles), form.team.trim() || undefined];
  return (
    <FormDialog
      title="Add a user"
      submit="Add"
      command={["user", "add", name, ...roles.flatMap((role) => ["--role", role]), ...team ? ["--team", team] : []]}
      onSubmit={() =>
        client.request("POST", "/v1/users", { json: { name, roles, team } }).then(() => go("users", name))}
      onClose={onClose}
    >
      <Field label="Name">
        <input required {...bind("name")} />
      </Field>
      <Field label="Roles" hint={rolesHint}>
        <input {...bind("roles")} />
      </Field>
      <Field label="Team" hint={teamHint}>
        <input {...bind("team")} />
      </Field>
    </FormDialog>
  );
}

export function ChangeRoles({ user, onClose }: Props) {
  const [form, bind] = useForm({ roles: user.roles.join(", ") });
  const roles = wordsOf(form.roles).filter((role) => role !== "none");
  return (
    <FormDialog
      title={`Roles of ${user.name}`}
      submit="Save"
      command={["user", "role", user.name, ...roles.length > 0 ? roles : ["none"]]}
      onSubmit={() => client.request("PUT", path`/v1/users/${user.name}`, { json: { roles } })}
      onClose={onClose}
    >
      <Field label="Roles" hint={rolesHint}>
        <input {...bind("roles")} />
      </Field>
    </FormDialog>
  );
}

export function ChangeTeam({ user, onClose }: Props) {
  const [form, bind] = useForm({ team: user.team ?? "" });
  const team = form.team.trim() || "none";
  return (
    <FormDialog
      title={`Team of ${user.name}`}
      submit="Save"
      command={["user", "team", user.name, team]}
      onSubmit={() =>
        client.request("PUT", path`/v1/users/${user.name}/team`, { json: team === "none" ? {} : { team } })}
      onClose={onClose}
    >
      <Field label="Team" hint={teamHint}>
        <input {...bind("team")} />
      </Field>
    </FormDialog>
  );
}

export function AddRule({ user, onClose }: Props) {
  const [form, bind] = useForm({ actions: "", kinds: "", names: "", owners: "" });
  const rule: Rule = Object.fromEntries(
    ruleFields.map((field) => [field, wordsOf(form[field])] as const).filter(([, words]) => words.length > 0),
  );
  return (
    <FormDialog
      title={`Allow ${user.name}`}
      submit="Add"
      disabled={Object.keys(rule).length === 0}
      command={["user", "allow", user.name, ...ruleWords(rule)]}
      onSubmit={() => client.request("POST", path`/v1/users/${user.name}/access`, { json: rule })}
      onClose={onClose}
    >
      <Field label="Actions" hint="get, apply, delete, logs, exec, control, send">
        <input placeholder="all" {...bind("actions")} />
      </Field>
      <Field label="Kinds" hint="Such as cells, processes">
        <input placeholder="all" {...bind("kinds")} />
      </Field>
      <Field label="Names" hint="* stands for any text">
        <input placeholder="all" {...bind("names")} />
      </Field>
      <Field
        label="Owners"
        hint="With owners, the rule adds access to their resources. Without, it limits the user to what such rules allow."
      >
        <input placeholder="own" {...bind("owners")} />
      </Field>
    </FormDialog>
  );
}

export function NewToken({ user, onClose }: Props) {
  const [form, bind] = useForm({ lifetime: "30d" });
  const made = useRef<{ token: string; expiresAt: string }>();
  const [shown, show] = useState<typeof made.current>();
  if (shown) {
    return (
      <Dialog title={`Token of ${user.name}`} onClose={onClose}>
        <p>It is shown only now, and valid until {time(shown.expiresAt)}.</p>
        <Field label="Token">
          <input readOnly value={shown.token} onFocus={(event) => event.target.select()} />
        </Field>
        <div className="row actions">
          <Copy text={shown.token} title="Copy the token" />
          <Button look="primary" onClick={onClose}>Done</Button>
        </div>
      </Dialog>
    );
  }
  const create = async () => {
    const json = { lifetimeSeconds: lifetimes[form.lifetime] };
    made.current = await client.request("POST", path`/v1/users/${user.name}/tokens`, { json });
  };
  return (
    <FormDialog
      title={`New token for ${user.name}`}
      submit="Create"
      command={["user", "token", user.name, "--for", form.lifetime]}
      onSubmit={create}
      onClose={() => made.current ? show(made.current) : onClose()}
    >
      <Lifetime {...bind("lifetime")} />
    </FormDialog>
  );
}
