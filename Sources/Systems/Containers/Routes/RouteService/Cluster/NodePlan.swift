import Crypto
import Gateway
import JSON
import Logging
import Model
import OperationsSchema
import Secrets
import System

/// What the leader tells a node about routes. Daemons of two versions exchange it, so fields are only ever added.
struct NodePlan {
  /// The name of the subscription through which a node receives its plan.
  static let purpose = "routes"

  /// The routes that the node serves, by uid.
  var routes: [String: ServedRoute] = [:]
  var peers = PeerPlan()
  /// The leader's listener settings, which a worker may inherit. See ``RouteSettings/inherited``.
  var settings: JSON?
  /// The ready cells on other nodes, as far as the leader knows.
  var serving: Set<String> = []

  init() {}

  /// Decodes a plan. A route with a field that this version does not know is left out, since the field may restrict it.
  init(_ json: JSON) {
    for route in json["routes"].items {
      guard let declared = route["spec"], let spec = try? RouteSpec(declared) else { continue }
      var plan = SitePlan(uid: route["uid"].text, spec: spec, cells: route["cells"].items.map { Optional($0).words })
      plan.identity = route["identity"].map(KeyPair.init)
      plan.users = route["users"]?.stringValue.flatMap { try? PasswordFile(Array($0.utf8)) }
      let key = ResourceKey(owner: route["owner"].text, kind: V1.Route.kind, name: route["name"].text)
      routes[plan.uid] = ServedRoute(key: key, generation: 0, declared: declared, plan: plan)
    }
    peers.nodes = json["nodes"].items.map {
      PeerPlan.Node(index: UInt8(clamping: $0["index"].whole), token: $0["token"].text, cells: $0["cells"].words)
    }
    peers.own = Set(
      json["targets"].items.map { Target(cell: $0["cell"].text, port: UInt16(clamping: $0["port"].whole)) })
    peers.token = json["token"].text
    peers.origins = Set(json["origins"].words)
    settings = json["settings"]
    serving = Set(json["serving"].words)
  }

  var json: JSON {
    func strings(_ values: some Sequence<String>) -> JSON { .array(values.map(JSON.string)) }
    let sites = routes.sorted { $0.key < $1.key }.map { uid, route in
      JSON.object([
        "uid": .string(uid), "owner": .string(route.key.owner), "name": .string(route.key.name), "spec": route.declared,
        "cells": .array(route.plan.cells.map(strings)),
      ]).with([
        "identity": route.plan.identity?.json,
        "users": route.plan.users.map { .string($0.text) },
      ])
    }
    let nodes = peers.nodes.map { node -> JSON in
      ["index": .integer(Int64(node.index)), "token": .string(node.token), "cells": strings(node.cells)]
    }
    let targets = peers.own.sorted { ($0.cell, $0.port) < ($1.cell, $1.port) }.map { target -> JSON in
      ["cell": .string(target.cell), "port": .integer(Int64(target.port))]
    }
    return JSON.object([
      "routes": .array(sites), "nodes": .array(nodes), "targets": .array(targets), "token": .string(peers.token),
      "origins": strings(peers.origins.sorted()), "serving": strings(serving.sorted()),
    ]).with(["settings": settings])
  }
}

/// The file that holds this node's last plan. It is encrypted like a secret because a plan contains private keys.
struct SavedPlan: Sendable {
  private static let field = SealedField("plan", of: ResourceKey(owner: "", kind: V1.Route.kind, name: ""))

  private let path: String
  private let keys: SecretKeys?

  init(_ context: ServiceContext) {
    path = context.folders.state + "/routes.plan"
    keys = context.service((any SecretKeeper).self)?.keys
  }

  /// Returns the saved plan, or `nil` if it cannot be read. An unreadable plan is replaced when the node reaches the
  /// leader.
  func read() -> JSON? {
    guard let bytes = try? Files.read(path, limit: 1 << 30) else { return nil }
    return try? keys.map { try JSON.parse($0.open(String(decoding: bytes, as: UTF8.self), in: Self.field).exposed()) }
  }

  /// Saves the plan. If that fails, the file is removed, because an older plan may lack a route's login.
  ///
  /// - Returns: Whether the plan was saved, or there are no keys to save it with.
  func write(_ plan: JSON) async -> Bool {
    do {
      guard let sealed = try keys?.seal(Crypto.Secret(plan.bytes()), in: Self.field) else { return true }
      try await Thread.attempt(name: "routes") { try ProtectedFile.write(Array(sealed.utf8), to: path, mode: 0o600) }
      return true
    } catch {
      if Files.exists(path) { Logger("routes").error("cannot save the routes", ["error": .init(error)]) }
      try? remove()
      return false
    }
  }

  func remove() throws { if Files.exists(path) { try Files.removeTree(path) } }
}

extension KeyPair {
  init(_ json: JSON) { self.init(chain: Array(json["chain"].text.utf8), key: Array(json["key"].text.utf8)) }

  var json: JSON {
    ["chain": .string(String(decoding: chain, as: UTF8.self)), "key": .string(String(decoding: key, as: UTF8.self))]
  }
}

extension ChallengeAnswer {
  init(_ json: JSON) {
    self = json["tls"].map { .tls(KeyPair($0)) } ?? .http(path: json["path"].text, content: json["content"].text)
  }

  var json: JSON {
    switch self {
    case .http(let path, let content): ["path": .string(path), "content": .string(content)]
    case .tls(let pair): ["tls": pair.json]
    }
  }
}
