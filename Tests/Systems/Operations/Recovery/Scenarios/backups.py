"""Backups by restic: to a folder, to OpenSSH's SFTP server, and to rclone's S3 server."""

import json
import os

from cluster import clustered
from holders import (
    READERS,
    declare_backup,
    document,
    fill,
    has_all_data,
    import_box,
    shut_down,
    start,
)
from node import (
    PROJECT,
    Node,
    Skipped,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)
from webhook import Hook

RUN = "aether backup run all"
ODD_FILES = r"""mkdir -p 'a [b]*$HOME' $'line\nbreak' deep/er empty; echo x >deep/er/file; ln deep/er/file link; mkfifo fifo
    for folder in 'a [b]*$HOME' $'line\nbreak'; do truncate -s 40M "$folder/holes"; echo end | tee -a "$folder"/{holes,plain}; done
    echo y >$'\xff\xfe'; ln -s $'to\xff' odd; ln -s /etc/shadow out; head -c 2M /dev/urandom >large; ln large deep/large
    chown 1000:2000 link; chmod 4751 link; python3 -c 'import os; os.setxattr("link", "user.note", b"1")' """
DIGEST = "tar --sort=name --xattrs --numeric-owner --pax-option=delete=atime,delete=ctime --mtime=@0 -C {} -c . | sha256sum"
# Renames a folder, and then writes one number through a mapping and to a file on another volume.
COUNTER = """import mmap, os, time
os.makedirs("/srv/at-0/inner"); open("/srv/at-0/inner/old", "w").write("kept")
first = open("/srv/count", "w+b"); first.truncate(8); mapped = mmap.mmap(first.fileno(), 8)
second = os.open("/mnt/count", os.O_WRONLY | os.O_CREAT)
for n in range(1, 10**8):
    os.rename(f"/srv/at-{n - 1}", f"/srv/at-{n}"); mapped[:] = b"%8d" % n; os.pwrite(second, b"%8d" % n, 0); time.sleep(0.002)"""


def files(node, volume):
    return f"state/volumes/{node.get('volume ' + volume)['metadata']['uid']}/live/files/data"


def runs(node):
    return json.loads(node.sh("aether backup list all -o json"))["items"]


def frozen(node):
    return [group for group in node.groups() if node.succeeds(f"grep -qs 1 {group}/cgroup.freeze")]


@scenario
def a_new_machine_gets_everything(node):
    start(node)
    import_box(node, "one")
    node.apply("Cell", "box", root={"image": "box"})
    node.sh("aether exec box -- sh -c 'rm /version; echo rows >/table'")
    token = node.sh("aether user add ada >&2; aether user token ada")
    line = next(line for line in node.sh("aether device token --name pi 2>&1").splitlines() if "device enrol" in line)
    node.spawn(line.strip() + " --state pi >pi.log 2>&1")
    until(lambda: "Online" in node.sh("aether get devices"))
    fill(node)
    declare_backup(node)
    node.sh(RUN)
    same(node.get("backup all")["status"]["lastRun"]["warnings"], ["the repository is on the same disk as the state"])
    assert not node.succeeds("grep -rq 'order 4711' repository")

    node.refuses("aether backup restore all volume/data", "--as NAME")
    node.refuses("aether backup restore all volume/data --as x --from 1", "the latest are")
    for name in ["agent/scout", "machine/dev", "machinesnapshot/base"]:
        kind, short = name.split("/")
        node.sh(f"aether backup restore all {name} --as copy; aether wait {kind}/copy --for ready --timeout 170s")
        same(node.sh(READERS[name].replace(short, "copy")), "4711")
        node.sh(f"aether delete {kind} copy --purge")

    node.refuses("aetherd restore --root state repository", "stop it first")
    shut_down(node)
    node.refuses("aetherd restore --root state repository", "--replace")
    node.sh("rm -r state")
    new = Node()
    try:
        restore = f"aetherd restore --root {new.root} -c aetherd.yaml {node.folder}/repository"
        new.refuses("RESTIC_PASSWORD=other " + restore, "wrong password")
        new.sh(f"echo 'correct horse' >password; {restore} --password-file password")
        new.port = node.port
        new.start()
        has_all_data(new)
        until(lambda: new.succeeds("aether exec box -- true"))
        same(new.sh("aether exec box -- cat /table /version", status=1), "rows")
        new.sh(f"aether login --context ada --server https://127.0.0.1:{new.port} --token -; aether get cells --context ada", token)
        until(lambda: new.succeeds("aether device shell pi help"))
        # Needs the secret.
        same(len(runs(new)), 1)
    finally:
        new.remove()


