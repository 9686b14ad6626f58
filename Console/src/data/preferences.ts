// Choices that the browser keeps. Its storage may be blocked or full; then they last as long as the page.

export function preference(name: string): string | undefined {
  try {
    return localStorage.getItem(`aether.${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function prefer(name: string, value: string): void {
  try {
    localStorage.setItem(`aether.${name}`, value);
  } catch {
    // The choice is in effect all the same.
  }
}
