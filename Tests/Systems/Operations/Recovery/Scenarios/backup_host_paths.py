"""Backups of the host's directories and files that workloads write to, and of paths that cannot be saved."""

import json

from holders import declare_backup, document, import_box, shut_down
from node import main, same, scenario, until, write
from restic_versions import use_private_mounts, with_both_restics

RUN = "aether backup run all"
RESTORE = "aether backup restore all"
DIGEST = "tar --sort=name --numeric-owner --mtime=@0 -C {} -c . | sha256sum"
COMPOSE = """services:
  db:
    image: box
    command: [sleep, "1000"]
    stop_grace_period: 0s
    volumes: [./postgres:/data, ./state.json:/state.json, "./config:/config:ro", ../media:/media, /dev/null:/null]
"""
# Writes one number to a host directory, and then to a volume.
COUNTER = """import os, time
files = [os.open(path, os.O_WRONLY | os.O_CREAT) for path in ["/srv/count", "/mnt/count"]]
for n in range(1, 10**8):
    for file in files: os.pwrite(file, b"%8d" % n, 0)
    time.sleep(0.002)"""


def last_run(node):
    return node.get("backup all")["status"]["lastRun"]


def mount(node, name, *sources):
    mounts = [
        {"source": f"{node.folder}/{source}", "target": target, "mode": "readWrite"} for source, target in sources
    ]
    node.apply("Cell", name, mounts=mounts)


def start_shop(node):
    node.start()
    import_box(node, "one")
    node.sh("mkdir -p shop/{postgres,config} media; chmod 750 shop; echo '{}' >shop/state.json; touch media/film")
    node.sh("echo port >shop/config/db.conf")
    write(node.folder + "/shop/compose.yaml", COMPOSE)
    node.sh("cd shop; aether compose up -d")
    node.sh("aether exec shop-db -- sh -c 'mkdir /data/base; echo rows >/data/base/table; chown -R 70:70 /data'")
    declare_backup(node)


@with_both_restics
def a_project_is_saved_and_the_rest_is_named(node):
    start_shop(node)
    folder = node.folder
    for _ in range(2):
        assert f"not in the backup: {folder}/media (pod shop-db of root)" in node.result(RUN).stderr
    same(last_run(node)["leftOut"], [f"{folder}/media (pod shop-db of root)"])
    assert folder + "/media" in node.get("backup all")["status"]["message"]
    node.refuses(f"{RESTORE} {folder}/media --as {folder}/x", "has no")

    node.refuses(f"{RESTORE} {folder}/shop/postgres", "not an empty directory")
    node.refuses(f"{RESTORE} {folder}/shop/state.json", "exists")
    same(node.sh(f"{RESTORE} {folder}/shop/postgres --as {folder}/new/copy"), f"{folder}/new/copy restored")
    same(node.sh(DIGEST.format("new/copy")), node.sh(DIGEST.format("shop/postgres")))
    node.sh(f"rm shop/postgres/base/table; {RESTORE} {folder}/shop/postgres/base/table")
    node.sh(f"{RESTORE} {folder}/shop/state.json --as {folder}/old.json")
    same(node.sh("cat shop/postgres/base/table old.json; find . -name '.aether-restore*'"), "rows\n{}")

    declare_backup(node, exclude=[folder + "/media"])
    node.sh(RUN)
    assert "leftOut" not in last_run(node)
    # A stopped project keeps its place in the backup.
    declare_backup(node, include=[folder + "/media/"], exclude=[folder + "/media/caché"])
    node.sh(f"mkdir media/caché; touch media/caché/large; aether scale shop-db 0; {RUN}")
    assert "leftOut" not in last_run(node)

    shut_down(node)
    expected = node.sh(DIGEST.format("shop/postgres"))
    node.sh("rm -r state shop; echo newer >media/film")
    printed = node.sh("aetherd restore --root state repository")
    assert f"{folder}/media exists and was NOT changed" in printed, printed
    same(node.sh(DIGEST.format("shop/postgres")), expected)
    same(node.sh("stat -c %a shop; cat shop/state.json media/film; ls media.restored-*"), "750\n{}\nnewer\nfilm")
    same(node.sh("cat shop/config/db.conf"), "port")


