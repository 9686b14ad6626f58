// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Network: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Network","title":"Network","description":"A bridge network with its own addresses and policy. The owner's cells, machines and agents join it with spec.network.","type":"object","additionalProperties":false,"properties":{"range":{"description":"Private IPv4 network such as 172.28.0.0/16; its first address is the gateway. Default: assigned by the node.","type":"string","minLength":1,"maxLength":18},"ipv6":{"description":"Also give members an IPv6 address. Default: true if range6 is set.","type":"boolean"},"range6":{"description":"IPv6 network such as fd00:1::/64. Default: assigned by the node.","type":"string","minLength":1,"maxLength":49},"local":{"description":"In a cluster, keeps all members on one node, as broadcast and multicast need. Implied by range, range6 and ipv6.","type":"boolean"},"internal":{"description":"Blocks outbound traffic through this network, regardless of its members' egress.","type":"boolean"},"bandwidth":{"description":"Bandwidth limits for each member.","type":"object","additionalProperties":false,"properties":{"ingress":{"description":"Incoming bytes per second, such as 10Mi.","type":["string","integer"],"format":"bytes"},"egress":{"description":"Outgoing bytes per second.","type":["string","integer"],"format":"bytes"}}},"policy":{"description":"Who may open connections to members. Default: all members, and nobody else.","type":"object","additionalProperties":false,"properties":{"default":{"description":"Action for connections between members that match no rule. Default: allow.","type":"string","enum":["allow","deny"]},"rules":{"description":"The first rule that matches decides.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"properties":{"action":{"description":"Action for matching connections. Default: allow.","type":"string","enum":["allow","deny"]},"from":{"description":"Source of the connection. Default: all members.","type":"object","additionalProperties":false,"properties":{"owner":{"description":"Cells of this owner; without network, in any network.","type":"string","minLength":1,"maxLength":253},"network":{"description":"Match members of this other network instead.","type":"string","minLength":1,"maxLength":63},"names":{"description":"Any of these cells, pods, deployments, machines, agents or aliases.","type":"array","minItems":1,"maxItems":64,"items":{"type":"string","minLength":1,"maxLength":253}},"labels":{"description":"Members that have all of these labels.","type":"object","maxProperties":16,"additionalProperties":{"type":"string","maxLength":253}}}},"to":{"description":"Destination of the connection. Default: all members.","type":"object","additionalProperties":false,"properties":{"names":{"description":"Any of these cells, pods, deployments, machines, agents or aliases.","type":"array","minItems":1,"maxItems":64,"items":{"type":"string","minLength":1,"maxLength":253}},"labels":{"description":"Members that have all of these labels.","type":"object","maxProperties":16,"additionalProperties":{"type":"string","maxLength":253}}}},"ports":{"description":"Ports such as 443 or 8000-8100. Default: all.","type":"array","maxItems":64,"items":{"oneOf":[{"type":"integer","minimum":1,"maximum":65535},{"type":"string","minLength":1,"maxLength":11}]}},"protocol":{"description":"Protocol to match. Default: all.","type":"string","enum":["tcp","udp"]}}}}}}}}"##)
    /// A bridge network with its own addresses and policy. The owner's cells, machines and agents join it with spec.network.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(range: String? = nil, ipv6: Bool? = nil, range6: String? = nil, local: Bool? = nil, internal: Bool? = nil, bandwidth: V1.Network.Spec.Bandwidth? = nil, policy: V1.Network.Spec.Policy? = nil) {
        object = [:]
        object.add("range", range)
        object.add("ipv6", ipv6)
        object.add("range6", range6)
        object.add("local", local)
        object.add("internal", `internal`)
        object.add("bandwidth", bandwidth)
        object.add("policy", policy)
      }
      public enum Field: String, CaseIterable, Sendable { case range, ipv6, range6, local, `internal`, bandwidth, policy }
      /// Private IPv4 network such as 172.28.0.0/16; its first address is the gateway. Default: assigned by the node.
      public var range: String? { get { object.value("range") } set { object.set("range", newValue) } }
      /// Also give members an IPv6 address. Default: true if range6 is set.
      public var ipv6: Bool? { get { object.value("ipv6") } set { object.set("ipv6", newValue) } }
      /// IPv6 network such as fd00:1::/64. Default: assigned by the node.
      public var range6: String? { get { object.value("range6") } set { object.set("range6", newValue) } }
      /// In a cluster, keeps all members on one node, as broadcast and multicast need. Implied by range, range6 and ipv6.
      public var local: Bool? { get { object.value("local") } set { object.set("local", newValue) } }
      /// Blocks outbound traffic through this network, regardless of its members' egress.
      public var `internal`: Bool? { get { object.value("internal") } set { object.set("internal", newValue) } }
      /// Bandwidth limits for each member.
      public var bandwidth: V1.Network.Spec.Bandwidth? { get { object.value("bandwidth") } set { object.set("bandwidth", newValue) } }
      /// Who may open connections to members. Default: all members, and nobody else.
      public var policy: V1.Network.Spec.Policy? { get { object.value("policy") } set { object.set("policy", newValue) } }
      public typealias Bandwidth = V1.Cell.Spec.Network.Bandwidth
      public struct Policy: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(default: V1.Network.Spec.Policy.Default? = nil, rules: [V1.Network.Spec.Policy.Rule]? = nil) {
          object = [:]
          object.add("default", `default`)
          object.add("rules", rules)
        }
        public enum Field: String, CaseIterable, Sendable { case `default`, rules }
        /// Action for connections between members that match no rule. Default: allow.
        public var `default`: V1.Network.Spec.Policy.Default? { get { object.value("default") } set { object.set("default", newValue) } }
        /// The first rule that matches decides.
        public var rules: [V1.Network.Spec.Policy.Rule] { get { object.value("rules", or: nil) } set { object.set("rules", newValue) } }
        public enum Default: String, StringEnum {
          case allow = "allow"
          case deny = "deny"
        }
        public struct Rule: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(action: V1.Network.Spec.Policy.Rule.Action? = nil, from: V1.Network.Spec.Policy.Rule.From? = nil, to: V1.Network.Spec.Policy.Rule.To? = nil, ports: [TextOr<Int64>]? = nil, protocol: V1.Network.Spec.Policy.Rule.ProtocolValue? = nil) {
            object = [:]
            object.add("action", action)
            object.add("from", from)
            object.add("to", to)
            object.add("ports", ports)
            object.add("protocol", `protocol`)
          }
          public enum Field: String, CaseIterable, Sendable { case action, from, to, ports, `protocol` }
          /// Action for matching connections. Default: allow.
          public var action: V1.Network.Spec.Policy.Rule.Action? { get { object.value("action") } set { object.set("action", newValue) } }
          /// Source of the connection. Default: all members.
          public var from: V1.Network.Spec.Policy.Rule.From? { get { object.value("from") } set { object.set("from", newValue) } }
          /// Destination of the connection. Default: all members.
          public var to: V1.Network.Spec.Policy.Rule.To? { get { object.value("to") } set { object.set("to", newValue) } }
          /// Ports such as 443 or 8000-8100. Default: all.
          public var ports: [TextOr<Int64>] { get { object.value("ports", or: nil) } set { object.set("ports", newValue) } }
          /// Protocol to match. Default: all.
          public var `protocol`: V1.Network.Spec.Policy.Rule.ProtocolValue? { get { object.value("protocol") } set { object.set("protocol", newValue) } }
          public typealias Action = V1.Network.Spec.Policy.Default
          public struct From: Fields {
            public var object: JSONObject
            public init(object: JSONObject) { self.object = object }
            public init(owner: String? = nil, network: String? = nil, names: [String]? = nil, labels: Members<String>? = nil) {
              object = [:]
              object.add("owner", owner)
              object.add("network", network)
              object.add("names", names)
              object.add("labels", labels)
            }
            public enum Field: String, CaseIterable, Sendable { case owner, network, names, labels }
            /// Cells of this owner; without network, in any network.
            public var owner: String? { get { object.value("owner") } set { object.set("owner", newValue) } }
            /// Match members of this other network instead.
            public var network: String? { get { object.value("network") } set { object.set("network", newValue) } }
            /// Any of these cells, pods, deployments, machines, agents or aliases.
            public var names: [String] { get { object.value("names", or: nil) } set { object.set("names", newValue) } }
            /// Members that have all of these labels.
            public var labels: Members<String> { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
          }
          public struct To: Fields {
            public var object: JSONObject
            public init(object: JSONObject) { self.object = object }
            public init(names: [String]? = nil, labels: Members<String>? = nil) {
              object = [:]
              object.add("names", names)
              object.add("labels", labels)
            }
            public enum Field: String, CaseIterable, Sendable { case names, labels }
            /// Any of these cells, pods, deployments, machines, agents or aliases.
            public var names: [String] { get { object.value("names", or: nil) } set { object.set("names", newValue) } }
            /// Members that have all of these labels.
            public var labels: Members<String> { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
          }
          public typealias ProtocolValue = V1.Cell.Spec.Service.ProtocolValue
        }
      }
    }
    public static let kind = "Network"
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Network.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, range: String? = nil, gateway: String? = nil, range6: String? = nil, gateway6: String? = nil, memberCount: Int64? = nil, members: [V1.Network.Status.Member]? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("range", range)
        object.add("gateway", gateway)
        object.add("range6", range6)
        object.add("gateway6", gateway6)
        object.add("memberCount", memberCount)
        object.add("members", members)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, range, gateway, range6, gateway6, memberCount, members }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.Network.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var range: String? { get { object.value("range") } set { object.set("range", newValue) } }
      public var gateway: String? { get { object.value("gateway") } set { object.set("gateway", newValue) } }
      public var range6: String? { get { object.value("range6") } set { object.set("range6", newValue) } }
      public var gateway6: String? { get { object.value("gateway6") } set { object.set("gateway6", newValue) } }
      public var memberCount: Int64 { get { object.value("memberCount", or: 0) } set { object.set("memberCount", newValue) } }
      public var members: [V1.Network.Status.Member] { get { object.value("members", or: nil) } set { object.set("members", newValue) } }
      public typealias Usage = V1.Cell.Status.Usage
      public struct Member: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, address: String? = nil, address6: String? = nil) {
          object = [:]
          object.add("name", name)
          object.add("address", address)
          object.add("address6", address6)
        }
        public enum Field: String, CaseIterable, Sendable { case name, address, address6 }
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
        public var address6: String? { get { object.value("address6") } set { object.set("address6", newValue) } }
      }
    }
  }
}
