"""The files in deploy/, without a cluster."""

import shutil

import yaml
from kubernetes_server import kubernetes
from node import PROJECT, Skipped, free_port, main, same, scenario, until

CHART = PROJECT + "/deploy/helm/aether"
TEMPLATE = f"KUBECONFIG=/dev/null helm template aether {CHART} --namespace aether"
REPLICATED = "--set replicas=3,keySecret=key,etcd.endpoints={https://etcd.test:2379},etcd.tlsSecret=etcd"


def objects(text):
    items = filter(None, yaml.safe_load_all(text))
    return {(item["kind"], item["metadata"].get("namespace"), item["metadata"]["name"]): item for item in items}


def kustomized(node):
    return objects(node.sh(f"KUBECONFIG=/dev/null kubectl kustomize {PROJECT}/deploy/kustomize"))


def configuration(found):
    return yaml.safe_load(found["ConfigMap", "aether", "aether"]["data"]["aetherd.yaml"])


@scenario
def the_daemon_runs_with_the_configuration_and_the_rights(node):
    found = kustomized(node)
    settings = configuration(found)
    with kubernetes(node, found["Role", "aether-work", "aether"]["rules"]) as cluster:
        settings["kubernetes"] |= {"kubeconfig": cluster.kubeconfig, "namespace": cluster.namespace}
        settings["cluster"] |= {"listen": f"127.0.0.1:{free_port()}", "name": "aether-0"}
        node.start(**settings)
        until(lambda: '"connected": true' in node.result("aether get node kubernetes -o json").stdout)
        same(node.get("node aether-0")["status"]["kinds"], ["App", "Automaton", "Wire"])
        daemon = found["StatefulSet", "aether", "aether"]["spec"]["template"]["spec"]["containers"][0]
        same(daemon["image"], settings["kubernetes"]["image"])
        same(daemon["image"].split(":")[1], node.sh("aetherd version").split()[1])
        for probe in ["startupProbe", "livenessProbe", "readinessProbe"]:
            node.sh(
                f"curl -sf --cacert state/pki/bundle.pem https://127.0.0.1:{node.port}{daemon[probe]['httpGet']['path']}"
            )


@scenario
def the_chart_agrees_with_kustomize(node):
    if not shutil.which("helm"):
        raise Skipped("Helm is not installed")
    node.sh(f"KUBECONFIG=/dev/null helm lint --strict {CHART}")
    charted, base = objects(node.sh(TEMPLATE)), kustomized(node)
    # Helm leaves the release's namespace to its user, and restarts pods by a checksum.
    del base["Namespace", None, "aether"]
    del charted["StatefulSet", "aether", "aether"]["spec"]["template"]["metadata"]["annotations"]
    same(charted.keys(), base.keys())
    for key, item in base.items():
        same(charted[key], item)
    node.refuses(TEMPLATE + " --set replicas=2", "needs etcd.endpoints and keySecret")
    node.refuses(TEMPLATE + " --set work.namespace=aether", "must differ")
    settings = configuration(objects(node.sh(f"{TEMPLATE} {REPLICATED},configuration.log.level=debug")))
    same(
        (settings["store"]["etcd"]["endpoints"], settings["log"]),
        (["https://etcd.test:2379"], {"format": "json", "level": "debug"}),
    )


main()