@scenario
def a_project_that_is_down_stays_in_the_backups(node):
    start_shop(node)
    postgres = node.folder + "/shop/postgres"
    declare_backup(node, keep={"last": 2}, exclude=[node.folder + "/media", "/srv/*/cache", "node/w9"])
    warnings = node.result(RUN).stderr
    assert "/srv/*/cache of spec.exclude excludes nothing" in warnings and "node/w9" in warnings, warnings
    node.sh("cd shop; aether compose down")
    for _ in range(2):
        assert f"{postgres} is still saved" in node.result(RUN).stderr
    node.refuses(f"{RESTORE} $PWD/shop --as $PWD/copy", f"only {node.folder}/shop/config, {postgres}")
    node.sh(f"{RESTORE} {postgres} --as $PWD/copy; rm -r {postgres}")
    same(node.sh("cat copy/base/table"), "rows")
    last = last_run(node)["id"]
    assert f"{postgres} is gone" in node.result(RUN).stderr
    node.refuses(f"{RESTORE} {postgres}", "try --from " + last)
    assert postgres not in node.result(RUN).stderr


@scenario
def a_disk_that_is_not_mounted_lets_no_backup_expire(node):
    node.sh("mkdir disk; mount -t tmpfs none disk; mkdir disk/db; echo rows >disk/db/table")
    try:
        node.start()
        declare_backup(node, include=[node.folder + "/disk/db"], keep={"last": 1})
        node.sh(RUN)
        first = last_run(node)["id"]
        # The database has found no files, and has initialised itself again.
        node.sh("umount disk; mkdir disk/db; touch disk/db/table")
        for _ in range(2):
            node.refuses(RUN, f"the disk at {node.folder}/disk is not mounted")
        node.refuses(f"{RESTORE} $PWD/disk/db --as $PWD/copy", f"the last complete one with --from {first}")
        result = node.result(f"{RESTORE} $PWD/disk/db --as $PWD/bare --from {last_run(node)['id']}")
        assert result.returncode == 0 and "is incomplete (the disk at" in result.stderr, result
        node.sh(f"{RESTORE} $PWD/disk/db --as $PWD/copy --from {first}")
        same(node.sh("cat copy/table"), "rows")
        node.sh(f"{RUN} --accept-missing; {RUN}; mount -t tmpfs none disk; mkdir disk/db; {RUN}")

        # A restored host has disks of its own.
        shut_down(node)
        node.sh("umount disk; rm -r state disk; aetherd restore --root state repository")
        node.start()
        node.sh(RUN)
    finally:
        node.result("umount -l disk")


@scenario
def a_restore_after_a_rehearsal_has_the_files_of_the_backup(node):
    start_shop(node)
    node.sh(RUN)
    shut_down(node)
    node.sh("rm -r state shop; aetherd restore --root state repository --rehearse")
    node.start()
    # The service has no restart policy.
    until(lambda: node.succeeds("aether exec shop-db -- sh -c 'echo test >/data/base/table'"))
    shut_down(node)
    assert "the files of the rehearsal are in" in node.sh("aetherd restore --root state repository --replace")
    node.start()
    until(lambda: node.result("aether exec shop-db -- cat /data/base/table").stdout == "rows\n")
    same(node.sh("cat shop/postgres.rehearsed/base/table"), "test")


@scenario
def a_directory_and_a_volume_are_of_one_moment(node):
    node.start()
    node.sh("mkdir tables; chmod 777 tables")
    write(node.folder + "/counter.py", COUNTER)
    node.sh('aether run -d --name db -v $PWD/tables:/srv -v log:/mnt -- python3 -c "$(cat counter.py)"')
    until(lambda: node.succeeds("test -s tables/count"))
    declare_backup(node, include=[node.folder + "/tables"])
    node.sh(f"{RUN}; {RESTORE} $PWD/tables --as $PWD/copy; {RESTORE} volume/log --as copy")
    first, second = map(int, node.sh("cat copy/count; aether run --rm -v copy:/mnt -- cat /mnt/count").split())
    assert first >= second >= first - 1 > 0, (first, second)

    # The disk is not mounted: the backups that have the directory must stay.
    declare_backup(node, include=[node.folder + "/tables"], keep={"last": 1})
    node.sh("mv tables away")
    node.refuses(RUN, "tables (spec.include) is missing")
    same([run["complete"] for run in json.loads(node.sh("aether backup list all -o json"))["items"]], [True, False])


