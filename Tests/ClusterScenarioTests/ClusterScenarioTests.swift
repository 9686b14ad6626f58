import PythonPeer
import Testing

/// Several daemons as one cluster, on a real etcd, and against a strict Kubernetes API server.
///
/// One scenario alone: `AETHER_PROGRAMS=.build/debug .build/venv/bin/python3 Tests/EndToEndTests/Programs/FILE NAME`.
@Suite(.serialized) struct ClusterScenarioTests {
  /// The longest come first.
  @Test func scenarios() throws {
    let files = [
      "cluster_content.py", "cluster_planes.py", "cluster_link.py", "cluster_forwarding.py", "cluster_placement.py",
      "kubernetes_pods.py", "kubernetes_agents.py", "etcd_store.py", "kubernetes_deploy.py",
    ]
    #expect(try PythonPeer.failing(scenarios: files, atOnce: 3) == [])
  }
}
