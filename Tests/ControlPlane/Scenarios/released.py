"""The state that version 0.1.0 (f7e59d1) wrote opens whole, and goes on working."""

from node import PROJECT, free_port, main, scenario, until

STORED = {
    "aether exec shop/api -- cat /data/orders": "order-4711",
    "aether exec shop/api -- cat /run/db/password": "hunter4711",
    "aether exec shop/api -- cat /run/site/motto": "kept",
    "curl -sk --resolve shop.localhost:$HTTPS:127.0.0.1 https://shop.localhost:$HTTPS/orders": "order-4711",
    "aether get networks": "backend",
    "aether get deployments": "2/2",
    "aether job logs reports/prepare": "prepared",
    "aether automaton state thermostat": "17.5",
    "aether image list": "notes",
    "aether agent exec scout -- cat notes.txt": "second-4711",
    "aether agent record scout": "first-4711",
}


def prints(node, command, text):
    try:
        until(lambda: text in node.result(command).stdout)
    except TimeoutError:
        raise AssertionError(f"{text!r} is missing: {node.result(command)}") from None


@scenario
def everything_that_f7e59d1_stored_is_there(node):
    node.sh(f"tar -xzpf {PROJECT}/Tests/Programs/EndToEndTests/Releases/f7e59d1.tgz --numeric-owner --xattrs")
    node.environment |= {"HOME": node.folder + "/home", "HTTPS": str(free_port())}
    node.start(routes={"https": "127.0.0.1:" + node.environment["HTTPS"]})
    # Everything belongs to this user.
    node.environment["AETHER_TOKEN"] = node.sh("aether user add tester --role admin >&2; aether user token tester")
    for command, text in STORED.items():
        prints(node, command, text)
    # The archive has the user, but her token was not saved with it.
    prints(node, "aether user list", "ada")
    node.sh('AETHER_TOKEN=$(aether user token ada) aether get cells')
    node.sh("aether agent rollback scout one")
    prints(node, "aether agent exec scout -- cat notes.txt", "first-4711")
    until(lambda: node.succeeds("aether swarm status grants"))
    # Its stored initiative had a day for its votes.
    prints(node, "aether swarm show grants 1", "is expired")
    prints(node, "aether swarm show grants 1", "ada    4000   approve")
    task = "{name: note, apply: [{kind: Config, metadata: {name: granted}, spec: {data: {}}}]}"
    node.sh("aether swarm propose grants -f -", f"{{title: Another, category: climate, amount: 10, tasks: [{task}]}}")
    for voter in ["ada", "bob"]:
        node.sh(f"aether swarm vote grants 2 approve --as {voter}")
    prints(node, "aether swarm show grants 2", "executed")
    node.spawn("aether device run --state home/device >device.log 2>&1")
    prints(node, "aether get devices", "Online")


@scenario
def a_swarm_of_f7e59d1_is_not_founded_again(node):
    node.sh(f"tar -xzpf {PROJECT}/Tests/Programs/EndToEndTests/Releases/f7e59d1.tgz --numeric-owner --xattrs; rm -r state/swarms")
    for _ in range(2):
        node.start()
        node.refuses("aether swarm status grants --owner tester", "is missing")
        node.kill()


main()
