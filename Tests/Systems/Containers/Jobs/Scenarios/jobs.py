"""Jobs on a real daemon: once, on a schedule across kill -9, and with the rights of their author."""

import datetime
import json
import os
import random
import time

from chats import FAST, User
from node import PATIENCE, PROJECT, main, read, same, scenario, until
from prometheus_client.parser import text_string_to_metric_families

APPLY = "aether apply -f -"


def job(name, **spec):
    return {"kind": "Job", "metadata": {"name": name}, "spec": {"command": ["true"]} | spec}


def status(node, name):
    return node.get("job " + name)["status"]


def ended(node, name):
    return until(lambda: (now := status(node, name)).get("phase") in ["Completed", "Failed"] and now)


def processes(node):
    return {item["metadata"]["name"] for item in node.get("processes")["items"]}


def once(node):
    node.sh(f"aether apply -f {PROJECT}/Examples/jobs.yaml; aether secret create db password=hunter2")
    node.apply("Config", "texts", wait=None, data={"word": "begun"})
    third = ["sh", "-c", "echo $WORD $AETHER_JOB_ATTEMPT; [ $AETHER_JOB_ATTEMPT = 3 ]"]
    flaky = job("reports/flaky", command=third, retries=2, backoffMin="10ms", history=3)
    flaky["spec"]["environment"] = {"WORD": {"secret": "db", "key": "password"}}
    slow = job("reports/slow", command=["sh", "-c", "echo $WORD; exec sleep 999"])
    slow["spec"]["environment"] = {"WORD": {"config": "texts", "key": "word"}}
    node.sh(APPLY, json.dumps([flaky, slow, job("reports/lost", command=["/none"])]))
    same([run["phase"] for run in ended(node, "reports/flaky")["runs"]], ["Failed", "Failed", "Completed"])
    same(node.sh("aether job logs reports/flaky --run 1; aether job logs reports/flaky"), "hunter2 1\nhunter2 3")
    same(node.sh("aether job logs reports/flaky -p; aether logs -p job/reports/flaky"), "hunter2 2\nhunter2 2")
    assert "exited with code 1" in node.sh("aether job history reports/flaky")
    until(lambda: node.sh("aether job logs reports/slow"))
    node.sh(APPLY, json.dumps(slow | {"spec": slow["spec"] | {"deadline": "1ms"}}))
    same([ended(node, name)["reason"] for name in ["reports/slow", "reports/lost"]], ["DeadlineExceeded", "StartFailed"])
    same(node.sh("aether job logs reports/slow"), "begun")
    node.refuses("aether job run reports/lost --wait", "run 2 failed")
    assert "run 6 completed" in node.sh("aether job run reports/flaky --wait")
    node.refuses("aether job logs reports/flaky --run 1", "kept: 4, 5, 6")
    until(lambda: "reports/flaky-3" not in processes(node))

    # A wait says what keeps its run from starting.
    needy = job("reports/needy", command=["true"], schedule="@yearly")
    needy["spec"]["environment"] = {"A": {"secret": "late", "key": "a"}}
    node.sh(APPLY, json.dumps(needy))
    waiting = node.spawn("aether job run reports/needy --wait >/dev/null 2>notices")
    until(lambda: node.succeeds("grep -q 'run 1 is waiting: secret late does not exist' notices"))
    node.sh("aether secret create late a=1")
    same(waiting.wait(PATIENCE), 0)
    node.sh("aether delete job reports/needy")

    # Another process has the name of the first run, and keeps it.
    node.apply("Process", "reports/cleanup-1", wait=None, command=["sleep", "999"])
    same(status(node, "reports/cleanup")["phase"], "Suspended")
    assert node.sh("aether job run reports/cleanup; aether job logs -f reports/cleanup").endswith("2 started\ncleaned")
    node.sh("aether delete job reports/cleanup")
    same({name for name in processes(node) if "cleanup" in name}, {"reports/cleanup-1"})

    assert " 02:30:00 +0" in node.sh("aether get jobs")
    node.sh(f"aether apply -f {PROJECT}/Examples/jobs.yaml")
    same(ended(node, "reports/prepare")["lastRun"]["number"], 1)
    node.sh(APPLY, json.dumps(job("reports/prepare", command=["sleep", "999"], retries=3)))
    until(lambda: "reports/prepare-2" in processes(node))
    node.refuses("aether job run reports/prepare", "run 2 of job reports/prepare has not ended")
    node.sh("aether stop reports/prepare-2")
    same(ended(node, "reports/prepare")["reason"], "Cancelled")

    text = User(node, "boss", role="admin").send("GET", "/metrics").text
    figures = {
        (sample.name, sample.labels.get("process")): sample.value
        for family in text_string_to_metric_families(text)
        for sample in family.samples
    }
    success = datetime.datetime.fromisoformat(status(node, "reports/flaky")["lastSuccessAt"]).timestamp()
    same(round(figures["aether_job_last_success_timestamp_seconds", "reports/flaky"] - success, 2), 0)
    same(figures["aether_job_failed_total", "reports/lost"], 2)

    for spec, message in [
        ({"schedule": "0 25 * * *"}, '"25" as the hour'),
        ({"schedule": "@daily", "timeZone": "Mars/Base"}, "spec.timeZone"),
        ({"overlap": "queue"}, "needs spec.schedule"),
        ({"restart": {"policy": "always"}}, "spec.restart.policy is not a known field"),
        ({"limits": {"swap": "1Gi"}}, "needs spec.limits.memory"),
    ]:
        node.refuses(APPLY, message, json.dumps(job("reports/bad", **spec)))
    node.sh("aether delete cell reports")
    until(lambda: node.sh("aether get jobs -o name").count("reports") == 0)


