"""The clients of E2B, MCP, ACP and OpenAI against real machines, which share one template."""

import agent_acp
import agent_e2b
import agent_envd
import agent_mcp
import agent_openai
import agent_tools
from chats import FAST, pids
from node import main, same, scenario, scenarios, until

# Those of the imported files run with their files.
scenarios.clear()


@scenario
def every_client_works_with_a_machine(node):
    node.start(rate=FAST, agents={"spares": 0, "e2b": {"isolation": "machine", "memory": "256Mi"}})
    for protocol in [agent_openai, agent_acp, agent_tools, agent_e2b, agent_envd, agent_mcp]:
        protocol.on_a_machine(node)
    until(lambda: not pids(node))
    same(node.get("agents")["items"], [])


main()
