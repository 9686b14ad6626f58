import { hrefOf } from "@/data/route";
import { useCan } from "@/data/session";
import { useResource } from "@/data/store";
import type { ResourceProps } from "@/shell/registry";
import { type Column, Command, Empty, Notice, Problem, Section, Table, useCommand } from "@/ui";
import { Messages } from "./Messages";
import { Cut, Pending, Word } from "./pieces";
import { Pool } from "./Pool";
import { type Agent, type AgentGroup, type AgentReport, isLocal, type SwarmState, versionOf } from "./types";
import { usePart, useSwarm } from "./useSwarm";

/** An agent's problem and the prompt that it is answering are not in the log, so its height does not announce them. */
const refreshMilliseconds = 3000;

const example = `title: Add workers
agents:
  - name: worker
    roles: [executor]
    scale: {max: 4}`;

const executes = ({ spec: { roles } }: AgentGroup) => Array.isArray(roles) && roles.includes("executor");

/** What `aether swarm agents` and `aether swarm messages` print. */
export default function Agents({ resource }: ResourceProps) {
  const swarm = useSwarm(resource);
  const { name, state } = swarm;
  const { data, error = swarm.error } = usePart<AgentReport>(swarm, "agents", refreshMilliseconds);
  const can = useCan(resource);
  useCommand(["swarm", "agents", name]);
  if (!data || !state) return <Pending error={error} />;

  const columns: Column<Agent>[] = [
    { title: "Agent", sortBy: (one) => one.name, cell: (one) => <Name swarm={name} state={state} agent={one} /> },
    { title: "Roles", from: 560, cell: (one) => <Cut text={one.roles.join(", ")} /> },
    { title: "Member", width: 110, from: 680, sortBy: (one) => one.member, cell: (one) => <Cut text={one.member} /> },
    { title: "State", width: 110, sortBy: (one) => one.state, cell: (one) => <Word is={one.state} /> },
    { title: "Activity", cell: (one) => <Cut text={one.activity} /> },
  ];
  return (
    <div className="sections" tabIndex={0} role="group" aria-label="Agents of the swarm">
      <Problem error={error} />
      {data.groups.length === 0 ? <NoAgents swarm={name} state={state} /> : (
        <>
          <Section title="Agents">
            {data.items.filter((one) => one.problem).map((one) => (
              <Notice key={one.name} tone="warn">
                <strong>{one.name}</strong>: {one.problem}
              </Notice>
            ))}
            <Table
              label="Agents"
              columns={columns}
              rows={data.items}
              rowKey={(one) => one.name}
              rowsMax={12}
              empty={<Empty title="None yet: a pool starts agents when tasks wait" />}
            />
          </Section>
          {data.groups.filter(executes).map((group) => <Pool key={group.name} group={group} />)}
          {can("logs") && <Messages swarm={swarm} />}
        </>
      )}
    </div>
  );
}

function Name({ swarm, state, agent }: { swarm: string; state: SwarmState; agent: Agent }) {
  const resource = useResource("Agent", `${swarm}-${agent.name}`);
  const isHere = isLocal(state, agent.member) && resource?.metadata.labels?.["aether/swarm"] === swarm;
  return isHere ? <a href={hrefOf(resource)} title={agent.name}>{agent.name}</a> : <Cut text={agent.name} />;
}

function NoAgents({ swarm, state }: { swarm: string; state: SwarmState }) {
  if (versionOf(state) < 2) {
    return (
      <Empty title="Agents need version 2 of the protocol">
        <p>When all members are up and run this release, upgrade the swarm:</p>
        <Command words={["swarm", "upgrade", swarm]} />
      </Empty>
    );
  }
  return (
    <Empty title="No agents yet">
      <p>
        Agents can find work, propose it, check it, vote on it and carry it out. To add some, propose an initiative like
        this:
      </p>
      <pre className="swarm-text swarm-example">{example}</pre>
      <Command words={["swarm", "propose", swarm, "-f", "agents.yaml"]} />
    </Empty>
  );
}