def rights(node):
    ada, bob = User(node, "ada"), User(node, "bob")
    assert "reports" not in ada.send("GET", "/metrics").text
    ada.call("POST", "/v1/apply", [{"kind": "Cell", "metadata": {"name": name}} for name in ["ci", "prod"]])
    bob.call("POST", "/v1/apply", [{"kind": "Cell", "metadata": {"name": name}} for name in ["ci", "web"]])
    for user, document, message in [
        (ada, job("ci/a", capabilities=["SYS_ADMIN"]), "only administrators"),
        (ada, job("ci/a", seccomp="unconfined"), "only administrators"),
        (ada, job("prod/a"), "needs the approval of swarm/s"),
        (bob, job("ci/a", environment={"A": {"secret": "db", "key": "a"}}), "may not get Secret"),
        (bob, job("web/a"), "may not apply Process"),
    ]:
        assert message in user.call("POST", "/v1/apply", [document], 403)["error"]["message"]
    bob.call("POST", "/v1/apply", [job("ci/a")])
    until(lambda: bob.call("GET", "/v1/jobs/ci%2Fa")["status"].get("phase") == "Completed")
    bob.call("POST", "/v1/jobs/ci%2Fa/control", {"action": "run"}, 403)
    ada.call("POST", "/v1/jobs/ci%2Fa/control", {"action": "run"}, 404)
    ada.call("POST", "/v1/apply", [job("ci/a")])
    until(lambda: ada.call("GET", "/v1/jobs/ci%2Fa")["status"].get("phase") == "Completed")
    refused = ada.call("POST", "/v1/jobs/ci%2Fa/control", {"action": "run"})["status"]
    assert refused["phase"] == "Failed" and "quotas.processes" in refused["message"], refused


@scenario
def jobs(node):
    access = [
        {"users": ["bob"], "kinds": ["cells", "jobs"], "actions": ["get", "apply"]},
        {"users": ["bob"], "kinds": ["processes"], "names": ["ci/*"]},
    ]
    approvals = [{"approval": "swarm/s", "kinds": ["processes"], "names": ["prod/*"]}]
    node.start(
        rate=FAST,
        agents={"spares": 0},
        policy={"access": access, "approvals": approvals},
        quotas={"users": {"ada": {"processes": 1}}},
    )
    os.mkdir(folder := node.folder + "/out")
    os.chmod(folder, 0o777)
    node.apply("Cell", "clock", mounts=[{"source": folder, "target": "/mnt", "mode": "readWrite"}])
    tick = job("clock/tick", command=["sh", "-c", "echo $AETHER_JOB_DUE_AT >>/mnt/times"], schedule="@every 1s", history=100)
    node.sh(APPLY, json.dumps(tick))
    once(node)
    rights(node)

    # Killed around the due time, when the run is being stored or started.
    print("AETHER_SEED", seed := os.environ.get("AETHER_SEED", str(random.getrandbits(32))))
    numbers = random.Random(seed)
    for _ in range(2):
        time.sleep(1 - time.time() % 1 + numbers.uniform(0, 0.04))
        node.kill()
        node.start()
    node.sh(APPLY, json.dumps(tick | {"spec": tick["spec"] | {"suspend": True}}))
    final = until(lambda: (now := status(node, "clock/tick"))["phase"] == "Suspended" and now)
    times = read(folder + "/times").split()
    same(times, [run["dueAt"] for run in final["runs"]])
    same(times, sorted(set(times)))
    first, last = (datetime.datetime.fromisoformat(times[index]) for index in [0, -1])
    assert 0 < (last - first).seconds < len(times) + final["skipped"], final


if __name__ == "__main__":
    main()