@scenario
def no_link_is_followed_out_of_a_directory(node):
    node.start()
    node.sh("mkdir -p app/inner private target; echo hunter2 >private/key; echo rows >app/table")
    mount(node, "outer", ("app", "/srv"))
    mount(node, "inner", ("app/inner", "/srv"))
    node.sh("ln -s $PWD/private app/link; rmdir app/inner; ln -s $PWD/private app/inner")
    # The repository and the state folder are below the included directory.
    declare_backup(node, include=[node.folder], exclude=[node.folder + "/private", node.folder + "/log"])
    assert "symbolic link" in node.result(RUN).stderr
    same(last_run(node)["problems"], [])
    [snapshot] = json.loads(node.sh("restic --no-cache -r repository snapshots --json --tag role=host"))
    saved = node.sh(f"restic --no-cache -r repository ls {snapshot['id']}")
    assert "app/table" in saved and not any(name in saved for name in ["/key", "/state/", "/repository/"]), saved

    declare_backup(node, include=[node.folder + "/app/inner"])
    assert "symbolic link" in node.result(RUN).stderr
    same(node.sh("restic --no-cache -r repository find --json key | tr -d '[] \n'"), "")

    first = "--from " + json.loads(node.sh("aether backup list all -o json"))["items"][0]["id"]
    node.refuses(f"{RESTORE} $PWD/app/link/key --as $PWD/key {first}", "has no")
    node.refuses(f"{RESTORE} $PWD/app/table --as $PWD/app/link/table {first}", "symbolic link")
    node.refuses(f"{RESTORE} $PWD/app/table --as $PWD/state/table {first}", "belongs to the daemon")
    node.refuses(f"{RESTORE} $PWD/app/table --as table {first}", "an absolute path")
    same(node.sh("ls private"), "key")
    for field, path in [("include", "data"), ("include", "/"), ("include", "/proc/1"), ("exclude", "/a/../b")]:
        backup = document("Backup", "bad", repository="/tmp/x", secret="restic", **{field: [path]})
        node.refuses("aether apply -f -", f"spec.{field}[0]", json.dumps(backup))


@with_both_restics
def one_path_costs_no_other_file(node):
    node.start()
    node.sh("aether volume create data; mkdir -p host/{disk,share}; echo rows >host/table")
    data = f"state/volumes/{node.get('volume data')['metadata']['uid']}/live/files/data"
    nest = "for n in $(seq {}); do mkdir {name}; cd {name}; done; touch end"
    node.sh(f"cd {data}; echo rows >table; ({nest.format(330, name='node_modules')}); {nest.format(600, name='a')}")
    declare_backup(node, include=[node.folder + "/host"], keep={"last": 1})
    result = node.result(RUN)
    assert result.returncode == 0 and "too long or too deep" in result.stderr, result
    result = node.result(f"{RESTORE} volume/data --as copy")
    assert result.returncode == 0 and "lacks files/data/node_modules/" in result.stderr, result
    same(node.sh("aether run --rm -v copy:/srv -- cat /srv/table"), "rows")
    node.sh("aether delete volume data copy --purge")

    # A file system whose server has gone, and a file that cannot be read, as on a failing disk.
    node.sh("""exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 gone host/share
        touch host/disk/broken; mount --bind /sys/class/net/lo/speed host/disk/broken; echo rows >host/disk/good""")
    try:
        node.refuses(RUN, "not saved")
        [problem] = last_run(node)["problems"]
        assert "share (" in problem and "disk/broken (" in problem, problem
        same(len(json.loads(node.sh("aether backup list all -o json"))["items"]), 2)
        node.sh(f"{RESTORE} $PWD/host --as $PWD/restored")
        same(node.sh("cat restored/table restored/disk/good"), "rows\nrows")
    finally:
        node.result("umount -l host/share host/disk/broken")


@scenario
def a_restore_goes_to_another_disk(node):
    node.sh("mkdir disk; mount -t tmpfs none disk; echo rows >disk/table; chown 70:70 disk")
    try:
        node.start()
        declare_backup(node, include=[node.folder + "/disk"])
        node.sh(f"{RUN}; umount disk; mount -t tmpfs none disk; {RESTORE} $PWD/disk")
        same(node.sh("ls -A disk; stat -c %u disk"), "table\n70")
    finally:
        node.result("umount -l disk")


use_private_mounts()
main()
