import { Client } from "aether";

/** The owner for whom this tab acts, if it is not the caller's own. */
export const actingFor = sessionStorage.getItem("aether.owner") ?? undefined;

/** The daemon that served the page. Signing in or out, and acting for another owner, reload the page. */
export const client = new Client({
  url: "",
  proof: localStorage.getItem("aether.proof") ?? undefined,
  owner: actingFor,
});

export function actFor(owner: string | undefined): void {
  if (owner) sessionStorage.setItem("aether.owner", owner);
  else sessionStorage.removeItem("aether.owner");
  location.hash = "#/";
  location.reload();
}
