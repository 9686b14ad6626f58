// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct ClusterPlace: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(clustered: Bool, role: String, node: String? = nil, leader: String? = nil, connected: Bool? = nil, problem: String? = nil, etcd: V1.EtcdStatus? = nil) {
      object = [:]
      object.add("clustered", clustered)
      object.add("role", role)
      object.add("node", node)
      object.add("leader", leader)
      object.add("connected", connected)
      object.add("problem", problem)
      object.add("etcd", etcd)
    }
    public enum Field: String, CaseIterable, Sendable { case clustered, role, node, leader, connected, problem, etcd }
    public var clustered: Bool { get { object.value("clustered", or: nil) } set { object.set("clustered", newValue) } }
    public var role: String { get { object.value("role", or: nil) } set { object.set("role", newValue) } }
    /// The name of this node
    public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
    /// Absent while it is not connected
    public var leader: String? { get { object.value("leader") } set { object.set("leader", newValue) } }
    /// Whether it is the leader or connected to the leader
    public var connected: Bool? { get { object.value("connected") } set { object.set("connected", newValue) } }
    /// Why it is not connected
    public var problem: String? { get { object.value("problem") } set { object.set("problem", newValue) } }
    public var etcd: V1.EtcdStatus? { get { object.value("etcd") } set { object.set("etcd", newValue) } }
  }
  /// Only for administrators, on a control plane that runs etcd
  public struct EtcdStatus: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(members: [V1.EtcdMember], quorum: Bool, warning: String? = nil, failure: String? = nil) {
      object = [:]
      object.add("members", members)
      object.add("quorum", quorum)
      object.add("warning", warning)
      object.add("failure", failure)
    }
    public enum Field: String, CaseIterable, Sendable { case members, quorum, warning, failure }
    /// Empty while this host's member does not answer
    public var members: [V1.EtcdMember] { get { object.value("members", or: nil) } set { object.set("members", newValue) } }
    public var quorum: Bool { get { object.value("quorum", or: nil) } set { object.set("quorum", newValue) } }
    /// Present if the number of members is unsafe, or this host has lost its member's address
    public var warning: String? { get { object.value("warning") } set { object.set("warning", newValue) } }
    /// Why this host's member does not run, if that is known
    public var failure: String? { get { object.value("failure") } set { object.set("failure", newValue) } }
  }
  public struct EtcdMember: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, address: String, learner: Bool? = nil) {
      object = [:]
      object.add("name", name)
      object.add("address", address)
      object.add("learner", learner)
    }
    public enum Field: String, CaseIterable, Sendable { case name, address, learner }
    /// The name of its node; empty until it has started
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// HOST:PORT, at which the other members reach it
    public var address: String { get { object.value("address", or: nil) } set { object.set("address", newValue) } }
    /// Whether it is still catching up, and does not vote
    public var learner: Bool? { get { object.value("learner") } set { object.set("learner", newValue) } }
  }
  public struct ClusterInit: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String? = nil, address: String? = nil, listen: String? = nil) {
      object = [:]
      object.add("name", name)
      object.add("address", address)
      object.add("listen", listen)
    }
    public enum Field: String, CaseIterable, Sendable { case name, address, listen }
    /// Name of the node; default: the host name
    public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
    /// Host name or IP address at which other control planes reach this one
    public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
    /// ADDRESS:PORT of its Node API
    public var listen: String? { get { object.value("listen") } set { object.set("listen", newValue) } }
  }
  public struct QuorumRecovery: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(node: String, revision: Int64, removed: [String]) {
      object = [:]
      object.add("node", node)
      object.add("revision", revision)
      object.add("removed", removed)
    }
    public enum Field: String, CaseIterable, Sendable { case node, revision, removed }
    public var node: String { get { object.value("node", or: nil) } set { object.set("node", newValue) } }
    /// The store is kept at least up to this revision
    public var revision: Int64 { get { object.value("revision", or: nil) } set { object.set("revision", newValue) } }
    /// The other control planes
    public var removed: [String] { get { object.value("removed", or: nil) } set { object.set("removed", newValue) } }
  }
  public struct KeyRotationStart: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(started: Bool, clusterKey: Bool? = nil) {
      object = [:]
      object.add("started", started)
      object.add("clusterKey", clusterKey)
    }
    public enum Field: String, CaseIterable, Sendable { case started, clusterKey }
    /// False if a rotation was in progress already
    public var started: Bool { get { object.value("started", or: nil) } set { object.set("started", newValue) } }
    /// Whether the cluster key was replaced, which needs etcd and no cluster.keyFile
    public var clusterKey: Bool? { get { object.value("clusterKey") } set { object.set("clusterKey", newValue) } }
  }
  public struct KeyRotationStatus: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(step: String? = nil, pending: [V1.KeyRotationStatus.PendingItem]) {
      object = [:]
      object.add("step", step)
      object.add("pending", pending)
    }
    public enum Field: String, CaseIterable, Sendable { case step, pending }
    /// Whether nodes are learning the new CA, or getting certificates from it
    public var step: String? { get { object.value("step") } set { object.set("step", newValue) } }
    /// The nodes that have not completed the step
    public var pending: [V1.KeyRotationStatus.PendingItem] { get { object.value("pending", or: nil) } set { object.set("pending", newValue) } }
    public struct PendingItem: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(node: String, reason: String) {
        object = [:]
        object.add("node", node)
        object.add("reason", reason)
      }
      public enum Field: String, CaseIterable, Sendable { case node, reason }
      public var node: String { get { object.value("node", or: nil) } set { object.set("node", newValue) } }
      public var reason: String { get { object.value("reason", or: nil) } set { object.set("reason", newValue) } }
    }
  }
  public struct JoinTokenRequest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(lifetimeSeconds: Int64? = nil, uses: Int64? = nil, labels: Members<String>? = nil, controlPlane: Bool? = nil) {
      object = [:]
      object.add("lifetimeSeconds", lifetimeSeconds)
      object.add("uses", uses)
      object.add("labels", labels)
      object.add("controlPlane", controlPlane)
    }
    public enum Field: String, CaseIterable, Sendable { case lifetimeSeconds, uses, labels, controlPlane }
    /// Default 3600
    public var lifetimeSeconds: Int64? { get { object.value("lifetimeSeconds") } set { object.set("lifetimeSeconds", newValue) } }
    /// Number of hosts that may join; default 1
    public var uses: Int64? { get { object.value("uses") } set { object.set("uses", newValue) } }
    /// Labels for the nodes that join with the token
    public var labels: Members<String> { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
    /// For additional control planes; needs etcd
    public var controlPlane: Bool? { get { object.value("controlPlane") } set { object.set("controlPlane", newValue) } }
  }
  public struct JoinToken: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String, token: String? = nil, uses: Int64, expiresAt: Timestamp, labels: V1.Labels, controlPlane: Bool, createdBy: String) {
      object = [:]
      object.add("id", id)
      object.add("token", token)
      object.add("uses", uses)
      object.add("expiresAt", expiresAt)
      object.add("labels", labels)
      object.add("controlPlane", controlPlane)
      object.add("createdBy", createdBy)
    }
    public enum Field: String, CaseIterable, Sendable { case id, token, uses, expiresAt, labels, controlPlane, createdBy }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var token: String? { get { object.value("token") } set { object.set("token", newValue) } }
    /// Remaining uses
    public var uses: Int64 { get { object.value("uses", or: nil) } set { object.set("uses", newValue) } }
    public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
    public var labels: V1.Labels { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
    public var controlPlane: Bool { get { object.value("controlPlane", or: nil) } set { object.set("controlPlane", newValue) } }
    public var createdBy: String { get { object.value("createdBy", or: nil) } set { object.set("createdBy", newValue) } }
  }
  public struct ClusterJoin: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(token: String, name: String? = nil, labels: Members<String>? = nil, through: [String]? = nil, listen: String? = nil, address: String? = nil) {
      object = [:]
      object.add("token", token)
      object.add("name", name)
      object.add("labels", labels)
      object.add("through", through)
      object.add("listen", listen)
      object.add("address", address)
    }
    public enum Field: String, CaseIterable, Sendable { case token, name, labels, through, listen, address }
    public var token: String { get { object.value("token", or: nil) } set { object.set("token", newValue) } }
    /// Name of the node; default: the host name
    public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
    public var labels: Members<String> { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
    /// HOST:PORT, used instead of the addresses that the control planes advertise
    public var through: [String] { get { object.value("through", or: nil) } set { object.set("through", newValue) } }
    /// For a control plane: ADDRESS:PORT of its Node API
    public var listen: String? { get { object.value("listen") } set { object.set("listen", newValue) } }
    /// For a control plane that runs etcd: host name or IP address at which the others reach it
    public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
  }
  public struct ClusterChange: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(node: String, removed: Bool? = nil) {
      object = [:]
      object.add("node", node)
      object.add("removed", removed)
    }
    public enum Field: String, CaseIterable, Sendable { case node, removed }
    public var node: String { get { object.value("node", or: nil) } set { object.set("node", newValue) } }
    /// After leaving: whether the cluster has removed the Node
    public var removed: Bool? { get { object.value("removed") } set { object.set("removed", newValue) } }
  }
  public struct ClusterRecovery: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(nodes: [String], items: [V1.ClusterRecovery.Item]) {
      object = [:]
      object.add("nodes", nodes)
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case nodes, items }
    /// The workers that were waiting
    public var nodes: [String] { get { object.value("nodes", or: nil) } set { object.set("nodes", newValue) } }
    public var items: [V1.ClusterRecovery.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(owner: String, kind: String, name: String, node: String, change: String, rivals: [String], kept: Bool) {
        object = [:]
        object.add("owner", owner)
        object.add("kind", kind)
        object.add("name", name)
        object.add("node", node)
        object.add("change", change)
        object.add("rivals", rivals)
        object.add("kept", kept)
      }
      public enum Field: String, CaseIterable, Sendable { case owner, kind, name, node, change, rivals, kept }
      public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var node: String { get { object.value("node", or: nil) } set { object.set("node", newValue) } }
      /// How the resource has changed since the backup
      public var change: String { get { object.value("change", or: nil) } set { object.set("change", newValue) } }
      /// Other nodes that have data under the same name
      public var rivals: [String] { get { object.value("rivals", or: nil) } set { object.set("rivals", newValue) } }
      /// Whether this copy is kept; otherwise the node deletes it
      public var kept: Bool { get { object.value("kept", or: nil) } set { object.set("kept", newValue) } }
    }
  }
  public struct ClusterSpread: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.ClusterSpread.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.ClusterSpread.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(owner: String, name: String, node: String, leaving: Bool) {
        object = [:]
        object.add("owner", owner)
        object.add("name", name)
        object.add("node", node)
        object.add("leaving", leaving)
      }
      public enum Field: String, CaseIterable, Sendable { case owner, name, node, leaving }
      public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
      /// Of the replica's cell
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var node: String { get { object.value("node", or: nil) } set { object.set("node", newValue) } }
      /// Whether its replacement had been requested before
      public var leaving: Bool { get { object.value("leaving", or: nil) } set { object.set("leaving", newValue) } }
    }
  }
  public struct NodeDowntime: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.NodeDowntime.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.NodeDowntime.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(owner: String, name: String, reason: String) {
        object = [:]
        object.add("owner", owner)
        object.add("name", name)
        object.add("reason", reason)
      }
      public enum Field: String, CaseIterable, Sendable { case owner, name, reason }
      public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
      /// The name of the replica's cell
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// Why its successor cannot start first
      public var reason: String { get { object.value("reason", or: nil) } set { object.set("reason", newValue) } }
    }
  }
  public struct NodeAmounts: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(cpu: Int64, memory: Int64, workloads: Int64) {
      object = [:]
      object.add("cpu", cpu)
      object.add("memory", memory)
      object.add("workloads", workloads)
    }
    public enum Field: String, CaseIterable, Sendable { case cpu, memory, workloads }
    /// Thousandths of a core
    public var cpu: Int64 { get { object.value("cpu", or: nil) } set { object.set("cpu", newValue) } }
    /// Bytes
    public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
    public var workloads: Int64 { get { object.value("workloads", or: nil) } set { object.set("workloads", newValue) } }
  }
  public struct ListJoinTokensAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.JoinToken]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.JoinToken] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
}
