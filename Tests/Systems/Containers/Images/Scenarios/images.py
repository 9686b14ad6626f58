"""Images from archives and a registry, and `aether run`."""

import os
import signal
import subprocess

from node import free_port, main, read, same, scenario, until, write


def image(node, configuration="", layers=0):
    """Writes box.tar, as `docker save` does, and the layout `oci`."""
    node.sh(f"""mkdir -p files/bin files/etc files/www; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        printf 'root:x:0:0::/root:\\nweb:x:33:34::/www:\\n' >files/etc/passwd; echo hello >files/www/index.html; touch files/old
        umoci init --layout oci; umoci new --image oci:1; umoci insert --image oci:1 files /
        umoci insert --image oci:1 --whiteout /old
        for i in $(seq {layers}); do echo $i >n; umoci insert --image oci:1 n /n/$i; done
        umoci config --image oci:1 --config.env A=image {configuration}
        skopeo copy -q oci:oci:1 docker-archive:box.tar:box:latest""")


def nothing_is_left(node):
    until(lambda: not node.get("cells")["items"])
    until(
        lambda: (
            not os.listdir(node.root + "/images/snapshots")
            + os.listdir(node.root + "/images/new")
            + node.groups()
        )
    )


@scenario
def options_as_people_know_them(node):
    image(node)
    node.start()
    same(
        node.sh(
            "aether run --rm box.tar sh -c 'echo $A; touch /new; ls /old /new || exit 7'",
            status=7,
        ),
        "image\n/new",
    )
    run = "aether run --rm --name same --pull never"
    same(node.sh(f"{run} box ls /new", status=1), "")
    node.sh(f"head -c 20000000 /dev/urandom >data; {run} -i box cat <data | cmp - data")
    assert "/dev/pts/0" in node.sh(f"script -qec '{run} -it box tty' /dev/null")
    write(node.folder + "/env", "\ufeffB=b c\r\n# no\r\nA=file\r\n")
    same(
        node.sh(
            f"C=c {run} --env-file env -e A=a=1 -e C -u web -w /www box sh -c 'echo $A $B $C $PWD $(id -g)'"
        ),
        "a=1 b c c /www 34",
    )
    node.sh(
        f"mkdir out; {run} -v ./out:/out/ box sh -c 'echo x >/out/x; chown web /out/x'"
    )
    same(os.stat(node.folder + "/out/x").st_uid, 33)
    node.refuses(f"{run} -v ./out:/out:ro box touch /out/y", "Read-only")
    node.refuses(f"{run} --read-only box touch /y", "Read-only")
    node.refuses(f"{run} --memory 16M --cpus .5 box tail /dev/zero", "out of memory")
    # Written files are on the disk, not in the cell's memory.
    node.sh(f"{run} -m 32m box dd if=/dev/zero of=/big bs=1M count=64")
    same(
        node.sh(
            f"{run} -w /new/dir box sh -c 'chown web /dev/stdout && echo $PWD $HOSTNAME'"
        ),
        "/new/dir same",
    )
    node.sh(f"{run} box missing", status=127)
    node.refuses(f"{run} box", "command")
    node.refuses(f"{run} -u nobody box true", "no user")
    node.refuses(f"{run} other true", "other")
    node.refuses(f"{run} bxo.tar true", "No such file")
    node.refuses(f"{run} -p 80:x box true", "--publish")
    node.refuses(f"{run} -d box missing", "missing")
    node.sh(f"{run} -d box true")
    nothing_is_left(node)


