"""E2B's templates and volumes on two nodes. The SDK reads its trusted certificates once, so a process serves one cluster."""

import os

from agent_e2b import variables
from cluster import clustered
from e2b import Sandbox, Template, Volume
from e2b_suite import resolve_sandboxes
from guests import image
from node import main, same, scenarios

# Those of the imported files run with their files.
scenarios.clear()


@clustered(agents={"spares": 0, "e2b": {"isolation": "cell", "baseImage": "none"}})
def a_template_follows_its_sandbox_to_the_node_of_a_volume(cluster):
    leader = cluster.leader
    resolve_sandboxes()
    os.environ.update(variables(leader))
    image(leader)
    leader.sh("aether node cordon w1")
    template = Template().from_image("box").run_cmd("echo built >/a", user="root")
    Template.build(template, "made")
    leader.sh("aether node uncordon w1; aether node cordon c1")
    mounts = {"/mnt": Volume.create("held")}
    with Sandbox.create("box", volume_mounts=mounts) as first:
        first.commands.run("echo kept >/mnt/b")
        leader.sh("aether node uncordon c1")
        with Sandbox.create("made", volume_mounts=mounts) as second:
            same(cluster.node_of("agent " + second.sandbox_id), "w1")
            same(second.commands.run("cat /a /mnt/b").stdout, "built\nkept\n")


main()
