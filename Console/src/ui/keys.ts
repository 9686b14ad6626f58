/** Whether the key belongs to an input method. Safari ends the composition before it reports the key that ended it. */
export function isComposing(event: KeyboardEvent): boolean {
  return event.isComposing || event.keyCode === 229;
}

/** The lower-case letter of a shortcut; on a layout of another script, the Latin one in the key's place. */
export function letterOf({ key, code }: KeyboardEvent): string {
  return (/^[^ -~]$/.test(key) ? code.replace("Key", "") : key).toLowerCase();
}
