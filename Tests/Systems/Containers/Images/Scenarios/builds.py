"""`aether image build` and `export`, with Buildah as the oracle. No step connects to anything."""

import glob
import json
import os
import shutil

from building import BUILDAH, build, fails, nothing_is_left, put, start, unpacked, user
from node import PATIENCE, PROGRAMS, free_port, main, same, scenario, until, write


@scenario
def same_image_as_buildah(node):
    start(node)
    text = """ARG BASE=box
FROM ${BASE} AS tools
RUN mkdir -p /out/empty /old/sub /gone /again && echo a >/old/sub/a && echo b >/old/b && touch /gone/x /again/x
RUN echo tool >/out/tool && chown 33:50 /out/tool && chmod 4755 /out/tool && ln /out/tool /out/twin && mkfifo /fifo

FROM tools
ARG VERSION=1
ENV A="one two" \\
    # a comment
    B=${VERSION:+v}$VERSION C=${MISSING:-'x y'}
ENV OLD some words
LABEL "a.b"="c d" version=$B
WORKDIR /srv
WORKDIR app
COPY --from=tools /out /opt/
COPY --chown=33:staff src/ lib
COPY --chmod=750 *.txt ./
COPY ["with blank", "/etc/"]
COPY script /bin/
COPY . /all/
ADD packed.tar.xz packed.tar.gz /unpacked/
ADD plain.gz /
RUN mv /old /new && rm /new/b && rm -r /gone /again && mkdir /again && echo "$A $VERSION $PWD" >/again/y
USER web
RUN ["sh", "-c", "id -u >/tmp/id"]
EXPOSE 80 53/udp
STOPSIGNAL SIGQUIT
ENTRYPOINT ["sh", "-c"]
CMD echo "$A"
"""
    ignored = "**/*.log\nsecret\n!secret/public\nDockerfile\n"
    names = [
        "a.txt",
        "b.txt",
        "with blank",
        "script",
        "src/x.c",
        "src/deep/y.log",
        "secret/key",
        "secret/public",
    ]
    put(
        node,
        {"Dockerfile": text, ".dockerignore": ignored, f"src/{'long' * 40}/é": ""}
        | {name: name for name in names},
    )
    node.sh("""cd app; ln -s /etc/shadow src/link; gzip <a.txt >plain.gz
        tar -cJf packed.tar.xz --owner 7 src; tar -czf packed.tar.gz a.txt""")
    assert node.sh("aether image build -q --build-arg VERSION=2 app").startswith(
        "app:latest sha256:"
    )
    node.sh(f"""aether image export app -o app.tar; base=$({BUILDAH} from scratch)
        {BUILDAH} add -q $base box.tar /; {BUILDAH} commit -q --identity-label=false $base box
        {BUILDAH} build -q --pull-never --isolation chroot --identity-label=false --build-arg VERSION=2 -t oci:peer app""")
    ours, configuration = unpacked(node, "docker-archive:app.tar", "ours")
    theirs, expected = unpacked(node, "oci:peer", "theirs")
    # Buildah leaves its mount points in the image.
    leaked = {
        "./dev",
        "./proc",
        "./sys",
        "./etc/hosts",
        "./etc/hostname",
        "./run/resolver",
        "./run/resolver/conf",
    }
    same(ours, {line for line in theirs if not leaked & set(line.split())})
    assert "./opt/tool f 4755 33:50  2" in ours
    configuration["Env"].sort()
    expected["Env"].sort()
    same(configuration, expected)
    same(
        node.sh(
            "aether run --rm app 'cat /new/sub/a /again/*; ls /gone /new/b 2>&-; echo $B'"
        ),
        "a\none two 2 /srv/app\nv2",
    )
    nothing_is_left(node)