@scenario
def an_agent_in_a_machine_keeps_its_files_and_its_saved_memory(node):
    node.start()
    node.sh("aether apply --wait --timeout 170s -f -", json.dumps(document("Agent", "scout", isolation="machine")))
    declare_backup(node)
    node.sh(f"aether agent exec scout -- sh -c 'echo disk >note; sync; echo memory >/dev/shm/note'; {RUN}")
    node.sh("aether backup restore all agent/scout --as copy; aether wait agent/copy --for ready --timeout 170s")
    same(node.sh("aether agent exec copy -- cat note"), "disk")
    node.sh("aether delete agent copy; aether agent hibernate scout")
    node.sh(RUN)
    node.kill()
    node.sh(f"aetherd restore --root {node.root} repository --replace")
    node.start()
    same(node.sh("aether agent wake scout >&2; aether agent exec scout -- cat note /dev/shm/note"), "disk\nmemory")


@scenario
def files_are_exact_and_of_one_moment(node):
    node.start()
    node.sh("for name in quiet busy tables; do aether volume create $name; done; aether volume create log --size 64Mi")
    node.sh(f"cd {files(node, 'quiet')}; {ODD_FILES}")
    write(node.folder + "/counter.py", COUNTER)
    node.sh('aether run -d --name db -v tables:/srv -v log:/mnt -- python3 -c "$(cat counter.py)"')
    declare_backup(node, keep={"last": 1})
    node.sh(RUN)
    node.sh(f"cd {files(node, 'busy')}; {ODD_FILES}")
    node.sh("aether run -d --name toucher -v busy:/srv -- sh -c 'while :; do touch /srv/large; sleep 0.1; done'")
    node.sh(RUN)
    same(node.get("backup all")["status"]["lastRun"]["warnings"], ["the repository is on the same disk as the state"])
    same(frozen(node), [])
    same(len(json.loads(node.sh("restic --no-cache -r repository snapshots --json"))), 2)
    node.sh("aether delete cell toucher")
    for name in ["quiet", "busy", "tables", "log"]:
        node.sh(f"aether backup restore all volume/{name} --as {name}-2; aether wait volume/{name}-2 --for ready")
    for name in ["quiet", "busy"]:
        same(node.sh(DIGEST.format(files(node, name + "-2"))), node.sh(DIGEST.format(files(node, name))))
        assert int(node.sh(f"du -sm {files(node, name + '-2')} | cut -f1")) < 10
    tables, log = files(node, "tables-2"), files(node, "log-2")
    folder, first, second = (int(n) for n in node.sh(f"ls {tables} | tr -dc 0-9; cat {tables}/count {log}/count").split())
    assert folder >= first >= second >= folder - 1 > 0, (folder, first, second)
    same(node.sh(f"cat {tables}/at-*/inner/old"), "kept")
    same(node.get("volume log-2")["status"]["size"], 64 << 20)

    # Over the limit, the workload continues, and the last complete backup stays.
    node.sh(f"head -c 50M /dev/zero >{files(node, 'tables')}/more")
    node.sh("aether run -d --name toucher -v busy:/srv -- sh -c 'while :; do touch /srv/large; sleep 0.1; done'")
    declare_backup(node, keep={"last": 1}, pauseLimit="1ms")
    node.refuses(RUN, "spec.pauseLimit")
    same(frozen(node), [])
    same([run["complete"] for run in runs(node)], [True, False])


@scenario
def a_deleted_volume_that_is_still_in_use_is_backed_up(node):
    node.start()
    node.sh("aether volume create tables; aether volume create log --size 64Mi")
    write(node.folder + "/counter.py", COUNTER)
    node.sh('aether run -d --name db -v tables:/srv -v log:/mnt -- python3 -c "$(cat counter.py)"')
    until(lambda: node.succeeds("aether exec db -- test -s /mnt/count"))
    declare_backup(node)
    node.sh("aether delete volume tables --no-wait; aether delete volume log --purge --no-wait")
    node.kill()
    node.start()
    node.sh(RUN)
    for name in ["tables", "log"]:
        node.sh(f"aether backup restore all volume/{name} --as {name}-2; aether wait volume/{name}-2 --for ready")
    counts = node.sh("aether run --rm -v tables-2:/srv -v log-2:/mnt -- cat /srv/count /mnt/count")
    first, second = (int(count) for count in counts.split())
    assert first >= second >= first - 1, counts
    # The purge was meant for the original.
    node.sh("aether delete volume log-2; aether trash restore volume/log-2")


