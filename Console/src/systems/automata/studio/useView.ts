import { useCallback, useMemo, useState } from "react";
import type { Description } from "aether/engine";
import type { Part } from "../graph/highlights";
import type { Draft } from "./drafts";
import { resolved } from "./edit/files";

interface View {
  /** The automaton of a system that is open. */
  member?: string;
  /** The file in the text editor, if that is not the one in the graph. */
  file?: string;
  selected: readonly Part[];
}

/** Which automaton and file of a draft are shown, and what is selected. */
export function useView({ main, files }: Draft, model: Description | undefined) {
  const [view, setView] = useState<View>({ selected: [] });
  const sources = useMemo(
    () => new Map(model?.kind === "system" ? model.members.map(({ id, source }) => [id, resolved(main, source)]) : []),
    [model],
  );
  const source = sources.get(view.member ?? "");
  const [member, path] = source !== undefined && source in files ? [view.member, source] : [undefined, main];

  const select = useCallback(
    (parts: Part[]) =>
      setView({ member, selected: parts.map(({ kind, name }) => ({ kind, name, automaton: member })) }),
    [member],
  );
  /** Selects a part wherever it is. */
  const reveal = useCallback((part: Part | undefined) => {
    setView((old) => part ? { member: part.automaton, selected: [part] } : { ...old, selected: [] });
  }, []);
  const showMember = useCallback((id: string | undefined) => {
    setView((old) => ({
      member: id,
      selected: id === undefined && old.member ? [{ kind: "automaton", name: old.member }] : [],
    }));
  }, []);
  const showFile = useCallback((file: string) => {
    const id = [...sources].find(([, each]) => each === file)?.[0];
    if (file !== path && (file === main || id !== undefined)) showMember(id);
    else setView((old) => ({ ...old, file: file === path ? undefined : file }));
  }, [sources, path]);
  return { member, path, file: view.file ?? path, selected: view.selected, select, reveal, showMember, showFile };
}