@scenario
def mounts_documents_and_links(node):
    start(node)
    put(
        node,
        {
            "in": "bound",
            "tree/bin/extra": "",
            "tree/up/file": "",
            "pkg/a/p.json": "",
            "pkg/a/x.md": "",
        },
    )
    node.sh(f"mkdir outside; ln -s {node.folder}/log app/out; printf hunter2 >token")
    libraries = node.sh("ldd /usr/sbin/setcap | grep -o '/[^ ]*'").split()
    node.sh(
        f"mkdir app/setcap; cp --parents -L /usr/sbin/setcap {' '.join(libraries)} app/setcap"
    )
    text = f"""# syntax=docker/dockerfile:1
FROM box AS parent
ONBUILD RUN echo triggered >/trigger
FROM scratch AS unused
RUN false
FROM parent
ARG WHO=world
COPY <<EOF <<-'RAW' /texts/
hello $WHO
EOF
\thello $WHO
\tRAW
RUN <<EOF
#!/bin/sh -e
ln -s {node.folder}/outside /up
echo changed >>/etc/hosts
EOF
RUN cat <<A >/two && cat <<B >>/two
$WHO
A
b
B
COPY --link tree /
COPY --parents --exclude=*.md pkg/*/* optional* /parents/
RUN --mount=type=cache,target=/var/cache/x,sharing=locked echo kept >/var/cache/x/file
RUN --mount=type=cache,target=/var/cache/x --mount=source=in,target=/in --mount=type=tmpfs,target=/scratch \\
    --mount=from=parent,source=/etc,target=/other,rw touch /scratch/x /other/x /other/passwd && cat /var/cache/x/file /in >/seen
COPY setcap /
RUN setcap cap_net_raw+p /two && ip route | grep -q default
RUN --network=none ! ip route | grep -q default
USER web
RUN --mount=type=secret,id=token,uid=33 --mount=type=secret,id=token,env=T test $(cat /run/secrets/token) = $T -a $http_proxy = p
WORKDIR /home/web
VOLUME /data
HEALTHCHECK --interval=1m30s --retries=2 CMD true
"""
    build(node, text, "--secret id=token,src=token --build-arg http_proxy=p")
    node.sh(
        "aether image export app -o app.tar; ! grep -q -e hunter2 -e http_proxy=p app.tar"
    )
    files, _ = unpacked(node, "oci-archive:app.tar", "ours")
    same(
        node.sh("cd ours/rootfs; cat trigger texts/EOF texts/RAW two seen"),
        "triggered\nhello world\nhello $WHO\nworld\nb\nkept\nbound",
    )
    paths = {line.split()[0] for line in files}
    assert {
        "./usr/bin/extra",
        f".{node.folder}/outside/file",
        "./parents/pkg/a/p.json",
    } <= paths, paths
    assert {"./two cap_net_raw=p", "./home/web d 755 33:34"} <= {
        line.strip() for line in files
    }, files
    leaked = "dev proc sys var in other scratch run/secrets run/resolver etc/hosts etc/hostname parents/pkg/a/x.md"
    same(paths & {"./" + name for name in leaked.split()}, set())
    same(os.listdir(node.folder + "/outside"), [])
    configuration = json.loads(node.sh("aether image list -o json"))["items"][0][
        "configuration"
    ]
    same(
        (
            configuration["volumes"],
            configuration["healthCheck"]["intervalMilliseconds"],
        ),
        (["/data"], 90000),
    )
    # A build that waits for a locked cache goes on when the other one has released it.
    locked = "FROM box\nRUN --mount=type=cache,target=/c,sharing=locked "
    write(
        node.folder + "/holder",
        locked + "touch /c/held; until [ -e /c/go ]; do sleep 0.1; done",
    )
    write(node.folder + "/waiter", locked + "test -e /c/go")
    holder = node.spawn("aether image build -t holder -f holder app >holder.log 2>&1")
    (held,) = until(lambda: glob.glob(node.root + "/images/caches/*/*/files/held"))
    waiter = node.spawn("aether image build -t waiter -f waiter app >waiter.log 2>&1")
    until(lambda: node.succeeds("grep -q 'waiting for a cache' waiter.log"))
    write(os.path.dirname(held) + "/go", "")
    same((holder.wait(PATIENCE), waiter.wait(PATIENCE)), (0, 0))
    fails(node, "FROM box\nCOPY out /", "-:2: out is not in the context")
    fails(node, "FROM box\nCOPY ../token /", "is not in the context")
    fails(
        node,
        "FROM box\nRUN ln -s loop /loop\nCOPY in /loop/",
        "-:3: /loop passes through more than 40",
    )
    fails(node, "FROM box\n\nRUN echo why; exit 7", "why\naether: -:3: RUN failed")
    fails(node, "FROM box\nRUN touch /.wh.x", "start with .wh.")
    fails(node, "FROM box\nRUN --mount=type=secret,id=x,required true", "--secret id=x")
    fails(node, "FROM box AS a\nCOPY --from=a / /", "depends on itself")
    fails(node, "FROM box AS a", "accepted: a", "--target b")
    nothing_is_left(node)


