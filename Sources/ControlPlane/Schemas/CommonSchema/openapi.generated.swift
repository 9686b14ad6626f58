// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import JSON
import Model

extension V1 {
  public typealias Labels = Members<String>
  /// `admin`, `viewer`, or roles from the daemon's policy
  public typealias Roles = [String]
  public struct NewUser: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, roles: V1.Roles? = nil, team: V1.Team? = nil) {
      object = [:]
      object.add("name", name)
      object.add("roles", roles)
      object.add("team", team)
    }
    public enum Field: String, CaseIterable, Sendable { case name, roles, team }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var roles: V1.Roles { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
    public var team: V1.Team? { get { object.value("team") } set { object.set("team", newValue) } }
  }
  /// The owner whose resources the user shares
  public typealias Team = String
  public struct UserTeam: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(team: V1.Team? = nil) {
      object = [:]
      object.add("team", team)
    }
    public enum Field: String, CaseIterable, Sendable { case team }
    public var team: V1.Team? { get { object.value("team") } set { object.set("team", newValue) } }
  }
  /// As in `policy.access` of the configuration
  public struct AccessRule: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(actions: [String]? = nil, kinds: [String]? = nil, names: [String]? = nil, owners: [String]? = nil) {
      object = [:]
      object.add("actions", actions)
      object.add("kinds", kinds)
      object.add("names", names)
      object.add("owners", owners)
    }
    public enum Field: String, CaseIterable, Sendable { case actions, kinds, names, owners }
    public var actions: [String] { get { object.value("actions", or: nil) } set { object.set("actions", newValue) } }
    public var kinds: [String] { get { object.value("kinds", or: nil) } set { object.set("kinds", newValue) } }
    public var names: [String] { get { object.value("names", or: nil) } set { object.set("names", newValue) } }
    public var owners: [String] { get { object.value("owners", or: nil) } set { object.set("owners", newValue) } }
  }
  public typealias AccessRules = [V1.AccessRule]
  public struct UserAccess: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(access: V1.AccessRules) {
      object = [:]
      object.add("access", access)
    }
    public enum Field: String, CaseIterable, Sendable { case access }
    public var access: V1.AccessRules { get { object.value("access", or: nil) } set { object.set("access", newValue) } }
  }
  public struct Caller: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, owner: String, team: V1.Team? = nil, roles: [String], access: V1.AccessRules) {
      object = [:]
      object.add("name", name)
      object.add("owner", owner)
      object.add("team", team)
      object.add("roles", roles)
      object.add("access", access)
    }
    public enum Field: String, CaseIterable, Sendable { case name, owner, team, roles, access }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// The owner whose resources the request acts on
    public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
    public var team: V1.Team? { get { object.value("team") } set { object.set("team", newValue) } }
    public var roles: [String] { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
    public var access: V1.AccessRules { get { object.value("access", or: nil) } set { object.set("access", newValue) } }
  }
  public typealias Rights = Members<[String]>
  public struct AuditPage: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.AuditPage.Item], continue: String? = nil) {
      object = [:]
      object.add("items", items)
      object.add("continue", `continue`)
    }
    public enum Field: String, CaseIterable, Sendable { case items, `continue` }
    public var items: [V1.AuditPage.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    /// Absent if there are no older entries
    public var `continue`: String? { get { object.value("continue") } set { object.set("continue", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(time: String, user: String? = nil, owner: String? = nil, requestId: String? = nil, remote: String? = nil, method: String? = nil, path: String? = nil, status: Int64? = nil, micros: Int64? = nil, refusal: String? = nil, app: String? = nil, event: String? = nil, detail: String? = nil, lost: Int64? = nil) {
        object = [:]
        object.add("time", time)
        object.add("user", user)
        object.add("owner", owner)
        object.add("requestId", requestId)
        object.add("remote", remote)
        object.add("method", method)
        object.add("path", path)
        object.add("status", status)
        object.add("micros", micros)
        object.add("refusal", refusal)
        object.add("app", app)
        object.add("event", event)
        object.add("detail", detail)
        object.add("lost", lost)
      }
      public enum Field: String, CaseIterable, Sendable { case time, user, owner, requestId, remote, method, path, status, micros, refusal, app, event, detail, lost }
      public var time: String { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
      public var user: String? { get { object.value("user") } set { object.set("user", newValue) } }
      public var owner: String? { get { object.value("owner") } set { object.set("owner", newValue) } }
      public var requestId: String? { get { object.value("requestId") } set { object.set("requestId", newValue) } }
      public var remote: String? { get { object.value("remote") } set { object.set("remote", newValue) } }
      public var method: String? { get { object.value("method") } set { object.set("method", newValue) } }
      public var path: String? { get { object.value("path") } set { object.set("path", newValue) } }
      public var status: Int64? { get { object.value("status") } set { object.set("status", newValue) } }
      public var micros: Int64? { get { object.value("micros") } set { object.set("micros", newValue) } }
      public var refusal: String? { get { object.value("refusal") } set { object.set("refusal", newValue) } }
      public var app: String? { get { object.value("app") } set { object.set("app", newValue) } }
      public var event: String? { get { object.value("event") } set { object.set("event", newValue) } }
      public var detail: String? { get { object.value("detail") } set { object.set("detail", newValue) } }
      public var lost: Int64? { get { object.value("lost") } set { object.set("lost", newValue) } }
    }
  }
  /// Quotas by name: an amount, `unlimited`, or null to use the configured value
  public typealias QuotaChanges = JSON
  public struct UserRoles: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(roles: V1.Roles? = nil) {
      object = [:]
      object.add("roles", roles)
    }
    public enum Field: String, CaseIterable, Sendable { case roles }
    public var roles: V1.Roles { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
  }
  public struct User: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, roles: V1.Roles, team: V1.Team? = nil, access: V1.AccessRules? = nil, createdAt: Timestamp, tokens: [V1.User.Token]) {
      object = [:]
      object.add("name", name)
      object.add("roles", roles)
      object.add("team", team)
      object.add("access", access)
      object.add("createdAt", createdAt)
      object.add("tokens", tokens)
    }
    public enum Field: String, CaseIterable, Sendable { case name, roles, team, access, createdAt, tokens }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var roles: V1.Roles { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
    public var team: V1.Team? { get { object.value("team") } set { object.set("team", newValue) } }
    public var access: V1.AccessRules { get { object.value("access", or: nil) } set { object.set("access", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    public var tokens: [V1.User.Token] { get { object.value("tokens", or: nil) } set { object.set("tokens", newValue) } }
    public struct Token: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(id: String, createdAt: Timestamp, expiresAt: Timestamp) {
        object = [:]
        object.add("id", id)
        object.add("createdAt", createdAt)
        object.add("expiresAt", expiresAt)
      }
      public enum Field: String, CaseIterable, Sendable { case id, createdAt, expiresAt }
      public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
      public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
      public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
    }
  }
  public struct UserList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.User], removed: [V1.UserList.RemovedItem]? = nil) {
      object = [:]
      object.add("items", items)
      object.add("removed", removed)
    }
    public enum Field: String, CaseIterable, Sendable { case items, removed }
    public var items: [V1.User] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    /// The users who were removed and have not been added again
    public var removed: [V1.UserList.RemovedItem] { get { object.value("removed", or: nil) } set { object.set("removed", newValue) } }
    public struct RemovedItem: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, removedAt: Timestamp) {
        object = [:]
        object.add("name", name)
        object.add("removedAt", removedAt)
      }
      public enum Field: String, CaseIterable, Sendable { case name, removedAt }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var removedAt: Timestamp { get { object.value("removedAt", or: nil) } set { object.set("removedAt", newValue) } }
    }
  }
  public struct RemovedUser: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, workloads: [V1.UserWorkload]? = nil) {
      object = [:]
      object.add("name", name)
      object.add("workloads", workloads)
    }
    public enum Field: String, CaseIterable, Sendable { case name, workloads }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var workloads: [V1.UserWorkload] { get { object.value("workloads", or: nil) } set { object.set("workloads", newValue) } }
  }
  public struct UserWorkloadList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.UserWorkload]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.UserWorkload] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct UserWorkload: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(owner: String, kind: String, name: String, stopped: Bool, stoppable: Bool, forbiddenFields: [String], problem: String? = nil) {
      object = [:]
      object.add("owner", owner)
      object.add("kind", kind)
      object.add("name", name)
      object.add("stopped", stopped)
      object.add("stoppable", stoppable)
      object.add("forbiddenFields", forbiddenFields)
      object.add("problem", problem)
    }
    public enum Field: String, CaseIterable, Sendable { case owner, kind, name, stopped, stoppable, forbiddenFields, problem }
    /// The user, or their team
    public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// Whether its spec stops it
    public var stopped: Bool { get { object.value("stopped", or: nil) } set { object.set("stopped", newValue) } }
    /// Whether its kind can be stopped. Otherwise only deleting it ends it.
    public var stoppable: Bool { get { object.value("stoppable", or: nil) } set { object.set("stoppable", newValue) } }
    /// The fields that need a permission on the node which the owner does not have
    public var forbiddenFields: [String] { get { object.value("forbiddenFields", or: nil) } set { object.set("forbiddenFields", newValue) } }
    /// Why this request could not stop it
    public var problem: String? { get { object.value("problem") } set { object.set("problem", newValue) } }
  }
  public struct UserTokenRequest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(lifetimeSeconds: Int64? = nil) {
      object = [:]
      object.add("lifetimeSeconds", lifetimeSeconds)
    }
    public enum Field: String, CaseIterable, Sendable { case lifetimeSeconds }
    public var lifetimeSeconds: Int64 { get { object.value("lifetimeSeconds", or: 2592000) } set { object.set("lifetimeSeconds", newValue) } }
  }
  public struct IssuedToken: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(token: String, id: String, expiresAt: Timestamp) {
      object = [:]
      object.add("token", token)
      object.add("id", id)
      object.add("expiresAt", expiresAt)
    }
    public enum Field: String, CaseIterable, Sendable { case token, id, expiresAt }
    public var token: String { get { object.value("token", or: nil) } set { object.set("token", newValue) } }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
  }
  public struct RevokedTokens: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(revoked: Int64) {
      object = [:]
      object.add("revoked", revoked)
    }
    public enum Field: String, CaseIterable, Sendable { case revoked }
    public var revoked: Int64 { get { object.value("revoked", or: nil) } set { object.set("revoked", newValue) } }
  }
  public struct CertificateList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.CertificateList.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.CertificateList.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, serial: String, createdAt: Timestamp, expiresAt: Timestamp) {
        object = [:]
        object.add("name", name)
        object.add("serial", serial)
        object.add("createdAt", createdAt)
        object.add("expiresAt", expiresAt)
      }
      public enum Field: String, CaseIterable, Sendable { case name, serial, createdAt, expiresAt }
      /// The holder: `ci`, or `node/worker-1`
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var serial: String { get { object.value("serial", or: nil) } set { object.set("serial", newValue) } }
      public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
      public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
    }
  }
  public struct CertificateRequest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, kind: String? = nil, form: String? = nil, hosts: [String]? = nil, lifetimeSeconds: Int64? = nil, request: String) {
      object = [:]
      object.add("name", name)
      object.add("kind", kind)
      object.add("form", form)
      object.add("hosts", hosts)
      object.add("lifetimeSeconds", lifetimeSeconds)
      object.add("request", request)
    }
    public enum Field: String, CaseIterable, Sendable { case name, kind, form, hosts, lifetimeSeconds, request }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var kind: String { get { object.value("kind", or: "client") } set { object.set("kind", newValue) } }
    /// `aurae`: names and extensions as in Aurae's certificates
    public var form: String { get { object.value("form", or: "aether") } set { object.set("form", newValue) } }
    /// Names and addresses of a node, for its clients
    public var hosts: [String] { get { object.value("hosts", or: nil) } set { object.set("hosts", newValue) } }
    public var lifetimeSeconds: Int64 { get { object.value("lifetimeSeconds", or: 7776000) } set { object.set("lifetimeSeconds", newValue) } }
    /// PKCS #10 signing request in PEM
    public var request: String { get { object.value("request", or: nil) } set { object.set("request", newValue) } }
  }
  public struct IssuedCertificate: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String, name: String, serial: String, expiresAt: Timestamp, certificate: String, authority: String) {
      object = [:]
      object.add("id", id)
      object.add("name", name)
      object.add("serial", serial)
      object.add("expiresAt", expiresAt)
      object.add("certificate", certificate)
      object.add("authority", authority)
    }
    public enum Field: String, CaseIterable, Sendable { case id, name, serial, expiresAt, certificate, authority }
    /// SPIFFE ID
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    /// User name of the holder
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var serial: String { get { object.value("serial", or: nil) } set { object.set("serial", newValue) } }
    public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
    /// PEM
    public var certificate: String { get { object.value("certificate", or: nil) } set { object.set("certificate", newValue) } }
    /// The daemon's CA certificates in PEM
    public var authority: String { get { object.value("authority", or: nil) } set { object.set("authority", newValue) } }
  }
  public struct CertificateStatus: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(serial: String, revoked: Bool, revokedAt: Timestamp? = nil) {
      object = [:]
      object.add("serial", serial)
      object.add("revoked", revoked)
      object.add("revokedAt", revokedAt)
    }
    public enum Field: String, CaseIterable, Sendable { case serial, revoked, revokedAt }
    public var serial: String { get { object.value("serial", or: nil) } set { object.set("serial", newValue) } }
    public var revoked: Bool { get { object.value("revoked", or: nil) } set { object.set("revoked", newValue) } }
    public var revokedAt: Timestamp? { get { object.value("revokedAt") } set { object.set("revokedAt", newValue) } }
  }
  public struct DaemonCertificates: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(trustDomain: String, certificate: String, authority: String, renewalAt: Timestamp) {
      object = [:]
      object.add("trustDomain", trustDomain)
      object.add("certificate", certificate)
      object.add("authority", authority)
      object.add("renewalAt", renewalAt)
    }
    public enum Field: String, CaseIterable, Sendable { case trustDomain, certificate, authority, renewalAt }
    public var trustDomain: String { get { object.value("trustDomain", or: nil) } set { object.set("trustDomain", newValue) } }
    /// PEM, followed by certificates that chain to earlier CAs
    public var certificate: String { get { object.value("certificate", or: nil) } set { object.set("certificate", newValue) } }
    /// The CA certificates to trust, in PEM
    public var authority: String { get { object.value("authority", or: nil) } set { object.set("authority", newValue) } }
    /// When the daemon renews a certificate next
    public var renewalAt: Timestamp { get { object.value("renewalAt", or: nil) } set { object.set("renewalAt", newValue) } }
  }
  public struct Upstream: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(request: String, inUse: Bool, certificates: String? = nil, expiresAt: Timestamp? = nil) {
      object = [:]
      object.add("request", request)
      object.add("inUse", inUse)
      object.add("certificates", certificates)
      object.add("expiresAt", expiresAt)
    }
    public enum Field: String, CaseIterable, Sendable { case request, inUse, certificates, expiresAt }
    /// A signing request for the key of the daemon's CA, in PEM
    public var request: String { get { object.value("request", or: nil) } set { object.set("request", newValue) } }
    /// False without a chain, and if the chain has expired or is for an earlier key
    public var inUse: Bool { get { object.value("inUse", or: nil) } set { object.set("inUse", newValue) } }
    /// The chain, in PEM
    public var certificates: String? { get { object.value("certificates") } set { object.set("certificates", newValue) } }
    /// When the chain expires
    public var expiresAt: Timestamp? { get { object.value("expiresAt") } set { object.set("expiresAt", newValue) } }
  }
  public struct UpstreamCertificates: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(certificates: String) {
      object = [:]
      object.add("certificates", certificates)
    }
    public enum Field: String, CaseIterable, Sendable { case certificates }
    /// In PEM: the certificate for the daemon's CA, further intermediate certificates, and the roots
    public var certificates: String { get { object.value("certificates", or: nil) } set { object.set("certificates", newValue) } }
  }
  public struct Rotation: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(authority: Bool? = nil) {
      object = [:]
      object.add("authority", authority)
    }
    public enum Field: String, CaseIterable, Sendable { case authority }
    /// Also replace the CA key
    public var authority: Bool { get { object.value("authority", or: false) } set { object.set("authority", newValue) } }
  }
  public struct Manifest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(apiVersion: String? = nil, kind: String, metadata: V1.Manifest.Metadata, spec: JSON? = nil) {
      object = [:]
      object.add("apiVersion", apiVersion)
      object.add("kind", kind)
      object.add("metadata", metadata)
      object.add("spec", spec)
    }
    public enum Field: String, CaseIterable, Sendable { case apiVersion, kind, metadata, spec }
    public var apiVersion: String? { get { object.value("apiVersion") } set { object.set("apiVersion", newValue) } }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var metadata: V1.Manifest.Metadata { get { object.value("metadata", or: nil) } set { object.set("metadata", newValue) } }
    public var spec: JSON? { get { object.value("spec") } set { object.set("spec", newValue) } }
    public struct Metadata: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, labels: V1.Labels? = nil, annotations: V1.Labels? = nil, approval: String? = nil, placement: V1.NodePlacement? = nil) {
        object = [:]
        object.add("name", name)
        object.add("labels", labels)
        object.add("annotations", annotations)
        object.add("approval", approval)
        object.add("placement", placement)
      }
      public enum Field: String, CaseIterable, Sendable { case name, labels, annotations, approval, placement }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var labels: V1.Labels { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
      public var annotations: V1.Labels { get { object.value("annotations", or: nil) } set { object.set("annotations", newValue) } }
      /// The swarm that must approve every change, such as swarm/grants
      public var approval: String? { get { object.value("approval") } set { object.set("approval", newValue) } }
      public var placement: V1.NodePlacement? { get { object.value("placement") } set { object.set("placement", newValue) } }
    }
  }
  /// Which nodes of a cluster the workload may run on
  public struct NodePlacement: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(node: String? = nil, selector: String? = nil, tolerations: [String]? = nil, spreadGroup: String? = nil, spreadBy: String? = nil, onNodeLoss: String? = nil, moveAfter: String? = nil) {
      object = [:]
      object.add("node", node)
      object.add("selector", selector)
      object.add("tolerations", tolerations)
      object.add("spreadGroup", spreadGroup)
      object.add("spreadBy", spreadBy)
      object.add("onNodeLoss", onNodeLoss)
      object.add("moveAfter", moveAfter)
    }
    public enum Field: String, CaseIterable, Sendable { case node, selector, tolerations, spreadGroup, spreadBy, onNodeLoss, moveAfter }
    /// Run only on this node
    public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
    /// Node label selector, such as zone=a,!spot
    public var selector: String? { get { object.value("selector") } set { object.set("selector", newValue) } }
    /// Tolerated taints: KEY, KEY=VALUE or *
    public var tolerations: [String] { get { object.value("tolerations", or: nil) } set { object.set("tolerations", newValue) } }
    /// Resources with the same group are kept apart
    public var spreadGroup: String? { get { object.value("spreadGroup") } set { object.set("spreadGroup", newValue) } }
    /// Node label whose values the workload is spread across
    public var spreadBy: String? { get { object.value("spreadBy") } set { object.set("spreadBy", newValue) } }
    public var onNodeLoss: String? { get { object.value("onNodeLoss") } set { object.set("onNodeLoss", newValue) } }
    /// How long the node must be down before the workload moves; default 60s
    public var moveAfter: String? { get { object.value("moveAfter") } set { object.set("moveAfter", newValue) } }
  }
  public typealias Manifests = [V1.Manifest]
  public struct Resource: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(apiVersion: String, kind: String, metadata: V1.Resource.Metadata, spec: JSON, status: JSON) {
      object = [:]
      object.add("apiVersion", apiVersion)
      object.add("kind", kind)
      object.add("metadata", metadata)
      object.add("spec", spec)
      object.add("status", status)
    }
    public enum Field: String, CaseIterable, Sendable { case apiVersion, kind, metadata, spec, status }
    public var apiVersion: String { get { object.value("apiVersion", or: nil) } set { object.set("apiVersion", newValue) } }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var metadata: V1.Resource.Metadata { get { object.value("metadata", or: nil) } set { object.set("metadata", newValue) } }
    public var spec: JSON { get { object.value("spec", or: nil) } set { object.set("spec", newValue) } }
    public var status: JSON { get { object.value("status", or: nil) } set { object.set("status", newValue) } }
    public struct Metadata: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, owner: String, labels: V1.Labels? = nil, annotations: V1.Labels? = nil, approval: String? = nil, placement: V1.NodePlacement? = nil, uid: String, generation: Int64, revision: Int64, createdAt: Timestamp, deletedAt: Timestamp? = nil, finalizers: [String]? = nil) {
        object = [:]
        object.add("name", name)
        object.add("owner", owner)
        object.add("labels", labels)
        object.add("annotations", annotations)
        object.add("approval", approval)
        object.add("placement", placement)
        object.add("uid", uid)
        object.add("generation", generation)
        object.add("revision", revision)
        object.add("createdAt", createdAt)
        object.add("deletedAt", deletedAt)
        object.add("finalizers", finalizers)
      }
      public enum Field: String, CaseIterable, Sendable { case name, owner, labels, annotations, approval, placement, uid, generation, revision, createdAt, deletedAt, finalizers }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
      public var labels: V1.Labels { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
      public var annotations: V1.Labels { get { object.value("annotations", or: nil) } set { object.set("annotations", newValue) } }
      /// The swarm that must approve every change, such as swarm/grants
      public var approval: String? { get { object.value("approval") } set { object.set("approval", newValue) } }
      public var placement: V1.NodePlacement? { get { object.value("placement") } set { object.set("placement", newValue) } }
      public var uid: String { get { object.value("uid", or: nil) } set { object.set("uid", newValue) } }
      public var generation: Int64 { get { object.value("generation", or: nil) } set { object.set("generation", newValue) } }
      public var revision: Int64 { get { object.value("revision", or: nil) } set { object.set("revision", newValue) } }
      public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
      public var deletedAt: Timestamp? { get { object.value("deletedAt") } set { object.set("deletedAt", newValue) } }
      public var finalizers: [String] { get { object.value("finalizers", or: nil) } set { object.set("finalizers", newValue) } }
    }
  }
  public struct ResourceList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.Resource], revision: Int64, continue: String? = nil) {
      object = [:]
      object.add("items", items)
      object.add("revision", revision)
      object.add("continue", `continue`)
    }
    public enum Field: String, CaseIterable, Sendable { case items, revision, `continue` }
    public var items: [V1.Resource] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    /// Watch from this revision to miss no change
    public var revision: Int64 { get { object.value("revision", or: nil) } set { object.set("revision", newValue) } }
    public var `continue`: String? { get { object.value("continue") } set { object.set("continue", newValue) } }
  }
  public struct ApplyResults: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(approvals: [String]? = nil, results: [V1.ApplyResults.Result], pruned: [V1.ApplyResults.PrunedItem]? = nil) {
      object = [:]
      object.add("approvals", approvals)
      object.add("results", results)
      object.add("pruned", pruned)
    }
    public enum Field: String, CaseIterable, Sendable { case approvals, results, pruned }
    /// With dryRun: who would have to approve it, such as swarm/grants
    public var approvals: [String] { get { object.value("approvals", or: nil) } set { object.set("approvals", newValue) } }
    public var results: [V1.ApplyResults.Result] { get { object.value("results", or: nil) } set { object.set("results", newValue) } }
    /// With prune: the members of the set that the request does not declare
    public var pruned: [V1.ApplyResults.PrunedItem] { get { object.value("pruned", or: nil) } set { object.set("pruned", newValue) } }
    public struct Result: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(action: String, notice: String? = nil, warning: String? = nil, planned: String? = nil, changes: [V1.ApplyResults.Result.Change]? = nil, restarts: [V1.Reference]? = nil, usedBy: [V1.Reference]? = nil, resource: V1.Resource) {
        object = [:]
        object.add("action", action)
        object.add("notice", notice)
        object.add("warning", warning)
        object.add("planned", planned)
        object.add("changes", changes)
        object.add("restarts", restarts)
        object.add("usedBy", usedBy)
        object.add("resource", resource)
      }
      public enum Field: String, CaseIterable, Sendable { case action, notice, warning, planned, changes, restarts, usedBy, resource }
      public var action: String { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
      /// With dryRun: the effect of the change on the running workload. Otherwise: what became of the caller's changes of it that waited for approval
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// A risk of the resource as it is declared
      public var warning: String? { get { object.value("warning") } set { object.set("warning", newValue) } }
      /// With dryRun: the action that a real apply would take
      public var planned: String? { get { object.value("planned") } set { object.set("planned", newValue) } }
      /// With dryRun, for callers who may read the resource. Values of secrets are left out.
      public var changes: [V1.ApplyResults.Result.Change] { get { object.value("changes", or: nil) } set { object.set("changes", newValue) } }
      /// Resources inside it that restart with it
      public var restarts: [V1.Reference] { get { object.value("restarts", or: nil) } set { object.set("restarts", newValue) } }
      /// Running workloads that use this changed resource
      public var usedBy: [V1.Reference] { get { object.value("usedBy", or: nil) } set { object.set("usedBy", newValue) } }
      public var resource: V1.Resource { get { object.value("resource", or: nil) } set { object.set("resource", newValue) } }
      public struct Change: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(path: String, type: String, old: JSON? = nil, new: JSON? = nil) {
          object = [:]
          object.add("path", path)
          object.add("type", type)
          object.add("old", old)
          object.add("new", new)
        }
        public enum Field: String, CaseIterable, Sendable { case path, type, old, new }
        public var path: String { get { object.value("path", or: nil) } set { object.set("path", newValue) } }
        public var type: String { get { object.value("type", or: nil) } set { object.set("type", newValue) } }
        public var old: JSON? { get { object.value("old") } set { object.set("old", newValue) } }
        public var new: JSON? { get { object.value("new") } set { object.set("new", newValue) } }
      }
    }
    public struct PrunedItem: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(kind: String, name: String, uid: String? = nil, action: String, notice: String? = nil, error: JSON? = nil) {
        object = [:]
        object.add("kind", kind)
        object.add("name", name)
        object.add("uid", uid)
        object.add("action", action)
        object.add("notice", notice)
        object.add("error", error)
      }
      public enum Field: String, CaseIterable, Sendable { case kind, name, uid, action, notice, error }
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var uid: String? { get { object.value("uid") } set { object.set("uid", newValue) } }
      public var action: String { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
      /// Why it is kept, or what becomes of its data
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Set if it is kept because its deletion failed or is waiting for approval
      public var error: JSON? { get { object.value("error") } set { object.set("error", newValue) } }
    }
  }
  public struct Reference: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(kind: String, name: String) {
      object = [:]
      object.add("kind", kind)
      object.add("name", name)
    }
    public enum Field: String, CaseIterable, Sendable { case kind, name }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
  }
  public struct Relations: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(partOf: [V1.Reference], uses: [V1.Relations.Use], usedBy: [V1.Relations.UsedByItem], hiddenUsers: Int64) {
      object = [:]
      object.add("partOf", partOf)
      object.add("uses", uses)
      object.add("usedBy", usedBy)
      object.add("hiddenUsers", hiddenUsers)
    }
    public enum Field: String, CaseIterable, Sendable { case partOf, uses, usedBy, hiddenUsers }
    /// The resources that it is part of, nearest first
    public var partOf: [V1.Reference] { get { object.value("partOf", or: nil) } set { object.set("partOf", newValue) } }
    /// The resources that it names, whether they exist or not
    public var uses: [V1.Relations.Use] { get { object.value("uses", or: nil) } set { object.set("uses", newValue) } }
    /// The resources that name it. A pod, deployment or job stands for its replicas and runs.
    public var usedBy: [V1.Relations.UsedByItem] { get { object.value("usedBy", or: nil) } set { object.set("usedBy", newValue) } }
    /// The number of further users, which the caller may not read
    public var hiddenUsers: Int64 { get { object.value("hiddenUsers", or: nil) } set { object.set("hiddenUsers", newValue) } }
    public struct Use: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(kind: String, name: String, field: String) {
        object = [:]
        object.add("kind", kind)
        object.add("name", name)
        object.add("field", field)
      }
      public enum Field: String, CaseIterable, Sendable { case kind, name, field }
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// The field that names it
      public var field: String { get { object.value("field", or: nil) } set { object.set("field", newValue) } }
    }
    public struct UsedByItem: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(kind: String, name: String, fields: [String]) {
        object = [:]
        object.add("kind", kind)
        object.add("name", name)
        object.add("fields", fields)
      }
      public enum Field: String, CaseIterable, Sendable { case kind, name, fields }
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// The fields that name it; empty if only replicas of an earlier revision do
      public var fields: [String] { get { object.value("fields", or: nil) } set { object.set("fields", newValue) } }
    }
  }
  public struct WatchEvent: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(type: String, revision: Int64? = nil, resource: V1.Resource? = nil, error: JSON? = nil) {
      object = [:]
      object.add("type", type)
      object.add("revision", revision)
      object.add("resource", resource)
      object.add("error", error)
    }
    public enum Field: String, CaseIterable, Sendable { case type, revision, resource, error }
    public var type: String { get { object.value("type", or: nil) } set { object.set("type", newValue) } }
    public var revision: Int64? { get { object.value("revision") } set { object.set("revision", newValue) } }
    public var resource: V1.Resource? { get { object.value("resource") } set { object.set("resource", newValue) } }
    public var error: JSON? { get { object.value("error") } set { object.set("error", newValue) } }
  }
  public struct KindList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [JSON]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [JSON] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct StatsList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.StatsList.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.StatsList.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(kind: String, name: String, cpuMillicores: Int64? = nil, cpuNanoseconds: Int64? = nil, memoryBytes: Int64? = nil, memoryLimitBytes: Int64? = nil, processes: Int64? = nil, owner: String? = nil) {
        object = [:]
        object.add("kind", kind)
        object.add("name", name)
        object.add("cpuMillicores", cpuMillicores)
        object.add("cpuNanoseconds", cpuNanoseconds)
        object.add("memoryBytes", memoryBytes)
        object.add("memoryLimitBytes", memoryLimitBytes)
        object.add("processes", processes)
        object.add("owner", owner)
      }
      public enum Field: String, CaseIterable, Sendable { case kind, name, cpuMillicores, cpuNanoseconds, memoryBytes, memoryLimitBytes, processes, owner }
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var cpuMillicores: Int64? { get { object.value("cpuMillicores") } set { object.set("cpuMillicores", newValue) } }
      public var cpuNanoseconds: Int64? { get { object.value("cpuNanoseconds") } set { object.set("cpuNanoseconds", newValue) } }
      public var memoryBytes: Int64? { get { object.value("memoryBytes") } set { object.set("memoryBytes", newValue) } }
      public var memoryLimitBytes: Int64? { get { object.value("memoryLimitBytes") } set { object.set("memoryLimitBytes", newValue) } }
      public var processes: Int64? { get { object.value("processes") } set { object.set("processes", newValue) } }
      /// Only in a list of all owners
      public var owner: String? { get { object.value("owner") } set { object.set("owner", newValue) } }
    }
  }
  public struct Quota: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(used: Int64? = nil, limit: Int64? = nil) {
      object = [:]
      object.add("used", used)
      object.add("limit", limit)
    }
    public enum Field: String, CaseIterable, Sendable { case used, limit }
    public var used: Int64? { get { object.value("used") } set { object.set("used", newValue) } }
    /// Absent if there is no limit
    public var limit: Int64? { get { object.value("limit") } set { object.set("limit", newValue) } }
  }
  public struct Quotas: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(owner: String, quotas: Members<V1.Quota>) {
      object = [:]
      object.add("owner", owner)
      object.add("quotas", quotas)
    }
    public enum Field: String, CaseIterable, Sendable { case owner, quotas }
    public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
    /// `resources`: number of declared resources. `storage`: bytes that they occupy in the store. `processes`: number of declared processes. `memory`: sum of the memory limits of cells in bytes. `cpu`: sum of the CPU limits of cells in thousandths of a core. `logs`: maximum size of the logs of processes (`spec.log`) in bytes. `requests`: concurrent requests, including this one. `requestBytes`: bytes of concurrent requests and list responses. `requestsPerSecond`: average rate of requests. `agents`: number of declared agents. `volumes`: sum of the sizes of volumes in bytes. `disk`: bytes that images, builds, the files of workloads and the trash take on this node. `tokens`: tokens of models in the current calendar month (UTC), on all nodes. `cost`: the cost of those tokens, in millionths of the currency of the daemon's prices.
    public var quotas: Members<V1.Quota> { get { object.value("quotas", or: nil) } set { object.set("quotas", newValue) } }
  }
  public struct OpenConnections: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.OpenConnections.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.OpenConnections.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(id: String, user: String, owner: String, method: String, path: String, address: String, startedAt: String) {
        object = [:]
        object.add("id", id)
        object.add("user", user)
        object.add("owner", owner)
        object.add("method", method)
        object.add("path", path)
        object.add("address", address)
        object.add("startedAt", startedAt)
      }
      public enum Field: String, CaseIterable, Sendable { case id, user, owner, method, path, address, startedAt }
      /// The id of its request, as in the audit log
      public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
      public var user: String { get { object.value("user", or: nil) } set { object.set("user", newValue) } }
      public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
      public var method: String { get { object.value("method", or: nil) } set { object.set("method", newValue) } }
      public var path: String { get { object.value("path", or: nil) } set { object.set("path", newValue) } }
      public var address: String { get { object.value("address", or: nil) } set { object.set("address", newValue) } }
      public var startedAt: String { get { object.value("startedAt", or: nil) } set { object.set("startedAt", newValue) } }
    }
  }
  public struct EventList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.EventList.Item]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.EventList.Item] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public struct Item: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(time: Timestamp, warning: Bool, reason: String, message: String) {
        object = [:]
        object.add("time", time)
        object.add("warning", warning)
        object.add("reason", reason)
        object.add("message", message)
      }
      public enum Field: String, CaseIterable, Sendable { case time, warning, reason, message }
      public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
      public var warning: Bool { get { object.value("warning", or: nil) } set { object.set("warning", newValue) } }
      public var reason: String { get { object.value("reason", or: nil) } set { object.set("reason", newValue) } }
      public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    }
  }
  public struct LogEntry: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(time: Timestamp, stream: String, line: String, partial: Bool? = nil, process: String? = nil) {
      object = [:]
      object.add("time", time)
      object.add("stream", stream)
      object.add("line", line)
      object.add("partial", partial)
      object.add("process", process)
    }
    public enum Field: String, CaseIterable, Sendable { case time, stream, line, partial, process }
    public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
    public var stream: String { get { object.value("stream", or: nil) } set { object.set("stream", newValue) } }
    public var line: String { get { object.value("line", or: nil) } set { object.set("line", newValue) } }
    /// The program has not ended this line yet
    public var partial: Bool? { get { object.value("partial") } set { object.set("partial", newValue) } }
    /// Only in the merged log of several processes
    public var process: String? { get { object.value("process") } set { object.set("process", newValue) } }
  }
  public struct Version: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(version: String, features: [V1.Version.Feature]) {
      object = [:]
      object.add("version", version)
      object.add("features", features)
    }
    public enum Field: String, CaseIterable, Sendable { case version, features }
    public var version: String { get { object.value("version", or: nil) } set { object.set("version", newValue) } }
    public var features: [V1.Version.Feature] { get { object.value("features", or: nil) } set { object.set("features", newValue) } }
    public struct Feature: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, available: Bool, reason: String? = nil) {
        object = [:]
        object.add("name", name)
        object.add("available", available)
        object.add("reason", reason)
      }
      public enum Field: String, CaseIterable, Sendable { case name, available, reason }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var available: Bool { get { object.value("available", or: nil) } set { object.set("available", newValue) } }
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
    }
  }
  public struct TokenRequest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(user: String, roles: [String]? = nil, lifetimeSeconds: Int64? = nil) {
      object = [:]
      object.add("user", user)
      object.add("roles", roles)
      object.add("lifetimeSeconds", lifetimeSeconds)
    }
    public enum Field: String, CaseIterable, Sendable { case user, roles, lifetimeSeconds }
    public var user: String { get { object.value("user", or: nil) } set { object.set("user", newValue) } }
    public var roles: [String] { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
    public var lifetimeSeconds: Int64 { get { object.value("lifetimeSeconds", or: 3600) } set { object.set("lifetimeSeconds", newValue) } }
  }
  public struct Token: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(token: String, expiresAt: Timestamp) {
      object = [:]
      object.add("token", token)
      object.add("expiresAt", expiresAt)
    }
    public enum Field: String, CaseIterable, Sendable { case token, expiresAt }
    public var token: String { get { object.value("token", or: nil) } set { object.set("token", newValue) } }
    public var expiresAt: Timestamp { get { object.value("expiresAt", or: nil) } set { object.set("expiresAt", newValue) } }
  }
  public struct Error: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(error: V1.Error.Error) {
      object = [:]
      object.add("error", error)
    }
    public enum Field: String, CaseIterable, Sendable { case error }
    public var error: V1.Error.Error { get { object.value("error", or: nil) } set { object.set("error", newValue) } }
    public struct Error: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(code: String, message: String, field: String? = nil, accepted: String? = nil, retryAfterSeconds: Int64? = nil, requestId: String? = nil) {
        object = [:]
        object.add("code", code)
        object.add("message", message)
        object.add("field", field)
        object.add("accepted", accepted)
        object.add("retryAfterSeconds", retryAfterSeconds)
        object.add("requestId", requestId)
      }
      public enum Field: String, CaseIterable, Sendable { case code, message, field, accepted, retryAfterSeconds, requestId }
      public var code: String { get { object.value("code", or: nil) } set { object.set("code", newValue) } }
      public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
      public var field: String? { get { object.value("field") } set { object.set("field", newValue) } }
      public var accepted: String? { get { object.value("accepted") } set { object.set("accepted", newValue) } }
      public var retryAfterSeconds: Int64? { get { object.value("retryAfterSeconds") } set { object.set("retryAfterSeconds", newValue) } }
      public var requestId: String? { get { object.value("requestId") } set { object.set("requestId", newValue) } }
    }
  }
  /// One aspect of a status
  public struct Condition: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(type: String, status: V1.Condition.Status, reason: String, message: String, since: Timestamp) {
      object = [:]
      object.add("type", type)
      object.add("status", status)
      object.add("reason", reason)
      object.add("message", message)
      object.add("since", since)
    }
    public enum Field: String, CaseIterable, Sendable { case type, status, reason, message, since }
    /// Such as Ready and Updated
    public var type: String { get { object.value("type", or: nil) } set { object.set("type", newValue) } }
    public var status: V1.Condition.Status { get { object.value("status", or: nil) } set { object.set("status", newValue) } }
    /// One word in CamelCase, for programs
    public var reason: String { get { object.value("reason", or: nil) } set { object.set("reason", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    /// When status or reason last changed
    public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
    public enum Status: String, StringEnum {
      case `false` = "False"
      case `true` = "True"
    }
  }
  /// Status fields common to all kinds
  public struct ResourceStatus: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.ResourceStatus.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil) {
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
    }
    public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions }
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
    public var usage: V1.ResourceStatus.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
    public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
    public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
    public struct Usage: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(memory: Int64, cpu: Int64? = nil, pressure: Members<Double>? = nil) {
        object = [:]
        object.add("memory", memory)
        object.add("cpu", cpu)
        object.add("pressure", pressure)
      }
      public enum Field: String, CaseIterable, Sendable { case memory, cpu, pressure }
      /// Bytes
      public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
      /// Thousandths of a core
      public var cpu: Int64? { get { object.value("cpu") } set { object.set("cpu", newValue) } }
      /// Percent of the last ten seconds in which some process waited for cpu, memory or io
      public var pressure: Members<Double> { get { object.value("pressure", or: nil) } set { object.set("pressure", newValue) } }
    }
  }
  /// A port of the node that a workload has declared
  public struct PortClaim: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(hostAddress: String, hostPort: Int64, protocol: V1.PortClaim.ProtocolValue? = nil, declaredAt: Timestamp, count: Int64? = nil) {
      object = [:]
      object.add("hostAddress", hostAddress)
      object.add("hostPort", hostPort)
      object.add("protocol", `protocol`)
      object.add("declaredAt", declaredAt)
      object.add("count", count)
    }
    public enum Field: String, CaseIterable, Sendable { case hostAddress, hostPort, `protocol`, declaredAt, count }
    public var hostAddress: String { get { object.value("hostAddress", or: nil) } set { object.set("hostAddress", newValue) } }
    public var hostPort: Int64 { get { object.value("hostPort", or: nil) } set { object.set("hostPort", newValue) } }
    public var `protocol`: V1.PortClaim.ProtocolValue { get { object.value("protocol", or: "tcp") } set { object.set("protocol", newValue) } }
    /// If two workloads claim the same port, the earlier claim wins
    public var declaredAt: Timestamp { get { object.value("declaredAt", or: nil) } set { object.set("declaredAt", newValue) } }
    /// Number of consecutive ports from `hostPort`; absent for one
    public var count: Int64? { get { object.value("count") } set { object.set("count", newValue) } }
    public enum ProtocolValue: String, StringEnum {
      case tcp = "tcp"
      case udp = "udp"
    }
  }
  /// Where a workload runs on Kubernetes, and the state that the daemon resumes from after a restart
  public struct KubernetesPlace: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(pod: String? = nil, container: String? = nil, node: String? = nil, services: [String]? = nil, serving: Bool? = nil, claim: String? = nil, uid: String? = nil, run: String? = nil, fingerprint: String? = nil, earlierRestarts: Int64? = nil, turn: Int64? = nil, process: JSON? = nil) {
      object = [:]
      object.add("pod", pod)
      object.add("container", container)
      object.add("node", node)
      object.add("services", services)
      object.add("serving", serving)
      object.add("claim", claim)
      object.add("uid", uid)
      object.add("run", run)
      object.add("fingerprint", fingerprint)
      object.add("earlierRestarts", earlierRestarts)
      object.add("turn", turn)
      object.add("process", process)
    }
    public enum Field: String, CaseIterable, Sendable { case pod, container, node, services, serving, claim, uid, run, fingerprint, earlierRestarts, turn, process }
    public var pod: String? { get { object.value("pod") } set { object.set("pod", newValue) } }
    public var container: String? { get { object.value("container") } set { object.set("container", newValue) } }
    public var node: String? { get { object.value("node") } set { object.set("node", newValue) } }
    public var services: [String] { get { object.value("services", or: nil) } set { object.set("services", newValue) } }
    public var serving: Bool { get { object.value("serving", or: false) } set { object.set("serving", newValue) } }
    public var claim: String? { get { object.value("claim") } set { object.set("claim", newValue) } }
    /// UID of its pod or claim
    public var uid: String? { get { object.value("uid") } set { object.set("uid", newValue) } }
    public var run: String? { get { object.value("run") } set { object.set("run", newValue) } }
    public var fingerprint: String? { get { object.value("fingerprint") } set { object.set("fingerprint", newValue) } }
    /// Restarts in previous pods
    public var earlierRestarts: Int64 { get { object.value("earlierRestarts", or: 0) } set { object.set("earlierRestarts", newValue) } }
    /// Number of requested restarts
    public var turn: Int64 { get { object.value("turn", or: 0) } set { object.set("turn", newValue) } }
    /// For a machine: the status of its process
    public var process: JSON? { get { object.value("process") } set { object.set("process", newValue) } }
  }
  public struct WorkloadPart: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(kind: String, name: String, path: String, route: String) {
      object = [:]
      object.add("kind", kind)
      object.add("name", name)
      object.add("path", path)
      object.add("route", route)
    }
    public enum Field: String, CaseIterable, Sendable { case kind, name, path, route }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// API path of the resource
    public var path: String { get { object.value("path", or: nil) } set { object.set("path", newValue) } }
    /// API path of the verb's endpoint
    public var route: String { get { object.value("route", or: nil) } set { object.set("route", newValue) } }
  }
  public struct WorkloadMatch: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(kind: String, name: String, several: Bool, parts: [V1.WorkloadPart]) {
      object = [:]
      object.add("kind", kind)
      object.add("name", name)
      object.add("several", several)
      object.add("parts", parts)
    }
    public enum Field: String, CaseIterable, Sendable { case kind, name, several, parts }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// Whether it has a variable number of parts
    public var several: Bool { get { object.value("several", or: nil) } set { object.set("several", newValue) } }
    public var parts: [V1.WorkloadPart] { get { object.value("parts", or: nil) } set { object.set("parts", newValue) } }
  }
  public struct WorkloadRow: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(kind: String, name: String, state: String, health: String, message: String? = nil, ready: Int64? = nil, desired: Int64? = nil, restarts: Int64? = nil, images: [String], ports: [String], cpuMillicores: Int64? = nil, memoryBytes: Int64? = nil, memoryLimitBytes: Int64? = nil, processes: Int64? = nil, labels: V1.Labels, createdAt: Timestamp, partOf: String? = nil, owner: String? = nil) {
      object = [:]
      object.add("kind", kind)
      object.add("name", name)
      object.add("state", state)
      object.add("health", health)
      object.add("message", message)
      object.add("ready", ready)
      object.add("desired", desired)
      object.add("restarts", restarts)
      object.add("images", images)
      object.add("ports", ports)
      object.add("cpuMillicores", cpuMillicores)
      object.add("memoryBytes", memoryBytes)
      object.add("memoryLimitBytes", memoryLimitBytes)
      object.add("processes", processes)
      object.add("labels", labels)
      object.add("createdAt", createdAt)
      object.add("partOf", partOf)
      object.add("owner", owner)
    }
    public enum Field: String, CaseIterable, Sendable { case kind, name, state, health, message, ready, desired, restarts, images, ports, cpuMillicores, memoryBytes, memoryLimitBytes, processes, labels, createdAt, partOf, owner }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// Its phase; for a cell, that of its processes if none of them runs
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// `inactive`: completed, or stopped on request
    public var health: String { get { object.value("health", or: nil) } set { object.set("health", newValue) } }
    /// Why it is not healthy
    public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
    /// Number of replicas or processes that are ready
    public var ready: Int64? { get { object.value("ready") } set { object.set("ready", newValue) } }
    /// Number of replicas or processes that should be ready
    public var desired: Int64? { get { object.value("desired") } set { object.set("desired", newValue) } }
    public var restarts: Int64? { get { object.value("restarts") } set { object.set("restarts", newValue) } }
    public var images: [String] { get { object.value("images", or: nil) } set { object.set("images", newValue) } }
    /// Published ports, such as `127.0.0.1:8080->80/tcp`
    public var ports: [String] { get { object.value("ports", or: nil) } set { object.set("ports", newValue) } }
    /// Sum over all replicas; absent if nothing runs
    public var cpuMillicores: Int64? { get { object.value("cpuMillicores") } set { object.set("cpuMillicores", newValue) } }
    public var memoryBytes: Int64? { get { object.value("memoryBytes") } set { object.set("memoryBytes", newValue) } }
    public var memoryLimitBytes: Int64? { get { object.value("memoryLimitBytes") } set { object.set("memoryLimitBytes", newValue) } }
    public var processes: Int64? { get { object.value("processes") } set { object.set("processes", newValue) } }
    public var labels: V1.Labels { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    /// With `all`: the workload that it belongs to, as `KIND/NAME`
    public var partOf: String? { get { object.value("partOf") } set { object.set("partOf", newValue) } }
    /// Only in a list of all owners
    public var owner: String? { get { object.value("owner") } set { object.set("owner", newValue) } }
  }
  public struct OwnerList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [String]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [String] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct WorkloadList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.WorkloadRow]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.WorkloadRow] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct WorkloadUsage: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(cpuMillicores: Int64, memoryBytes: Int64, parts: Int64, measured: Int64) {
      object = [:]
      object.add("cpuMillicores", cpuMillicores)
      object.add("memoryBytes", memoryBytes)
      object.add("parts", parts)
      object.add("measured", measured)
    }
    public enum Field: String, CaseIterable, Sendable { case cpuMillicores, memoryBytes, parts, measured }
    public var cpuMillicores: Int64 { get { object.value("cpuMillicores", or: nil) } set { object.set("cpuMillicores", newValue) } }
    public var memoryBytes: Int64 { get { object.value("memoryBytes", or: nil) } set { object.set("memoryBytes", newValue) } }
    /// How many cells, processes or machines it has
    public var parts: Int64 { get { object.value("parts", or: nil) } set { object.set("parts", newValue) } }
    /// Number of parts that are running and have reported; the metrics cover only these
    public var measured: Int64 { get { object.value("measured", or: nil) } set { object.set("measured", newValue) } }
  }
}
