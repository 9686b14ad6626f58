import { useState } from "react";
import { applyCommand, changeSpec } from "@/parts/actions";
import type { ResourceProps } from "@/shell/registry";
import { Field, FormDialog } from "@/ui";

export default function ScheduleDialog({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const [base] = useState(resource);
  const [schedule, setSchedule] = useState(String(base.spec.schedule ?? ""));
  const [zone, setZone] = useState(String(base.spec.timeZone ?? ""));
  return (
    <FormDialog
      title={`Schedule ${base.metadata.name}`}
      submit="Save"
      command={applyCommand(base)}
      onSubmit={() => changeSpec(base, { schedule: schedule.trim() || undefined, timeZone: zone.trim() || undefined })}
      onClose={onClose}
    >
      <Field
        label="Schedule"
        hint="Minute, hour, day, month and weekday, as in 30 2 * * *; or @daily, @every 90s. Empty: once."
      >
        <input className="mono" value={schedule} onChange={({ target }) => setSchedule(target.value)} />
      </Field>
      <Field label="Time zone" hint="Such as Europe/Berlin. Empty: UTC.">
        <input value={zone} onChange={({ target }) => setZone(target.value)} />
      </Field>
    </FormDialog>
  );
}
