// The section of a user's page in which administrators invite the user, and reset or disable the password.
import { useEffect, useRef, useState } from "react";
import { ApiError, path } from "aether";
import { client } from "@/data/client";
import { daemonTime } from "@/data/clock";
import { useFetch } from "@/data/fetch";
import { session } from "@/data/session";
import { Button, Dialog, Facts, Field, FormDialog, Problem, Section, time } from "@/ui";
import { useDialog } from "../admin/forms";
import { Copyable } from "./fields";
import type { PasswordAccount } from "./passwords";

interface Link {
  url: string;
  email: string;
  expiresAt: string;
}

function describeLink(expiresAt: string): string {
  return `${new Date(expiresAt).getTime() > daemonTime() ? "Valid until" : "Expired"} ${time(expiresAt)}`;
}

/** `version` changes whenever the user has been loaded again. Without passwords in the settings, it shows nothing. */
export function UserPassword({ name, version, onChange }: { name: string; version: object; onChange: () => void }) {
  const { data, error, reload } = useFetch<{ items: PasswordAccount[] }>("/v1/passwords");
  const { dialog, open, close, confirm } = useDialog(onChange);
  const loadedVersion = useRef(version);
  useEffect(() => {
    if (loadedVersion.current !== version) reload();
    loadedVersion.current = version;
  }, [version]);
  if (!data) return error instanceof ApiError && error.status === 404 ? null : <Problem error={error} />;
  const account = data.items.find(({ user }) => user === name);
  const makeLink = (isReset: boolean) =>
    open(<NewLink name={name} account={account} isReset={isReset} onClose={close} />);
  const disable = () =>
    confirm(
      "Disable",
      `the password of ${name}`,
      "This removes the password, the authenticator app and any link, and ends the user’s sessions.",
      ["console", "password", "disable", name],
      () => client.request("DELETE", path`/v1/users/${name}/password`),
    );
  const isReset = account?.hasPassword || account?.hasTotp || false;
  // A reset of one's own password would end the session that is to show the link.
  const actions = (!isReset || name !== session.name) && (
    <>
      {account && <Button onClick={disable}>Disable</Button>}
      <Button onClick={() => makeLink(isReset)}>{isReset ? "Reset" : "Invite"}</Button>
    </>
  );
  return (
    <Section title="Password" actions={actions}>
      {account
        ? (
          <Facts
            items={[
              ["Email", account.email],
              ["Password", account.hasPassword ? "Set" : "Not chosen yet"],
              ["Authenticator app", account.hasTotp ? "On" : "Off"],
              ["Link", account.linkExpiresAt && describeLink(account.linkExpiresAt)],
            ]}
          />
        )
        : <p className="muted">An invitation is a link with which this user chooses a password.</p>}
      {dialog}
    </Section>
  );
}

function NewLink(props: { name: string; account?: PasswordAccount; isReset: boolean; onClose: () => void }) {
  const { name, account, isReset, onClose } = props;
  const presentEmail = account?.email ?? (name.includes("@") ? name : "");
  const [email, setEmail] = useState(presentEmail);
  const [clearTotp, setClearTotp] = useState(false);
  const made = useRef<Link>();
  const [shown, show] = useState<Link>();
  if (shown) return <ShownLink link={shown} onClose={onClose} />;
  const create = async () => {
    made.current = isReset
      ? await client.request<Link>("POST", path`/v1/users/${name}/password-reset`, { json: { email, clearTotp } })
      : await client.request<Link>("POST", path`/v1/users/${name}/invitation`, { json: { email } });
  };
  const options = [...email === presentEmail ? [] : ["--email", email], ...clearTotp ? ["--clear-totp"] : []];
  return (
    <FormDialog
      title={isReset ? `Reset the password of ${name}?` : `Invite ${name}`}
      submit={isReset ? "Reset" : "Create the link"}
      danger={isReset}
      command={["console", "password", isReset ? "reset" : "invite", name, ...options]}
      onSubmit={create}
      onClose={() => made.current ? show(made.current) : onClose()}
    >
      {isReset && <p>The present password stops working at once, and the user’s sessions end.</p>}
      <Field label="Email" hint="The user signs in with this address. Aether sends no mail to it.">
        <input inputMode="email" required value={email} onChange={(event) => setEmail(event.target.value)} />
      </Field>
      {account?.hasTotp && (
        <label className="check">
          <input type="checkbox" checked={clearTotp} onChange={(event) => setClearTotp(event.target.checked)} />
          Also remove the authenticator app
        </label>
      )}
    </FormDialog>
  );
}

function ShownLink({ link, onClose }: { link: Link; onClose: () => void }) {
  const isLoopback = /^(127\.|localhost$|\[::1\]$)/.test(new URL(link.url).hostname);
  return (
    <Dialog title={`Link for ${link.email}`} onClose={onClose}>
      <p>Send it over a channel that you trust. It is shown only now, and works once, until {time(link.expiresAt)}.</p>
      <Copyable label="Link" value={link.url} />
      {isLoopback && (
        <p className="muted">
          For another computer, replace its host and port by those at which the console is reached.
        </p>
      )}
      <div className="row actions">
        <Button look="primary" onClick={onClose}>Done</Button>
      </div>
    </Dialog>
  );
}