@scenario
def more_options_of_docker(node):
    image(node)
    node.start()
    node.sh("aether image import box.tar; mkdir a,b; echo bound >a,b/file")

    def run(options, script):
        return node.sh(f"aether run --rm {options} box sh -e -c '{script}'").split()

    capabilities = "grep CapEff /proc/self/status | cut -f2"
    same(run("--cap-drop all --cap-add CAP_chown", capabilities), ["0000000000000001"])
    same(
        run("--cap-add NET_ADMIN --cap-drop NET_RAW", capabilities),
        ["00000000800415fb"],
    )
    same(run("--cap-drop NET_RAW -u web", capabilities), ["0" * 16])
    same(
        run(
            "--device /dev/zero:/dev/other:rwm --shm-size 8m --tmpfs /t:rw,size=2m --ulimit nofile=100:200 "
            "--sysctl net.core.somaxconn=77 --group-add 44 --domainname example.org --security-opt seccomp=unconfined "
            "--platform linux --mount type=tmpfs,dst=/m,tmpfs-size=1m",
            "head -c 3 /dev/other | wc -c; for d in /dev/shm /t /m; do echo $(($(stat -f -c %b*%S $d) >> 20)); done; "
            "ulimit -Sn; ulimit -Hn; cat /proc/sys/net/core/somaxconn /proc/sys/kernel/domainname; id -G; "
            "grep Seccomp: /proc/self/status | cut -f2",
        ),
        ["3", "8", "2", "1", "100", "200", "77", "example.org", "0", "44", "0"],
    )
    run("--mount src=data,target=/d", "mkdir /d/sub; echo kept >/d/sub/file")
    same(
        run(
            """--mount 'type=bind,"source=a,b",target=/b,ro' --mount src=data,dst=/s,volume-subpath=sub -v data:/d:ro,z """
            "--add-host db:192.0.2.7 --net back --network-alias me",
            "cat /b/file /s/file; touch /b/x /d/x 2>&1 | grep -c Read-only; nslookup -type=a db | grep -o 192.0.2.7",
        ),
        ["bound", "kept", "2", "192.0.2.7"],
    )
    same(run("--uts host", "hostname"), [os.uname().nodename])
    # After the image they are the program's.
    same(
        node.sh("aether run --rm --entrypoint echo box --device cuda -l"),
        "--device cuda -l",
    )

    labels = "-l tier=web --label 'rule=Host(`a`)' --annotation note=x"
    node.sh(
        f"aether run --name front {labels} -m 64m --memory-swap 64m -c 512 --memory-reservation 32m box true"
    )
    node.sh(
        f"aether run -d --name back {labels} --restart on-failure:2 --stop-signal rtmax-1 --stop-timeout 60 "
        "--log-opt max-size=1m --health-cmd 'test -e /well' --health-start-period 1h --health-start-interval 100ms box "
        "sh -c 'trap \"exit 42\" 63; touch /up; sleep 999 & wait'"
    )
    cells = node.get("cells -l tier=web")["items"]
    same(
        [cell["metadata"]["annotations"] for cell in cells],
        [{"note": "x", "rule": "Host(`a`)"}] * 2,
    )
    same(
        cells[1]["spec"]["limits"],
        {"memory": 64 << 20, "memoryLow": 32 << 20, "cpuWeight": 50},
    )
    spec = node.get("process back/main")["spec"]
    same(
        (spec["restart"], spec["log"]),
        ({"policy": "onFailure", "limit": 2}, {"maxSize": 1 << 20}),
    )
    node.sh("aether wait process back/main --for phase=Unready")
    node.sh(
        "aether exec back -- sh -c 'until cp /up /well; do sleep 0.1; done'; aether wait process back/main --for ready"
    )
    node.sh(
        "aether stop process back/main; aether wait process back/main --for phase=Stopped"
    )
    same(node.get("process back/main")["status"]["lastExit"]["exitCode"], 42)

    checked = "FROM box\nHEALTHCHECK --interval=10ms --timeout=9h CMD touch /checked\n"
    node.sh("aether image build -f - -t checked a,b", checked)
    node.sh("aether run --rm checked true; aether run -d --name off --no-healthcheck checked sleep 999")
    assert "probes" not in node.get("process off/main")["spec"]
    node.sh("aether run -d --name on checked sleep 999; aether wait process on/main --for ready")
    node.sh("aether exec on -- test -e /checked")

    for options, message in [
        ("--device /dev/zero:r", "cannot be read-only"),
        ("--cap-drop NETRAW", '--cap-drop is "NETRAW"'),
        ("--mount type=bind,target=/x", "a source that exists"),
        ("--mount type=tmpfs,target=/x,readonly", "for type=tmpfs, the fields"),
        ("--add-host db", "NAME:ADDRESS"),
        ("--network container:back", "declare both in a pod"),
        ("--ulimit nofile", "NAME=SOFT[:HARD]"),
        ("--label aether/set=x", "does not begin with aether/"),
        ("--platform linux/s390x", "nothing is emulated"),
        ("--memory-swap 1g", "needs --memory"),
        ("--stop-signal HUP", "needs -d"),
        ("-d --stop-signal RTMIN+31", "a signal such as"),
        ("-d --health-retries 2", "needs --health-cmd"),
    ]:
        node.refuses(f"aether run {options} box true", message)


