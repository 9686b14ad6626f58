"""Lists that show all owners, and the commands that people know from Docker."""

import json
import subprocess

from node import Collected, main, same, scenario, until, write


def import_box(node, prefix=""):
    node.sh(
        f"mkdir -p files/bin; cp /bin/busybox files/bin; tar -C files -cf box.tar .; {prefix} aether image import box.tar --name box"
    )


@scenario
def every_list_can_show_all_owners(node):
    node.start()
    node.sh("aether user add ada")
    ada = f"AETHER_TOKEN={node.sh('aether user token ada')}"
    same(node.result("aether ps").stderr.count("other owners"), 0)
    import_box(node, ada)
    web = {"image": "box", "command": "/bin/busybox sleep 999", "x-aether": {"services": [{"name": "api", "port": 80}]}}
    write(node.folder + "/compose.yaml", json.dumps({"name": "shop", "services": {"web": web}}))
    node.sh(f"export {ada}; aether compose up -d; aether volume create data; aether volume create old")
    node.sh(f"export {ada}; aether volume restore old box.tar; aether volume delete old")
    lists = {
        "ps": "shop-web", "top": "shop-web", "get pods": "shop-web", "volume ls": "data", "network ls": "shop-default",
        "image ls": "box", "trash ls": "volume/old", "compose ls": "shop", "discover": "api",
    }  # fmt: skip
    for command, name in lists.items():
        own = node.result(f"aether {command}")
        assert name not in own.stdout and "other owners (ada)" in own.stderr and "-A" in own.stderr, own
        for option in ["-A", "--owner '*'"]:
            rows = until(lambda line=f"aether {command} {option}": node.sh(line).splitlines()[1:])
            assert any(row.startswith("ada ") and name in row for row in rows), (command, rows)
        for quiet in [f"aether {command} -o json", f"aether {command} --owner ada", f"{ada} aether {command}"]:
            assert "other owners" not in node.result(quiet).stderr, quiet
        node.refuses(f"{ada} aether {command} -A", "requires the role admin")
    same(node.result("aether get pods -l tier=none; aether ps machines").stderr.count("other owners"), 0)
    same(node.sh("aether ps -A -o name shop-web"), "pod/shop-web")
    same({item["owner"] for item in json.loads(node.sh("aether top -A -o json"))["items"]}, {"ada"})
    same(node.sh("aether swarm list -A").split()[0], "OWNER")

    watches = [
        Collected(node.spawn(f"aether {command} -A", stdout=subprocess.PIPE).stdout)
        for command in ["get volumes -w", "watch volumes"]
    ]
    node.sh(f"{ada} aether volume create later")
    for watch in watches:
        watch.until(lambda line: "ada " in line and "later" in line)


@scenario
def several_images_in_one_archive(node):
    node.start()
    import_box(node)
    for name in ["shop", "blog"]:
        write(node.folder + "/files/Dockerfile", f"FROM box\nCOPY <<END /name\n{name}\nEND\n")
        node.sh(f"aether build -q -t {name}:1 files")
    node.sh("aether tag shop:1 shop:2; aether tag shop:1 shop:3; aether save -o all.tar shop:1 blog:1 shop:2 blog:1")
    same(node.sh("tar -tf all.tar | sort | uniq -d"), "")
    entries = json.loads(node.sh("tar -xOf all.tar manifest.json"))
    same([len(entry["RepoTags"]) for entry in entries], [2, 1])
    node.refuses("aether save -o none.tar shop:1 absent", "no image absent")
    node.sh("aether rmi shop:1 shop:2 shop:3 blog:1; aether image import all.tar")
    names = sorted(row.split()[0] for row in node.sh("aether images").splitlines()[1:])
    same(names, ["blog:1", "box:latest", "shop:1", "shop:2"])
    for name in ["shop", "blog"]:
        same(node.sh(f"aether run --rm {name}:1 /bin/busybox cat /name"), name)


@scenario
def short_verbs_of_docker(node):
    node.start()
    import_box(node)
    write(node.folder + "/files/Dockerfile", "FROM box\nENV A=1\n")
    node.sh(
        "aether build -q -t shop:1 files; aether tag shop:1 shop:2; aether save -o shop.tar shop:1; aether history shop:1"
    )
    same([row.split()[0] for row in node.sh("aether images shop").splitlines()[1:]], ["shop:1", "shop:2"])
    node.sh("aether rmi shop:2; aether image rm -f $(aether image ls -q shop); aether image prune -f")
    same([row.split()[0] for row in node.sh("aether image ls").splitlines()[1:]], ["box:latest"])
    node.refuses("aether pull --platform linux/z80 box", 'platform is "linux/z80"')

    node.sh(
        "aether network create --subnet 172.28.0.0/24 --internal --label tier=back used; aether network create spare"
    )
    same(node.get("network used")["spec"], {"range": "172.28.0.0/24", "internal": True})
    node.refuses("aether network create used", "already exists")
    node.sh(
        "aether volume create spare; aether run -d --name web --network used -v used:/data box /bin/busybox sleep 999; aether stop web"
    )
    assert "cell web" in node.sh("aether volume inspect used") and "172.28.0.0/24" in node.sh(
        "aether network inspect used"
    )
    same(node.sh("aether volume prune -f"), "volume spare is unused")
    assert node.sh("aether volume prune -a", "n\n").endswith("nothing was deleted")
    same(node.sh("aether volume prune -af; aether network prune -f"), "volume spare deleted\nnetwork spare deleted")
    same(node.sh("aether volume ls -o name; aether network ls -o name"), "volume used\nnetwork used")
    usage = {item["type"]: item for item in json.loads(node.sh("aether system df -o json"))["items"]}
    same([usage["images"]["count"], usage["volumes"]["count"], usage["images"]["bytes"] > 0], [1, 1, True])

    for command, advice in [
        ("image prune -af", "aether image rm IMAGE"),
        ("login ghcr.io", "aether secret create NAME --registry HOST"),
        ("login -u ada --password-stdin ghcr.io", "aether secret create NAME --registry HOST"),
        ("logout", "aether secret delete"),
        ("system prune -a", "aether image prune"),
        ("container ls -a", "aether ps"),
        ("stats", "aether top"),
        ("load -i shop.tar", "aether image import"),
        ("network connect used web", "spec.network"),
    ]:
        node.refuses("aether " + command, advice)


main()
