import type { HeldKey } from "./keyring";

export { type BallotFields, latestBallots, signBallot, subjectOf } from "aether";

/** Those of the people whose keys this browser holds. Only its daemon signs for an agent. */
export function signers<Person extends { key?: string; agent?: boolean | string }>(people: Person[], keys: HeldKey[]) {
  return people.filter(({ agent }) => !agent).flatMap((person) =>
    keys.filter(({ key }) => key === person.key).map((held) => ({ ...person, held }))
  );
}
