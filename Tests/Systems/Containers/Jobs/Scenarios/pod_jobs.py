"""Jobs in the containers of pods and in deployments, which outlast their revisions."""

import json

from holders import document, import_box
from node import main, same, scenario, until
from replicated import APPLY, SLEEP, apply, pod, status
from voting import approve, found, number_in

NIGHTLY = "0 3 * * *"
SHOW = ["sh", "-c", "echo $VERSION $OWN"]


def database(version, **spec):
    main = {"environment": {"VERSION": version, "OWN": "pod"}}
    declared = pod("db", container=main, **spec)
    side = {
        "name": "side",
        "image": "box",
        "command": SLEEP,
        "environment": {"VERSION": "side"},
        "stop": {"gracePeriod": "1ms"},
    }
    declared["spec"]["containers"].append(side)
    return declared


def output(node, job):
    node.sh(f"aether job run {job} --wait")
    return node.sh(f"aether job logs {job}")


@scenario
def a_job_outlasts_the_revisions_of_its_pod(node):
    node.start()
    import_box(node, "one")
    dump = document("Job", "db/dump", command=SHOW, schedule=NIGHTLY, environment={"OWN": "job"})
    beside = document("Job", "db/side/dump", command=SHOW, schedule=NIGHTLY)

    def release(version):
        """The job without a schedule waits for the replica that is applied with it."""
        migration = document("Job", "db/main/migrate", command=SHOW, environment={"OWN": f"to {version}"})
        apply(node, dump, beside, migration, database(version))
        same(node.sh("aether job logs db/main/migrate"), f"{version} to {version}")
        same([output(node, "db/dump"), output(node, "db/side/dump")], [f"{version} job", "side"])

    release("1")
    same(node.sh(APPLY, json.dumps(dump)), "job db/dump unchanged")
    release("2")
    node.refuses("aether job logs db/dump --run 1", "was deleted with the replica")

    # A run that an update interrupts is retried in the new replica.
    script = "test $VERSION = 3 || sleep 1000"
    slow = document(
        "Job", "db/slow", command=["sh", "-c", script], retries=1, backoffMin="1ms", stop={"gracePeriod": "1ms"}
    )
    node.sh(APPLY, json.dumps(slow))
    until(lambda: status(node, "db/slow", "job").get("lastRun", {}).get("startedAt"))
    apply(node, database("3"))
    until(lambda: status(node, "db/slow", "job")["phase"] == "Completed")
    same([run["reason"] for run in status(node, "db/slow", "job")["runs"]], ["Interrupted", "Completed"])

    node.sh("aether stop db")
    node.refuses("aether job run db/dump --wait", "container main of pod db is not running")
    node.sh("aether start db; aether delete pod db")
    node.refuses("aether job run db/dump --wait", "pod db does not exist")
    node.sh("aether trash restore pod/db")
    same(output(node, "db/dump"), "3 job")
    node.sh("aether delete job db/dump db/side/dump db/main/migrate db/slow")
    until(lambda: len(node.get("processes")["items"]) == 2)


@scenario
def names_are_checked(node):
    node.start()
    import_box(node, "one")
    process = {"command": SLEEP, "environment": {"VERSION": "api"}}
    job = document("Job", "api/check", command=SHOW, schedule=NIGHTLY)
    apply(node, database("1"), document("Deployment", "api", process=process), job, document("Cell", "plain"))
    same(output(node, "api/check"), "api")
    for name, fields, message in [
        ("absent/dump", {}, "does not exist, nor does a deployment, a pod or a pod's container"),
        ("db/mian/dump", {}, "metadata.name names the container mian"),
        ("db/dump", {"container": "mian"}, "spec.container names the container mian"),
        ("db/dump", {"pod": "other"}, "spec.pod contradicts metadata.name"),
        ("plain/dump", {"pod": "db"}, "spec.pod contradicts metadata.name"),
    ]:
        node.refuses(APPLY, message, json.dumps(document("Job", name, command=SHOW, **fields)))
    assert "name it db/main/dump to keep it" in apply(node, document("Job", "db/v1-1/main/dump", command=SHOW))


@scenario
def a_job_needs_the_approval_of_its_pod(node):
    node.start(agents={"spares": 0})
    import_box(node, "one")
    found(node)
    apply(node, database("1"), document("Job", "db/early", command=SHOW, schedule=NIGHTLY))
    guarded = database("2")
    guarded["metadata"]["approval"] = "swarm/s"
    approve(node, number_in(node.result(APPLY, json.dumps(guarded)).stderr))
    node.sh("aether rollout status db")
    node.refuses("aether job run db/early --wait", "need the approval of swarm/s")

    result = node.result(APPLY, json.dumps(document("Job", "db/late", command=SHOW)))
    same(result.returncode, 8)
    approve(node, number_in(result.stderr))
    until(lambda: status(node, "db/late", "job").get("phase") == "Completed")
    node.sh("aether job run db/late", status=8)


main()
