import { type FormEvent, useEffect, useRef, useState } from "react";
import { go, href } from "@/data/route";
import {
  awaitsApproval,
  Button,
  Command,
  currentCommand,
  Dialog,
  DropZone,
  errorText,
  Field,
  Notice,
  Problem,
  report,
  showProgress,
  toast,
} from "@/ui";
import { blankFiles, type ProjectFile, withFiles } from "./files";
import { FilesEditor, type Spot } from "./FilesEditor";
import { Findings, Review } from "./Review";
import { type Finding, hasErrors, operate, type Plan, planOf, Refused, type Request } from "./steps";
import "./compose.css";

interface Props {
  /** The project to update. */
  project?: string;
  /** To begin with: the text of a Compose file, or files that were dropped. */
  text?: string;
  dropped?: File[];
  onClose: () => void;
}

interface Form {
  name: string;
  profiles: string;
  files: ProjectFile[];
  variables: Record<string, string>;
  removeOrphans: boolean;
}

/** For the next update. Only in memory, since the files may hold secrets. */
const deployed = new Map<string, Form>();

const profilesOf = ({ profiles }: Form) => profiles.split(/[\s,]+/).filter(Boolean);

function requestOf(form: Form): Request {
  return {
    action: "up",
    name: form.name.trim() || undefined,
    files: form.files.map((file) => ({ ...file, path: file.path.trim().replace(/^\.\//, "") })),
    variables: Object.fromEntries(Object.entries(form.variables).filter(([, value]) => value !== "")),
    profiles: profilesOf(form),
    removeOrphans: form.removeOrphans,
  };
}

/** Takes the files of a Compose project, shows what they will change, and deploys them as `aether compose up` does. */
export function DeployCompose({ project, text, dropped, onClose }: Props) {
  const [form, setForm] = useState<Form>(() => ({
    profiles: "",
    files: text ? [{ ...blankFiles[0], text }] : blankFiles,
    variables: {},
    ...deployed.get(project ?? ""),
    name: project ?? "",
    removeOrphans: false,
  }));
  const [spot, setSpot] = useState<Spot>({ index: 0 });
  const [plan, setPlan] = useState<Plan>();
  const [isReviewing, setReviewing] = useState(false);
  const [work, setWork] = useState<{ text: string; isDeploying?: boolean }>();
  const [error, setError] = useState<unknown>();
  const [hasBegun, setBegun] = useState(false);
  const isOpen = useRef(true);
  const outcome = useRef<HTMLDivElement>(null);
  const change = (fields: Partial<Form>) => setForm((last) => ({ ...last, ...fields }));
  const name = form.name.trim();
  const command = [
    ...["compose", ...name ? ["-p", name] : [], ...profilesOf(form).flatMap((each) => ["--profile", each])],
    ...["up", "-d", ...form.removeOrphans ? ["--remove-orphans"] : []],
  ];

  function open(added: File[]) {
    if (isReviewing || work) return;
    setError(undefined);
    withFiles(form.files, added).then((files) => change({ files }), setError);
  }
  useEffect(() => {
    if (dropped) open(dropped);
    return () => void (isOpen.current = false);
  }, []);
  useEffect(() => {
    if (error || plan && !isReviewing) outcome.current?.scrollIntoView({ block: "nearest" });
  }, [plan, error]);

  async function review(wanted = form) {
    if (work) return;
    setWork({ text: "Checking the files" });
    setError(undefined);
    try {
      const made = await planOf(requestOf(wanted));
      const unset = made.unsetVariables.filter((each) => !Object.hasOwn(wanted.variables, each));
      change({ variables: { ...wanted.variables, ...Object.fromEntries(unset.map((each) => [each, ""])) } });
      setPlan(made);
      // Variables are asked for once; after that they may stay empty.
      setReviewing(!hasErrors(made) && unset.length === 0);
    } catch (failure) {
      setError(failure);
    }
    setWork(undefined);
  }

  async function deploy({ name }: Plan) {
    // If the dialog is closed meanwhile, the deployment goes on and reports in the corner.
    const tell = (text: string) => isOpen.current ? setWork({ text, isDeploying: true }) : showProgress(text);
    tell("Checking the files");
    setError(undefined);
    setBegun(true);
    deployed.set(name, form);
    try {
      await operate(requestOf(form), tell);
      currentCommand.set(command);
      toast(`Deployed ${name}`);
      if (!isOpen.current) return;
      go("compose", name);
      onClose();
    } catch (failure) {
      if (!isOpen.current) return report(failure);
      if (!(failure instanceof Refused)) return setError(failure);
      setPlan(failure.plan);
      setReviewing(false);
    } finally {
      showProgress(undefined);
      setWork(undefined);
    }
  }

  function submit(event: FormEvent) {
    event.preventDefault();
    event.stopPropagation();
    if (isReviewing && plan && !work) deploy(plan);
    else review();
  }
  function close() {
    if (work?.isDeploying) showProgress(work.text);
    onClose();
  }
  function back() {
    setReviewing(false);
    setError(undefined);
  }
  function show({ file, line }: Finding) {
    setSpot({ index: Math.max(0, form.files.findIndex(({ path }) => path === file)), line });
  }
  function chooseOrphans(removeOrphans: boolean) {
    change({ removeOrphans });
    review({ ...form, removeOrphans });
  }

  const findings = plan?.findings ?? [];
  const title = isReviewing ? `Deploy ${plan?.name}?` : project ? `Update ${project}` : "Deploy a Compose file";
  return (
    <Dialog title={title} wide onClose={close}>
      <DropZone onFiles={open}>
        <form className="stack" onSubmit={submit}>
          {isReviewing && plan
            ? (
              <>
                <Findings findings={findings} />
                <Review plan={plan} />
                {plan.orphans.length > 0 && (
                  <label className="check">
                    <input
                      type="checkbox"
                      checked={form.removeOrphans}
                      disabled={!!work}
                      onChange={({ target }) => chooseOrphans(target.checked)}
                    />
                    Delete the services that are no longer in the file: {plan.orphans.join(", ")}
                  </label>
                )}
              </>
            )
            : (
              <>
                <Options form={form} isNamed={!!project} onChange={change} />
                <FilesEditor
                  files={form.files}
                  spot={spot}
                  findings={findings}
                  onChange={(files) => change({ files })}
                  onSpot={setSpot}
                  onFiles={open}
                  onSubmit={() => review()}
                />
                <Findings findings={findings} onShow={show} />
                <Variables values={form.variables} onChange={(variables) => change({ variables })} />
              </>
            )}
          <div className="stack compose-outcome" ref={outcome}>
            {work && <Notice tone="busy">{work.text}…</Notice>}
            {awaitsApproval(error)
              ? <Notice tone="warn">Waiting for approval: {errorText(error)}. Deploy again once it is approved.</Notice>
              : <Problem error={error} />}
            {!!error && isReviewing && hasBegun && plan && (
              <p>
                What was deployed so far stays.{" "}
                <a href={href("compose", plan.name)} onClick={onClose}>Open the project</a>
              </p>
            )}
            <Command words={command} />
            <div className="row actions">
              {isReviewing && !work
                ? <Button onClick={back}>Back</Button>
                : <Button onClick={close}>{work?.isDeploying ? "Continue in the background" : "Cancel"}</Button>}
              <Button type="submit" look="primary" disabled={!form.files[0].text?.trim()} aria-busy={!!work}>
                {isReviewing ? "Deploy" : "Review"}
              </Button>
            </div>
          </div>
        </form>
      </DropZone>
    </Dialog>
  );
}

export default DeployCompose;

function Options(
  { form, isNamed, onChange }: { form: Form; isNamed: boolean; onChange: (some: Partial<Form>) => void },
) {
  return (
    <div className="compose-fields">
      <Field label="Project name">
        <input
          placeholder="Default: the name in the file"
          readOnly={isNamed}
          value={form.name}
          onChange={({ target }) => onChange({ name: target.value })}
        />
      </Field>
      <Field label="Profiles">
        <input
          placeholder="None"
          value={form.profiles}
          onChange={({ target }) => onChange({ profiles: target.value })}
        />
      </Field>
    </div>
  );
}

function Variables({ values, onChange }: { values: Form["variables"]; onChange: (values: Form["variables"]) => void }) {
  if (Object.keys(values).length === 0) return null;
  return (
    <div className="section" role="group" aria-label="Variables">
      <h3>Variables</h3>
      <div className="compose-fields">
        {Object.entries(values).map(([name, value]) => (
          <Field key={name} label={name}>
            <input
              className="mono"
              autoComplete="off"
              spellCheck={false}
              value={value}
              onChange={({ target }) => onChange({ ...values, [name]: target.value })}
            />
          </Field>
        ))}
      </div>
    </div>
  );
}
