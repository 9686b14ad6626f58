import { counted, Facts, Table } from "@/ui";
import type { Person } from "./configuration";
import { Bar, noSelfApproval, VoterName } from "./pieces";
import { defaultThreshold, fewest, least, type Template } from "./template";

/** What the swarm would be. */
export function TemplatePreview({ swarm: { spec }, others }: Template) {
  const { members = [] } = spec;
  const agentsAs = (role: string) =>
    (spec.agents ?? []).filter(({ roles }) => Array.isArray(roles) && roles.includes(role)).map((one) => ({
      ...one,
      agent: true,
    }));
  const voters: (Person & { agent?: boolean })[] = [...spec.voters ?? [], ...agentsAs("voter")];
  const validators = [...spec.validators ?? [], ...agentsAs("validator")];
  const { tally = "hybrid", threshold = defaultThreshold, period = "24h", quadratic, selfApproval } = spec.voting ?? {};
  const stakeOf = (person: Person) => Number(person.stake ?? 1000);
  const weightOf = (person: Person) => quadratic === true ? Math.floor(Math.sqrt(stakeOf(person))) : stakeOf(person);
  const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);
  const [stakes, weights] = [(members ?? []).map(stakeOf), voters.map(weightOf)];
  const [heads, weight] = [least(weights.length, threshold), least(sum(weights), threshold)];
  const needs = [
    tally !== "stake_weighted" && `${heads} of ${counted(weights.length, "voter")}`,
    tally !== "pbft" && `${weight} of ${sum(weights)} in ${quadratic === true ? "square roots of " : ""}stake`,
  ];
  return (
    <>
      <Facts
        items={[
          [
            "Members",
            `${stakes.length}; any ${Math.max(0, fewest(stakes, sum(stakes) / 3) - 1)} of them may be faulty`,
          ],
          [
            "Approval needs",
            heads !== undefined && weight !== undefined &&
            needs.filter(Boolean).join(", and ") + (selfApproval === false ? `; ${noSelfApproval}` : ""),
          ],
          ["A vote expires after", String(period)],
          ["Validators", validators.map(({ name }) => name).join(", ") || "none"],
          ["Also applied", others.map((other) => `${other.kind} ${other.metadata?.name}`).join(", ")],
        ]}
      />
      <Table
        label="Voters"
        rows={voters}
        rowKey={(_, at) => at}
        rowsMax={12}
        columns={[
          { title: "Voter", cell: (voter) => <VoterName name={voter.name} agent={voter.agent} /> },
          { title: "Stake", width: 90, align: "right", cell: (voter) => String(stakeOf(voter)) },
          { title: "Weight", cell: (voter) => <Bar parts={[["busy", weightOf(voter)]]} total={sum(weights)} /> },
          {
            title: "Key",
            width: 120,
            from: 420,
            cell: (voter) => voter.agent ? "in its daemon" : voter.key ? "given" : "in this browser",
          },
        ]}
      />
    </>
  );
}