@scenario
def hooks_schedule_and_alerts(node):
    node.start()
    hook = Hook(None)
    node.apply("Alert", "all", wait="Ready", groupWait="0s", webhook={"url": f"http://127.0.0.1:{hook.port}", "private": True})
    container = {"name": "main", "command": ["sleep", "1000"], "mounts": [{"volume": "data", "target": "/srv"}]}
    node.sh("aether apply --wait -f -", json.dumps([document("Volume", "data"), document("Pod", "db", containers=[container])]))
    wait = "until test -e /srv/go; do sleep 0.1; done; echo 'a & b' >/srv/dump"
    hooks = [{"in": "db", "before": ["sh", "-c", wait], "after": ["rm", "/srv/dump"]}]
    declare_backup(node, hooks=hooks, schedule="@every 2s", lateAfter="1s")
    until(lambda: any("is late" in notice["text"] for notice in hook.seen))
    node.refuses(RUN, "already running")
    declare_backup(node, hooks=hooks)
    node.sh("aether exec db -- touch /srv/go")
    until(lambda: "lastSuccessAt" in node.get("backup all")["status"])
    until(lambda: {("all", "Failed", "resolved")} in hook.told())
    node.sh("aether backup restore all volume/data --as copy")
    same(node.sh(f"cat {files(node, 'copy')}/dump; ls {files(node, 'data')}"), "a & b\ngo")

    declare_backup(node, hooks=[{"in": "db/main", "before": ["sh", "-c", "echo no dump >&2; exit 3"]}])
    node.refuses(RUN, "exit status 3: no dump")
    until(lambda: any("no dump" in notice["text"] for notice in hook.seen))

    declare_backup(node)
    node.sh("aether backup verify all; printf rot | dd of=$(ls -S repository/data/*/* | sed -n 1p) bs=1 seek=40 conv=notrunc")
    node.refuses("aether backup verify all", "restic check")
    node.sh("rm -r repository")
    node.refuses(RUN, "is not created again")
    declare_backup(node, node.root + "/inside")
    node.refuses(RUN, "state folder")
    declare_backup(node, variables={"RESTIC_PASSWORD_COMMAND": "true"})
    node.refuses(RUN, "accepted: RESTIC_PASSWORD")
    assert "correct horse" not in read(node.folder + "/log")

    token = node.sh("aether user add eve >&2; aether user token eve")
    eve = f"AETHER_TOKEN={token} AETHER_SERVER=https://127.0.0.1:{node.port} aether --ca state/pki/bundle.pem "
    node.refuses(eve + "backup run all", "admin")
    node.refuses(eve + "apply -f -", "admin", json.dumps(document("Backup", "own", repository="/tmp/x", secret="x")))


@scenario
def accidents_of_a_backup(node):
    node.start()
    node.sh("aether volume create sized --size 32Mi; aether run -d --name db -v data:/srv -- sleep 1000")
    data, sized = files(node, "data"), files(node, "sized")
    node.sh(f"echo rows | tee {data}/table {sized}/table")
    declare_backup(node, hooks=[{"in": "db", "before": ["sh", "-c", "touch /srv/lock; sleep 100"], "after": ["rm", "/srv/lock"]}])
    node.spawn(RUN + " 2>/dev/null")
    until(lambda: node.succeeds(f"test -e {data}/lock"))
    node.kill()
    node.start()
    until(lambda: "was killed" in node.get("backup all")["status"]["message"])
    same(node.sh(f"ls {data}"), "table")
    node.spawn(RUN + " 2>/dev/null")
    until(lambda: node.succeeds(f"test -e {data}/lock"))
    node.sh("aether delete backup all")
    until(lambda: node.sh(f"ls {data}") == "table")

    declare_backup(node, keep={"last": 1})
    shut_down(node)
    folder = data.removesuffix("/live/files/data")
    node.sh(f"mv {folder} disk; ln -s $PWD/disk {folder}")
    node.start()
    node.sh(RUN)
    good = runs(node)[0]["id"]
    shut_down(node)
    for damage in ["truncate -s 0", "rm"]:
        node.sh(f"{damage} {sized.removesuffix('/files/data')}/image")
        node.start()
        node.refuses(RUN, "volume sized of root")
        shut_down(node)
    node.refuses("rm -r state disk; aetherd restore --root state repository", f"--from {good}")
    node.sh(f"aetherd restore --root state repository --from {good}")
    node.start()
    until(lambda: node.result("aether run --rm -v data:/srv:ro -v sized:/mnt -- cat /srv/table /mnt/table").stdout == "rows\nrows\n")


