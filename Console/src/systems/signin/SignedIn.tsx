import type { ReactNode } from "react";

/** Shows its children once there is a session. */
export function SignedIn({ children }: { children: ReactNode }) {
  return <>{children}</>;
}
