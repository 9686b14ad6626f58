/** The words of a program's command in one line; those with spaces are quoted. */
export const commandText = (words: string[]) =>
  words.map((word) => /^[^\s"']+$/.test(word) ? word : JSON.stringify(word)).join(" ");
