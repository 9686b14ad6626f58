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

/** Agents are polled, because their problems and current prompts are not in the log and do not change its height. */
const refreshMilliseconds = 3000;

const example = `title: Add workers
agents:
  - name: worker
    roles: [executor]
    scale: {max: 4}`;

const isExecutor = ({ spec: { roles } }: AgentGroup) => Array.isArray(roles) && roles.includes("executor");

/** The tab that shows what `aether swarm agents` and `aether swarm messages` print. */
export default function Agents({ resource }: ResourceProps) {
  const swarm = useSwarm(resource);
  const { name, state } = swarm;
  const { data, error = swarm.error } = usePart<AgentReport>(swarm, "agents", refreshMilliseconds);
  const can = useCan(resource);
  useCommand(["swarm", "agents", name]);
  if (!data || !state) return <Pending error={error} />;

  const columns: Column<Agent>[] = [
    {
      title: "Agent",
      sortBy: (agent) => agent.name,
      cell: (agent) => <Name swarm={name} state={state} agent={agent} />,
    },
    { title: "Roles", from: 560, cell: (agent) => <Cut text={agent.roles.join(", ")} /> },
    {
      title: "Member",
      width: 110,
      from: 680,
      sortBy: (agent) => agent.member,
      cell: (agent) => <Cut text={agent.member} />,
    },
    { title: "State", width: 110, sortBy: (agent) => agent.state, cell: (agent) => <Word is={agent.state} /> },
    { title: "Activity", cell: (agent) => <Cut text={agent.activity} /> },
  ];
  return (
    <div className="sections" tabIndex={0} role="group" aria-label="Agents of the swarm">
      <Problem error={error} />
      {data.groups.length === 0 ? <NoAgents swarm={name} state={state} /> : (
        <>
          <Section title="Agents">
            {data.items.filter((agent) => agent.problem).map((agent) => (
              <Notice key={agent.name} tone="warn">
                <strong>{agent.name}</strong>: {agent.problem}
              </Notice>
            ))}
            <Table
              label="Agents"
              columns={columns}
              rows={data.items}
              rowKey={(agent) => agent.name}
              rowsMax={12}
              empty={<Empty title="None yet: a pool starts agents when tasks wait" />}
            />
          </Section>
          {data.groups.filter(isExecutor).map((group) => <Pool key={group.name} group={group} />)}
          {can("logs") && <Messages swarm={swarm} />}
        </>
      )}
    </div>
  );
}

/** Shows an agent's name, as a link if its resource is on this node. */
function Name({ swarm, state, agent }: { swarm: string; state: SwarmState; agent: Agent }) {
  const resource = useResource("Agent", `${swarm}-${agent.name}`);
  const isOnThisNode = isLocal(state, agent.member) && resource?.metadata.labels?.["aether/swarm"] === swarm;
  return isOnThisNode ? <a href={hrefOf(resource)} title={agent.name}>{agent.name}</a> : <Cut text={agent.name} />;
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
