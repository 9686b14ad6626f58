import type { HeldKey } from "./keyring";

export { type BallotFields, latestBallots, signBallot, subjectOf } from "aether";

/** Those of the people whose keys this browser holds. */
export function signers<Person extends { key?: string }>(people: Person[], keys: HeldKey[]) {
  return people.flatMap((person) => keys.filter(({ key }) => key === person.key).map((held) => ({ ...person, held })));
}
