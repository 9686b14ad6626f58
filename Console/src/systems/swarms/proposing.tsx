import { useState } from "react";
import { client } from "@/data/client";
import { Field, FileButton, Notice, number, report } from "@/ui";
import { signBallot, signers, subjectOf } from "./ballots";
import { importKeys, useKeys } from "./keyring";
import type { Initiative, SwarmState } from "./types";

export function ImportKey() {
  return <FileButton multiple onFiles={(files) => importKeys(files).catch(report)}>Import key</FileButton>;
}

/** Where the swarm takes a deposit, a voter signs the proposal: `field` asks which, and `words` name that voter. */
export function useProposing(path: string, state: SwarmState | undefined) {
  const voters = signers(state?.voters ?? [], useKeys());
  const [chosen, choose] = useState("");
  const deposit = state?.stake.deposit ?? 0;
  const voter = deposit > 0 ? voters.find(({ name }) => name === chosen) ?? voters.at(0) : undefined;

  const propose = async (fields: unknown) => {
    const initiative = JSON.stringify(fields);
    const ballot = state && voter && await signBallot({
      subject: await subjectOf(state.id, 0, initiative),
      role: "proposer",
      name: voter.name,
      choice: "approve",
      number: (voter.number ?? 0) + 1,
    }, voter.held);
    return client.request<Initiative>("POST", `${path}/initiatives`, { json: { initiative, ballot } });
  };
  const field = deposit === 0
    ? null
    : voter
    ? (
      <Field label="Deposit from" hint={`${number(deposit)} is locked, and lost if the validators reject it.`}>
        <select value={voter.name} onChange={(event) => choose(event.target.value)}>
          {voters.map(({ name }) => <option key={name}>{name}</option>)}
        </select>
      </Field>
    )
    : (
      <Notice tone="warn">
        A voter must sign for the deposit, and this browser has no voter’s key. <ImportKey />
      </Notice>
    );
  return { propose, field, words: voter ? ["--as", voter.name] : [] };
}