@scenario
def named_contexts(node):
    start(node)
    put(node, {"main": "main"})
    node.sh("""mkdir extra; echo extra >extra/file; touch extra/skipped; echo skipped >extra/.dockerignore
        ln -s ../context/main extra/up""")
    text = """FROM box AS replaced
RUN false
FROM extra AS copied
FROM docker.io/library/alpine:latest
COPY . /main/
COPY --from=Extra . /extra/
COPY --from=replaced file /replaced
COPY --from=copied file /copied
RUN --mount=from=extra,target=/m cat /main/* /extra/file /replaced /copied /m/file >/seen; test ! -e /extra/skipped
"""
    options = "--build-context extra=extra --build-context replaced=./extra --build-context alpine=docker-image://box"
    build(node, text, options)
    same(node.sh("aether run --rm app cat /seen"), "mainextra\nextra\nextra\nextra")
    fails(node, "FROM box\nCOPY --from=extra up /", "up is not in extra", options)
    fails(node, "FROM box", 'the context a is "missing"', "--build-context a=missing")
    fails(
        node, "FROM box", "aether image import", "--build-context a=oci-layout://layout"
    )
    compose = """name: shop
services:
  web:
    build:
      context: app
      dockerfile_inline: "FROM base\\nCOPY --from=extra file /"
      additional_contexts: [base=service:base, extra=../extra]
      platforms: [linux/amd64, linux/arm64]
  base:
    profiles: [never]
    build:
      dockerfile_inline: "FROM box\\nRUN --mount=type=secret,id=key,required cp /run/secrets/key /key"
      secrets: [key]
secrets: {key: {file: app/main}}
"""
    node.sh("mkdir project; mv app project; cat >project/compose.yaml", compose)
    result = node.result("aether compose -f project/compose.yaml build")
    assert (
        result.returncode == 0 and "built for the node's platform only" in result.stderr
    ), result
    same(node.sh("aether run --rm shop-web cat /key /file"), "mainextra")
    node.sh("sed -i s/service:base/service:web/ project/compose.yaml")
    node.refuses(
        "aether compose -f project/compose.yaml build", "built from each other"
    )


@scenario
def outputs(node):
    start(node)
    text = "FROM box\nRUN mkdir /out; echo made >/out/file; chown 33 /out/file; rm /etc/group"
    assert "RUN" in build(node, text, "-o out/all --progress plain").stderr
    same(
        node.sh("cd out/all; cat out/file; readlink bin; stat -c %u out/file; ls etc"),
        "made\nusr/bin\n0\npasswd\nresolv.conf",
    )
    listed = node.sh(
        "aether image build -f - -o - --progress quiet app 2>&1 | tar -tv --numeric-owner out/file",
        text,
    )
    same(listed.split()[:2], ["-rw-r--r--", "33/0"])
    # Such a build does not take the name of the folder from another image.
    node.refuses("aether image export app -o app.tar", "no image")
    build(node, text, "-o type=oci,dest=shop.tar,name=shop")
    same(
        json.loads(node.sh("tar -xOf shop.tar manifest.json"))[0]["RepoTags"],
        ["docker.io/library/shop:latest"],
    )
    same(json.loads(build(node, text, "-o json").stdout)["name"], "app:latest")
    fails(node, text, "aether image push", "-o type=registry")
    fails(node, text, "type=local,dest=DIRECTORY", "-o type=local")
    hinted = build(node, text, "-q --cache-from shop --cache-from type=gha --cache-to type=inline")
    same((hinted.stdout, hinted.stderr.count("has no effect")), (build(node, text, "-q").stdout, 2))
    nothing_is_left(node)