@scenario
def configuration_of_the_image(node):
    port = free_port()
    image(
        node,
        "--config.entrypoint sh --config.entrypoint=-c --config.cmd 'echo $PWD $HOME; grep CapEff /proc/self/status' "
        f"--config.user web --config.workingdir /not/there --config.stopsignal rtmin+3 --config.exposedports {port}/tcp",
        layers=110,
    )
    node.start()
    same(node.sh("aether run --rm ./oci"), "/not/there /www\nCapEff:\t" + "0" * 16)
    node.sh("aether image import - <box.tar")
    same(node.sh("aether run --rm box 'ls /n | wc -l'"), "110")
    same(node.sh("aether run --rm --entrypoint echo box --unknown -p"), "--unknown -p")
    node.sh("install -d -o 33 out")
    node.sh(
        f"aether run -dP --name web -v ./out:/out box 'trap \"echo stopped >/out/end; exit\" 37; httpd -fp {port} -h /www & wait'"
    )
    until(lambda: node.succeeds(f"curl -sf 127.0.0.1:{port} | grep hello"))
    node.sh("aether delete cell web")
    nothing_is_left(node)
    same(read(node.folder + "/out/end"), "stopped")


@scenario
def ends_of_a_run_in_the_foreground(node):
    image(node)
    node.start()
    port = free_port()

    def serve(options):
        command = "trap 'exit 9' INT; touch /kept; httpd -p 80 -h /www; echo up; while sleep 0.1; do :; done"
        child = node.spawn(
            f'aether run box.tar -p {port}:80 {options} sh -c "{command}" 2>/dev/null',
            stdout=subprocess.PIPE,
        )
        same(child.stdout.readline(), "up\n")
        same(node.sh(f"curl -s 127.0.0.1:{port}"), "hello")
        return child

    child = serve("--name kept")
    node.refuses(f"aether run box -p {port}:80 true", "belongs to cell kept")
    node.refuses("aether run --rm --name kept box true", "exists")
    child.send_signal(signal.SIGINT)
    same(child.wait(), 9)
    child = serve("--rm -i </dev/zero")
    same(node.sh("aether exec kept -- sh -c 'ls /kept; pidof httpd || true'"), "/kept")
    node.sh("aether delete cell kept")
    child.kill()
    nothing_is_left(node)
    serve("--rm")
    node.kill()
    node.start()
    nothing_is_left(node)


