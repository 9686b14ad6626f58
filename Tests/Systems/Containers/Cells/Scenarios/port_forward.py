"""aether port-forward."""

from forwarded import PROCESS, ask, check_connections, descriptors, forwarding, stall
from node import free_port, main, same, scenario, until


@scenario
def connections_follow_a_deployment(node):
    node.start()
    node.apply("Deployment", "web", process=PROCESS, rollout={"minReady": "10ms"})
    before, wanted = descriptors(node), free_port()
    child, ports, errors = forwarding(node, f"aether port-forward web {wanted}:80 :81 :82", 3)
    same(ports[80], wanted)
    same(ask(ports[82], b""), b"")
    errors.until(lambda line: "nothing accepts connections on port 82" in line)
    with stall(ports[80]):
        check_connections(ports, b"v1-1")
        node.refuses(f"aether port-forward web {wanted}:80", "is in use")
        child.kill()
        until(lambda: descriptors(node) <= before)

    child, ports, errors = forwarding(node, "aether port-forward web :80 --address 127.0.0.1", 1)
    node.sh("aether restart web; aether rollout status web")
    same(ask(ports[80], b"n"), b"v2-1")
    errors.until(lambda line: "now forwarding to web/v2-1" in line)
    node.kill()
    same(ask(ports[80], b"n"), b"")
    node.start()
    until(lambda: ask(ports[80], b"n") == b"v2-1")


@scenario
def pods_cells_and_who_may(node):
    node.start()
    node.apply("Pod", "shop", hostname="shop", containers=[{"name": "api"} | PROCESS])
    for name in ["shop", "shop/api", "shop/v1-1"]:
        same(ask(forwarding(node, f"aether port-forward {name} :80", 1)[1][80], b"n"), b"shop")
    for ports in ["0", "70000", "1:2:3", "80:", "http"]:
        node.refuses(f"aether port-forward shop {ports}", "accepted: 8080, 9000:8080 or :8080")
    node.refuses("aether port-forward shop :80 --address example", "accepted: an IP address")
    node.refuses("aether port-forward nothing :80", "nothing")
    for name, role, status in [("ada", "", "404"), ("eve", "--role viewer", "403")]:
        token = node.sh(f"aether user add {name} {role} >&2; aether user token {name}")
        url = f"https://127.0.0.1:{node.port}/v1/cells/shop%2Fv1-1/port-forward?port=80"
        same(node.sh(f"curl -sk -o /dev/null -w '%{{http_code}}' -H 'Authorization: Bearer {token}' '{url}'"), status)


if __name__ == "__main__":
    main()