@scenario
def platforms(node):
    start(node)
    own = json.loads(node.sh("aether image list -o json"))["items"][0]["configuration"][
        "architecture"
    ]
    text = """FROM --platform=$BUILDPLATFORM box AS tools
ARG BUILDARCH TARGETPLATFORM TARGETOS TARGETARCH TARGETVARIANT
RUN echo $BUILDARCH $TARGETPLATFORM $TARGETOS $TARGETARCH $TARGETVARIANT >/said
FROM scratch
COPY --from=tools /said /
"""
    spellings = [
        "",
        "--platform linux",
        f"--platform linux/{os.uname().machine} --platform {own}",
    ]
    same(len({build(node, text, options).stdout for options in spellings}), 1)
    build(node, text, "--platform linux/arm -t base")
    build(node, "FROM base\nWORKDIR /srv", "--platform linux/armhf")
    node.sh("aether image export app -o app.tar")
    unpacked(node, "oci-archive:app.tar", "ours")
    same(node.sh("cat ours/rootfs/said"), f"{own} linux/arm/v7 linux arm v7")
    configuration = json.loads(node.sh("skopeo inspect --config oci-archive:app.tar"))
    same((configuration["architecture"], configuration["variant"]), ("arm", "v7"))
    assert (
        f"base is for linux/arm/v7, not for linux/{own}"
        in build(node, "FROM base").stderr
    )
    fails(
        node,
        "FROM base\nRUN true",
        "-:2: RUN cannot execute programs for linux/arm/v7",
        "--platform arm",
    )
    # The tag of an image with several platforms goes on standing for the node's.
    host = f"127.0.0.1:{free_port()}"
    storage = {"filesystem": {"rootdirectory": "blobs"}}
    write(
        node.folder + "/registry.yml",
        json.dumps({"version": 0.1, "storage": storage, "http": {"addr": host}}),
    )
    node.spawn("docker-registry serve registry.yml >/dev/null 2>&1")
    node.sh(f"{BUILDAH} manifest create all")
    for index, platform in enumerate([own, "arm/v6", "arm/v7"]):
        build(node, text, f"--platform {platform} -o type=oci,dest={index}.tar")
        node.sh(f"{BUILDAH} manifest add all oci-archive:{index}.tar")
    until(lambda: node.succeeds(f"curl -s {host}"))
    node.sh(
        f"{BUILDAH} manifest push -q --all --tls-verify=false all docker://{host}/all"
    )
    for platform in [own, "arm/v7", "arm/v6", own]:
        build(node, f"FROM {host}/all", f"--platform {platform} -o out")
        same(node.sh("cat out/said").split()[1], "linux/" + platform)
    fails(
        node, f"FROM --platform=s390x {host}/all", "there is no image for linux/s390x"
    )
    node.sh(f"aether image export {host}/all -o all.tar")
    same(
        json.loads(node.sh("skopeo inspect --config oci-archive:all.tar"))[
            "architecture"
        ],
        own,
    )
    fails(
        node, text, "each under a tag of its own", "--platform linux/amd64,linux/arm64"
    )
    fails(node, text, "accepted: OS/ARCHITECTURE", "--platform linux/z80")


@scenario
def cache_and_interruptions(node):
    start(node)
    put(node, {"a": "1", "b": "1"})
    text = """FROM box AS first
COPY b /
FROM box
RUN true
COPY a /
RUN --mount=type=cache,target=/c cat /proc/sys/kernel/random/uuid >/id
RUN --mount=from=first,source=b,target=/b cp /b /copy
"""
    first = build(node, text)
    same(json.loads(node.sh("aether image list -o json"))["items"][0]["layers"], 4)

    def endless():
        write(
            node.folder + "/endless",
            "FROM box\nRUN sleep 1000 & echo running; sleep 1000",
        )
        child = node.spawn("aether image build -f endless app 2>progress")
        until(lambda: node.succeeds("grep -x running progress && rm progress"))
        return child

    endless().kill()
    nothing_is_left(node)
    child = endless()
    node.kill()
    assert child.wait() != 0
    node.start()
    nothing_is_left(node)
    node.sh("touch -d yesterday app/a app/b; touch app/other")
    again = build(node, text)
    same((again.stdout, again.stderr.count("cached")), (first.stdout, 5))
    put(node, {"b": "2"})
    same(build(node, text).stderr.count("cached"), 3)
    same(node.sh("aether run --rm app cat /copy"), "2")
    node.sh("chmod +x app/a")
    same(build(node, text).stderr.count("cached"), 2)
    same(build(node, text, "--no-cache").stderr.count("cached"), 0)
    # Deeper than a path can name.
    deep = "p=$(seq -s/ 300); mkdir -p $p; for i in $(seq 9); do mkdir -p n/$p; mv 1 n/$p; mv n 1; done"
    fails(node, f"FROM box\nRUN {deep}", "-:2: ")
    node.sh("aether image remove app; aether image prune")
    nothing_is_left(node)
    same(len(os.listdir(node.root + "/images/layers")), 1)
    same(node.sh(f"find {node.root}/images/caches -mindepth 2"), "")