@scenario
def registry_and_secrets(node):
    image(node)
    host = f"127.0.0.1:{free_port()}"
    node.sh(
        """perl -e 'print "ada:", crypt("sesame", q($2b$04$abcdefghijklmnopqrstuu)), "\\n"' >users"""
    )
    write(
        node.folder + "/registry.yml",
        f"{{version: 0.1, storage: {{filesystem: {{rootdirectory: blobs}}}}, http: {{addr: '{host}'}}, "
        "auth: {htpasswd: {realm: test, path: users}}}",
    )
    node.spawn("docker-registry serve registry.yml >/dev/null 2>&1")
    until(
        lambda: node.succeeds(
            f"skopeo copy --dest-tls-verify=false --dest-creds ada:sesame oci:oci:1 docker://{host}/box:1"
        )
    )
    node.start(images={"registries": {host: {"plainHTTP": True}}})
    node.sh(f"aether image pull {host}/box:1", status=6)
    node.sh(f"aether secret create login --registry {host} --username ada", "sesame")
    node.sh("aether secret create db password=- user=shop", "hunter2-value")
    node.apply(
        "Cell",
        "shop",
        root={"image": f"{host}/box:1"},
        mounts=[{"secret": "db", "target": "/run/db"}],
    )
    check = '[ "$P" = "$(cat /run/db/password)" ] && echo ${#P} $(cat /run/db/user) >/ok; sleep 1000'
    node.apply(
        "Process",
        "shop/main",
        args=["sh", "-c", check],
        environment={"P": {"secret": "db", "key": "password"}},
    )
    same(
        node.sh(
            f"aether run --rm --secret db --secret P=db:user {host}/box:1 sh -c 'echo $P; ls /run/secrets/db'"
        ),
        "shop\npassword\nuser",
    )
    node.sh(f"aether image list | grep box:1; aether image remove {host}/box:1")
    node.kill()
    node.start()
    assert node.sh("aether image prune").startswith("0 images")
    same(node.sh("aether exec shop -- cat /ok /www/index.html"), "13 shop\nhello")
    node.holds_nowhere("hunter2-value", "sesame")
    node.sh("aether delete cell shop")
    nothing_is_left(node)
    assert node.sh("aether image prune").startswith("0 images")
    assert node.sh("aether trash purge cell/shop >&2; aether image prune").startswith(
        "1 image "
    )
    same(os.listdir(node.root + "/images/layers"), [])


@scenario
def users_who_are_not_administrators(node):
    image(node)
    node.start(policy={"access": [{"users": ["ada"], "names": ["ada-*"]}]})
    token = node.sh("aether user add ada >/dev/null; aether user token ada")
    run = f"AETHER_TOKEN={token} aether --server https://127.0.0.1:{node.port} --ca state/pki/bundle.pem run --rm"
    same(node.sh(f"{run} --name ada-1 box.tar id -u"), "0")
    node.refuses(f"{run} --name other box true", "policy.access")
    node.refuses(f"{run} --name ada-1 -v /etc:/x box true", "administrators")
    node.refuses(f"{run} --name ada-1 ./files true", "admin")
    node.sh(f"{run} --name ada-1 --cap-drop NET_RAW box true")
    for option in [
        "--cap-add SYS_ADMIN",
        "--device /dev/zero",
        "--mount type=bind,src=/etc,dst=/x",
        "--pid host",
    ]:
        node.refuses(f"{run} --name ada-1 {option} box true", "administrators")
    assert "box" not in node.sh("aether image list")
    node.sh("aether --owner ada secret create db password=x")
    node.refuses(f"{run} --name ada-1 --secret db box true", "policy.access")
    node.refuses(f"{run} --name ada-1 --secret P=db:password box true", "policy.access")


@scenario
def links_of_an_image_give_nothing_of_the_node(node):
    image(node)
    node.start()
    for link, target, message in [
        # A setting of the cell's own namespace, which stands for those of the machine.
        ("etc/hostname", "/proc/sys/kernel/domainname", "/etc/hostname"),
        ("dev", "www", "/dev"),
        ("proc", "www", "/proc"),
        ("etc/passwd", "/proc/self/root/real", "no user"),
    ]:
        node.sh(
            f"rm -rf bad; cp -a files bad; cp bad/etc/passwd bad/real; ln -sfn {target} bad/{link}"
        )
        node.refuses("aether run --rm -u web ./bad true", message)


@scenario
def archives_with_equal_names(node):
    image(node)
    node.start()
    node.sh(
        "umoci config --image oci:1 --config.env A=new; skopeo copy -q oci:oci:1 docker-archive:new.tar:box:latest"
    )
    node.sh(
        "for file in box.tar 'box.tar --name kept' new.tar box.tar; do aether image import $file; done"
    )
    same(node.sh("aether run --rm box sh -c 'echo $A'"), "image")
    node.sh("aether run -d --name new new.tar sleep 1000")
    assert node.get("cell new")["spec"]["root"]["image"].startswith("sha256:")
    before = node.get("process new/main")
    node.apply("Process", "new/main", **before["spec"], capabilities=[])
    until(
        lambda: (
            node.get("process new/main")["status"].get("pid")
            not in [None, before["status"]["pid"]]
        )
    )


main()
