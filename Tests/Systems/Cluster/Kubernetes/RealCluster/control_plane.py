"""Like real_cluster.py, but the cluster has no node: the scenarios bring their own.

Usage: control_plane.py FOLDER_OF_PROGRAMS COMMAND...

With AETHER_TEST_SIMULATED_NODES, it is set up for simulated_kubelets.py, and the requests of service accounts are
recorded in the file audit.jsonl of its folder.
"""

import os

from real_cluster import ADDRESS, Cluster, main

THREE_NODES = ["n1", "n2", "n3"]
AUDIT_POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitStages": ["ResponseStarted", "ResponseComplete"],
    "rules": [{"level": "Metadata", "userGroups": ["system:serviceaccounts"]}, {"level": "None"}],
}


class ControlPlane(Cluster):
    def start(self):
        self.share_folder()
        self.add_network()
        # Without an address of its own, a bridge takes that of a port, which changes as nodes come and go.
        self.node.sh(f"""ip link set node address 02:00:00:00:00:01
            ip route add 10.99.0.0/24 dev node src {ADDRESS}""")
        self.make_credentials()
        if os.environ.get("AETHER_TEST_SIMULATED_NODES"):
            self.start_for_simulated_nodes()
        else:
            self.start_control_plane(manager={"node-monitor-grace-period": "40s"})
            self.add_classes(THREE_NODES)
        self.wait("kubectl get serviceaccount default")

    def start_for_simulated_nodes(self):
        server = {
            "audit-policy-file": self.file("audit-policy.json", AUDIT_POLICY),
            "audit-log-path": "audit.jsonl",
            "audit-log-maxsize": 2000,
        }
        if self.minor >= 30:
            # The server then passes a WebSocket on to the kubelet, instead of translating it to SPDY.
            server["feature-gates"] = "TranslateStreamCloseWebsocketRequests=false"
        # The cluster's data need not outlive a crash, and its programs may use memory to save time.
        self.node.environment |= {"ETCD_UNSAFE_NO_FSYNC": "true", "GOGC": "300"}
        # At their default rates, the controllers would need several minutes to bind the claims.
        rates = {"kube-api-qps": 500, "kube-api-burst": 1000}
        self.start_control_plane(server=server, scheduler=rates, manager=rates)


if __name__ == "__main__":
    main(ControlPlane)
