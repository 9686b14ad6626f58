"""The names of a network's members, which the cluster's DNS answers when Kubernetes runs them."""

import shutil

from kubernetes_pods import IMAGE, backend, serving
from kubernetes_real import KUBELET
from node import Skipped, main, same, scenario, scenarios, until

# Those of the imported file run with their file.
scenarios.clear()


@scenario
def members_find_each_other_by_name(node):
    if KUBELET and not shutil.which("coredns"):
        raise Skipped("CoreDNS comes from conda-forge")
    with backend(node):

        def declare(pod, **network):
            server = serving(f"echo {pod} >/tmp/index.html; httpd -f -p 8000 -h /tmp", name="main", image=IMAGE)
            server["probes"] = {"readiness": {"tcp": 8000}}
            node.apply("Pod", pod, wait=None, containers=[server], network=network)

        def fetch(source, name):
            return node.result(f"aether exec {source} -- wget -qO- http://{name}:8000/")

        declare("client", name="shop")
        declare("db", name="shop", aliases=["store"])
        declare("other", name="lab")
        for name in ["db", "store"]:
            until(lambda name=name: fetch("client", name).stdout == "db\n")
        until(lambda: fetch("other", "other").stdout == "other\n")
        for source, name in [("other", "db"), ("client", "other")]:
            assert "bad address" in fetch(source, name).stderr

        # The name follows a new pod to its address.
        before = node.get("pod db")["status"]["addresses"]
        declare("db", name="shop", aliases=["shelf"])
        until(lambda: node.get("pod db")["status"].get("addresses", before) != before)
        until(lambda: "bad address" in fetch("client", "store").stderr)
        for name in ["db", "shelf"]:
            same(until(lambda name=name: fetch("client", name).stdout), "db\n")


main()
