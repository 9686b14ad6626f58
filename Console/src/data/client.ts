import { Client } from "aether";

/** A browser that blocks cookies throws at any use of its storage. */
export const hasStorage = (() => {
  try {
    return Boolean(localStorage && sessionStorage);
  } catch {
    return false;
  }
})();

/** The owner for whom this tab acts, if it is not the caller's own. */
export const actingFor = hasStorage && sessionStorage.getItem("aether.owner") || undefined;

/** The daemon that served the page. Signing in or out, and acting for another owner, reload the page. */
export const client = new Client({
  url: "",
  proof: hasStorage && localStorage.getItem("aether.proof") || undefined,
  owner: actingFor,
});

/** Reloads the page as another owner, or as the caller's own, and shows the place with the address `hash`. */
export function actFor(owner: string | undefined, hash = "#/"): void {
  if (owner) sessionStorage.setItem("aether.owner", owner);
  else sessionStorage.removeItem("aether.owner");
  location.hash = hash;
  location.reload();
}
