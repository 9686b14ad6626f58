const token =
  /--\[(=*)\[[^]*?\]\1\]|--.*|\[(=*)\[[^]*?\]\2\]|"(?:\\[^]|[^"\\])*"|'(?:\\[^]|[^'\\])*'|\d[\w.]*|\w+|\.\.\.?|[=~<>]=|\S/g;
const takesVariable = /^(value|getInput|setVal|emit|setOutput|check|changed|silent)$/;
const keyword =
  /^(and|break|do|else|elseif|end|false|for|function|goto|if|in|local|nil|not|or|repeat|return|then|true|until|while)$/;

export function isIdentifier(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name) && !keyword.test(name);
}

/** Where a script names variables: as globals, and as the first argument of `value`, `setOutput` and the like. */
export function variableUses(script: string): { name: string; at: number }[] {
  const tokens = [...script.matchAll(token)].filter((match) => !match[0].startsWith("--"));
  const open: string[] = [];
  return tokens.flatMap((match, index) => {
    const [word = ""] = match;
    const at = match.index ?? 0;
    const [second, before, after] = [-2, -1, 1].map((step) => tokens[index + step]?.[0] ?? "") as [
      string,
      string,
      string,
    ];
    if (/^([({[]|function|do|if|repeat)$/.test(word)) open.push(word);
    if (/^([)}\]]|end|until)$/.test(word)) open.pop();
    if (/^["']/.test(word)) {
      return takesVariable.test(before === "(" ? second : before) ? [{ name: word.slice(1, -1), at: at + 1 }] : [];
    }
    const isField = before === "." || before === ":" || (after === "=" && open[open.length - 1] === "{");
    return isIdentifier(word) && !isField ? [{ name: word, at }] : [];
  });
}

export function withVariablesRenamed(script: string, renames: ReadonlyMap<string, string>): string {
  return variableUses(script).reduceRight((text, { name, at }) => {
    const renamed = renames.get(name);
    return renamed === undefined ? text : text.slice(0, at) + renamed + text.slice(at + name.length);
  }, script);
}