@scenario
def rights_and_limits(node):
    start(node, builds={"cacheSize": "1Mi", "concurrency": 1})
    ada, viewer = user(node, "ada"), user(node, "vic", "--role viewer")
    node.sh(f"{ada} aether image import box.tar")
    text = "FROM box\nRUN cat /proc/self/uid_map; head -c 600000 /dev/zero >/a\nRUN cp /a /b"
    build(node, text, "-t mine")
    same(build(node, text).stderr.count("cached"), 1)
    output = build(node, text, prefix=ada).stderr
    assert "cached" not in output and " 65536" in output, output
    node.refuses(f"{ada} aether image export mine -o x.tar", "no image")
    node.refuses(f"{viewer} aether image export box -o x.tar", "viewer")
    fails(node, text, "viewer", prefix=viewer)
    fails(node, "FROM box\nRUN --network=host true", "namespaces.network", prefix=ada)
    node.sh("aether user quota ada memory=32Mi")
    fails(node, "FROM box\nRUN tail /dev/zero", "memory", prefix=ada)
    node.sh("aether user allow ada --actions get,apply")
    fails(node, "FROM box\nRUN true", "may not exec", prefix=ada)
    # One at a time.
    write(node.folder + "/endless", "FROM box\nRUN echo running; sleep 1000")
    child = node.spawn("aether image build -f endless app 2>first")
    until(lambda: node.succeeds("grep -x running first"))
    waiting = node.spawn("aether image build -f - app <<<'FROM box' >second 2>&1")
    until(lambda: node.succeeds("grep waiting second"))
    child.kill()
    same(waiting.wait(), 0)


@scenario
def no_way_around_approval(node):
    node.start(policy={"approvals": [{"approval": "swarm/release", "owners": ["ci"]}]})
    node.sh("mkdir app")
    fails(
        node,
        "FROM scratch\nRUN true",
        "approval of swarm/release",
        prefix=user(node, "ci"),
    )


@scenario
def without_root(node):
    node.sh(
        "mkdir -p app/bin programs; cp /bin/busybox app/bin; cp $AETHER_INIT programs/aether-init"
    )
    shutil.copy(PROGRAMS + "/aetherd", node.folder + "/programs")
    node.sh("chown -R 65534:65534 .")
    nobody = "setpriv --reuid 65534 --regid 65534 --clear-groups env AETHER_INIT=$PWD/programs/aether-init PATH=programs"
    node.start(prefix=nobody)
    text = """FROM scratch AS one
COPY bin /bin
RUN ["/bin/busybox", "--install", "-s", "/bin"]
RUN mkdir /d /e && echo x >/d/old && echo y >/e/f && echo z >/shadow && chmod 0 /shadow
RUN rm -r /d && mkdir /d && touch /d/new && mv /e /moved
"""
    build(node, text)
    same(
        node.sh("aether run --rm app sh -c 'ls /d; cat /moved/f /shadow'"), "new\ny\nz"
    )
    fails(node, text + "RUN false", "--network host")
    node.sh("mkdir marked; touch marked/file; chmod 444 marked/file")
    os.setxattr(node.folder + "/marked/file", "user.note", b"kept")
    node.sh("tar --xattrs -cf marked.tar -C marked .; aether image import marked.tar")
    file = node.sh("realpath state/images/layers/*/files/file")
    same(
        (os.getxattr(file, "user.note"), os.stat(file).st_mode & 0o777),
        (b"kept", 0o444),
    )
    build(node, text + "RUN true", "--network host")
    same(
        node.sh("aether image export app | tar -xO manifest.json | grep -c app:latest"),
        "1",
    )
    node.kill()
    node.sh(f"{nobody} aetherd end-work --root {node.root}")


main()