@scenario
def a_damaged_repository_and_a_copy_that_does_not_fit(node):
    node.sh("mkdir state; mount -t tmpfs -o size=256m,mode=755 none state")
    try:
        node.start()
        node.sh("aether volume create large; aether volume create oops")
        node.sh(f"head -c 40M /dev/urandom >{files(node, 'large')}/random")
        declare_backup(node, verifyPercent=0)
        node.sh(f"{RUN}; aether delete volume oops; fallocate -l $(($(df -m --output=avail state | tail -1) - 45))M state/filler")
        node.refuses("aether backup restore all volume/large --as copy", "does not fit")
        node.sh("rm state/filler; aether trash restore volume/oops")

        node.sh("printf rot | dd of=$(ls -S repository/data/*/* | sed -n 1p) bs=1 seek=4000000 conv=notrunc")
        node.refuses("aether backup verify all", "restic check")
        node.refuses(RUN, "restic check")
        without = "--without " + node.get("volume large")["metadata"]["uid"]
        node.refuses("aetherd restore --root new repository", "all but volume large, add " + without)
        same(len(node.sh(f"aetherd restore --root new repository {without} >&2; ls -d new/volumes/*/live").split()), 1)
    finally:
        node.kill()
        node.result("umount -l state")


@clustered(workers=1)
def a_cluster_comes_back_over_sftp(cluster):
    leader, worker = cluster.leader, cluster["w1"]
    leader.sh("aether node cordon c1; aether run --rm -v data:/srv -- touch /srv/rows; aether node uncordon c1")
    repository, option = f"sftp:host:{leader.folder}/repository", "sftp.command=/usr/lib/openssh/sftp-server"
    declare_backup(leader, repository, options=[option])
    leader.sh(RUN)
    same({run["node"] for run in runs(leader)}, {"c1", "w1"})
    leader.refuses("restic --no-cache -r repository/nodes/w1 snapshots", "wrong password")
    leader.sh("aether backup restore all volume/data --as copy")
    same(leader.sh("aether run --rm -v copy:/srv -- ls /srv"), "rows")
    for member in [worker, leader]:
        shut_down(member)
        member.sh("rm -r state")
        leader.sh(f"aetherd restore --root {member.root} {repository} -o {option} --node {member.name}")
    leader.start()
    worker.start()
    until(lambda: leader.result("aether run --rm -v data:/srv -- ls /srv").stdout == "rows\n")
    same(cluster.node_of("volume data"), "w1")


@scenario
def s3_and_volumes_on_another_disk(node):
    rclone, port = PROJECT + "/.build/rclone/bin/rclone", free_port()
    if not os.path.exists(rclone):
        raise Skipped("the S3 server comes from conda-forge")
    node.sh("mkdir -p buckets disk state; ln -s ../disk state/volumes")
    node.spawn(f"{rclone} serve s3 buckets --addr 127.0.0.1:{port} --auth-key key,hunter2 --config /dev/null >s3.log 2>&1")
    until(lambda: node.succeeds(f"curl -s http://127.0.0.1:{port}"))
    node.start()
    node.sh("aether run --rm -v data:/srv -- touch /srv/old")
    repository = f"s3:http://127.0.0.1:{port}/aether"
    declare_backup(node, repository, {"AWS_ACCESS_KEY_ID": "key", "AWS_SECRET_ACCESS_KEY": "hunter2"})
    node.sh(f"{RUN}; aether run --rm -v data:/srv -- touch /srv/new")
    node.kill()
    node.sh(f"aetherd restore --root {node.root} {repository} --replace")
    node.start()
    until(lambda: node.result("aether run --rm -v data:/srv -- ls /srv").stdout == "old\n")
    node.sh("ls disk/*/live/files/data/old state/replaced-*/volumes/*/live/files/data/new")


main()
