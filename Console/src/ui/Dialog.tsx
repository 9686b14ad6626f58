import { type FormEvent, type ReactNode, useLayoutEffect, useRef, useState } from "react";
import { createPortal } from "react-dom";
import close from "bootstrap-icons/svg/x-lg.svg";
import { Button, Problem } from "./basics";
import { awaitsApproval, Command, currentCommand, report } from "./command";
import { isComposing } from "./keys";

interface DialogProps {
  title: string;
  onClose: () => void;
  wide?: boolean;
  children: ReactNode;
}

/** Open as long as it is rendered. Focus goes to its first input, else its submit button, and returns afterwards. */
export function Dialog({ title, onClose, wide, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>("input, select, textarea, [type=submit]")?.focus();
    return () => dialog?.close();
  }, []);
  return createPortal(
    <dialog
      ref={element}
      className={wide ? "dialog wide" : "dialog"}
      aria-label={title}
      onKeyDown={(event) => {
        event.stopPropagation();
        if (event.key !== "Escape" || event.defaultPrevented || isComposing(event.nativeEvent)) return;
        // Left to the browser, a repeated Escape closes the dialog even if `onClose` keeps it.
        event.preventDefault();
        onClose();
      }}
      onCancel={(event) => {
        // A dismissed file chooser sends the same event.
        if (event.target !== event.currentTarget) return;
        event.preventDefault();
        onClose();
      }}
    >
      <div className="row">
        <h2>{title}</h2>
        <Button className="actions" look="quiet" icon={close} title="Close" onClick={onClose} />
      </div>
      {children}
    </dialog>,
    document.body,
  );
}

interface FormDialogProps extends DialogProps {
  /** The text of the button. */
  submit: string;
  danger?: boolean;
  disabled?: boolean;
  command?: readonly string[];
  /** The dialog closes when this succeeds, and shows what it throws. */
  onSubmit: () => Promise<unknown>;
}

export function FormDialog({ submit, danger, disabled, command, onSubmit, children, ...dialog }: FormDialogProps) {
  const [error, setError] = useState<unknown>();
  const [isBusy, setBusy] = useState(false);
  const send = async (event: FormEvent) => {
    event.preventDefault();
    event.stopPropagation();
    if (isBusy) return;
    setBusy(true);
    try {
      await onSubmit();
    } catch (failure) {
      setBusy(false);
      if (!awaitsApproval(failure)) return setError(failure);
      report(failure);
    }
    if (command) currentCommand.set(command);
    dialog.onClose();
  };
  return (
    <Dialog {...dialog}>
      <form className="stack" onSubmit={send}>
        {children}
        <Problem error={error} />
        {command && <Command words={command} />}
        <div className="row actions">
          <Button onClick={dialog.onClose}>Cancel</Button>
          <Button type="submit" look={danger ? "danger" : "primary"} disabled={disabled} aria-busy={isBusy}>
            {submit}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
