import Async
import ClusterAPI
import Control
import JSON
import Model
import Store
import Synchronization
import Tunnels

/// What a control plane asks other daemons, with one JSON value each way.
enum Question: String {
  case status, usage, events, serving

  static let purpose = "question"
  static let bytesMax = 8 << 20
  /// A follower waits twice as long, since the leader asks others in turn.
  static let timeout = Duration.seconds(1)
}

/// What only the control loops of other nodes know. The leader asks the nodes, and a follower asks the leader.
extension Forwarding: OtherNodes {
  func withLiveStatus(_ resources: [Resource]) async -> [Resource] {
    var places: [String: [Int]] = [:]
    for (index, resource) in resources.enumerated() where resource.metadata.node != membership.node {
      if isFollower {
        places["", default: []].append(index)
      } else if let node = resource.metadata.node {
        places[node, default: []].append(index)
      }
    }
    guard !places.isEmpty else { return resources }
    let peers = isFollower ? [.leader] : await peers().filter { places[$0.nodeName ?? ""] != nil }
    let answers = await gather(from: peers) { [self, places] peer in
      let asked = (places[peer.nodeName ?? ""] ?? []).map { index in
        ResourceVersion(resources[index]).json.with(["node": resources[index].metadata.node.map(JSON.string)])
      }
      return try await ask(peer, .status, .array(asked))
    }
    var result = resources
    func add(_ members: JSON, to index: Int) {
      guard var status = result[index].status.objectValue else { return }
      for member in members.objectValue?.members ?? [] { status[member.name] = member.value }
      result[index].status = .object(status)
    }
    for (peer, answer) in answers {
      for (index, members) in zip(places[peer.nodeName ?? ""] ?? [], answer.arrayValue ?? []) {
        add(members, to: index)
      }
    }
    for backend in backends {
      for (owner, indices) in Dictionary(
        grouping: places[backend.node ?? ""] ?? [], by: { ExactString(resources[$0].metadata.owner) })
      {
        let usage = Dictionary(await backend.usage(owner: owner.text).map { ($0.key, $0) }) { first, _ in first }
        for index in indices {
          guard let found = usage[resources[index].key] else { continue }
          let members = JSON.null.with([
            "memory": .integer(Int64(clamping: found.usage.memoryBytes)), "cpu": found.cpuMillicores.map(JSON.integer),
          ])
          add(["usage": members], to: index)
        }
      }
    }
    return result
  }

  func usage(owner: String) async -> [Controller.Usage] { await usage(owner: owner, except: nil) }
  func events(owner: String, of key: ResourceKey?) async -> [EventRecord] {
    await events(owner: owner, of: key, except: nil)
  }

  /// - Parameter asker: a follower, which adds its own.
  private func sources(except asker: Peer?) async -> [Peer] {
    isFollower ? [.leader] : await peers().filter { $0 != asker }
  }

  private func usage(owner: String, except asker: Peer?) async -> [Controller.Usage] {
    var all = await items(.usage, of: owner, nil, from: sources(except: asker)).map { key, json -> Controller.Usage in
      let usage = WorkloadUsage(
        cpuNanoseconds: UInt64(clamping: json["cpuNanoseconds"].whole),
        memoryBytes: UInt64(clamping: json["memory"].whole),
        memoryLimitBytes: json["limit"]?.integerValue.map(UInt64.init(clamping:)), taskCount: Int(json["tasks"].whole))
      return (key, usage, json["cpu"]?.integerValue)
    }
    for backend in backends { all += await backend.usage(owner: owner) }
    return all
  }

  private func events(owner: String, of key: ResourceKey?, except asker: Peer?) async -> [EventRecord] {
    var peers = await sources(except: asker)
    if let key, !isFollower {
      let node = try? await store.find(key)?.metadata.node
      peers.removeAll { $0.nodeName != node }
    }
    return await items(.events, of: owner, key, from: peers).compactMap { key, json in
      Timestamp(json["time"].text).map {
        EventRecord(
          at: $0, key: key, workload: json["uid"].text, isWarning: json["warning"] == true, reason: json["reason"].text,
          message: json["message"].text)
      }
    }
  }

  /// Only what a node says about the resources that are placed on it.
  private func items(_ question: Question, of owner: String, _ only: ResourceKey?, from peers: [Peer]) async
    -> [(ResourceKey, JSON)]
  {
    let about = JSON.null.with([
      "owner": .string(owner), "kind": only.map { .string($0.kind) }, "name": only.map { .string($0.name) },
    ])
    var all: [(ResourceKey, JSON)] = []
    for (peer, answer) in await gather(from: peers, { [self] in try await ask($0, question, about) }) {
      if let only {
        all += (answer.arrayValue ?? []).map { (only, $0) }
        continue
      }
      for (kind, items) in Dictionary(grouping: answer.arrayValue ?? [], by: { $0["kind"].text }) {
        guard
          let placed = peer == .leader
            ? Set(items.map { $0["name"].text }) : try? await names(of: kind, owner: owner, on: peer)
        else { continue }
        all += items.filter { placed.contains($0["name"].text) }.map {
          (ResourceKey(owner: owner, kind: kind, name: $0["name"].text), $0)
        }
      }
    }
    return all
  }

  func names(of kind: String, owner: String, on peer: Peer) async throws -> Set<String> {
    guard try serving().gateway.kinds[kind]?.site.isNode == true else { return [] }
    let selector = try LabelSelector("\(Metadata.nodeLabel)=\(peer.nodeName ?? "")")
    var (names, next) = (Set<String>(), String?.none)
    repeat {
      let page = try await store.list(kind: kind, owner: owner, selector: selector, limit: 1000, continue: next)
      names.formUnion(page.items.map(\.metadata.name))
      next = page.continue
    } while next != nil
    return names
  }

  // MARK: Asking

  /// Asks all at once, and leaves out those that fail. One that takes too long is not asked again until it has answered,
  /// so that a node which has gone without a word delays only the requests of that moment.
  func gather<Value: Sendable>(from peers: [Peer], _ ask: @escaping @Sendable (Peer) async throws -> Value) async
    -> [(Peer, Value)]
  {
    await withTaskGroup(of: (Peer, Value)?.self) { group in
      for peer in peers where silent.withLock({ !$0.contains(peer.title) }) {
        group.addTask { [self] in
          do {
            if let value = try await withTimeout(Question.timeout * (peer == .leader ? 2 : 1), { try await ask(peer) })
            {
              return (peer, value)
            }
            awaitSign(of: peer)
          } catch {}
          return nil
        }
      }
      return await group.reduce(into: []) { if let answer = $1 { $0.append(answer) } }
    }
  }

  private func awaitSign(of peer: Peer) {
    guard silent.withLock({ $0.insert(peer.title).inserted }) else { return }
    Task {
      // It fails when the link is given up, after which questions fail at once.
      _ = try? await withTimeout(.seconds(60)) { try await self.ask(peer, .status, []) }
      silent.withLock { _ = $0.remove(peer.title) }
    }
  }

  func ask(_ peer: Peer, _ question: Question, _ content: JSON) async throws -> JSON {
    let request: JSON = ["about": .string(question.rawValue)]
    return try await links.open(Question.purpose, request, to: peer) { stream in
      try await stream.write(content.bytes())
      await stream.endOutput()
      return try JSON.parse(await stream.readAll(bytesMax: Question.bytesMax))
    }
  }

  // MARK: Answering

  func answer(question request: JSON, of peer: Peer, on stream: any Tunnel) async throws {
    try requireControlPlane(peer)
    let (controller, isForAll) = (try serving().gateway.controller, peer != .leader)
    let content = try JSON.parse(await stream.readAll(bytesMax: Question.bytesMax))
    let owner = content["owner"].text
    let items: [JSON]
    switch Question(rawValue: request["about"].text) {
    case .status:
      let asked = (content.arrayValue ?? []).map { json in
        let version = ResourceVersion(json)
        var resource = Resource(
          kind: version.key.kind, metadata: Metadata(name: version.key.name, owner: version.key.owner), spec: [:])
        (resource.metadata.uid, resource.metadata.node, resource.status) = (version.uid, json["node"]?.stringValue, [:])
        return resource
      }
      items = (isForAll ? await controller.withLiveStatus(asked) : await controller.withLocalStatus(asked)).map(
        \.status)
    case .usage:
      var usage = await controller.localUsage(owner: owner)
      if isForAll { usage += await self.usage(owner: owner, except: peer) }
      items = usage.map { key, usage, millicores in
        JSON.null.with([
          "kind": .string(key.kind), "name": .string(key.name), "cpu": millicores.map(JSON.integer),
          "cpuNanoseconds": .integer(Int64(clamping: usage.cpuNanoseconds)), "tasks": .integer(Int64(usage.taskCount)),
          "memory": .integer(Int64(clamping: usage.memoryBytes)),
          "limit": usage.memoryLimitBytes.map { .integer(Int64(clamping: $0)) },
        ])
      }
    case .events:
      let key = content["kind"]?.stringValue.map { ResourceKey(owner: owner, kind: $0, name: content["name"].text) }
      var events = await controller.localEvents(owner: owner, of: key)
      if isForAll { events += await self.events(owner: owner, of: key, except: peer) }
      items = events.sorted { $0.at < $1.at }.suffix(Self.eventsMax).map { event in
        [
          "kind": .string(event.key?.kind ?? ""), "name": .string(event.key?.name ?? ""),
          "uid": .string(event.workload),
          "time": .string(event.at.description), "warning": .bool(event.isWarning), "reason": .string(event.reason),
          "message": .string(event.message),
        ]
      }
    case .serving: items = Optional(content).words.filter { runtime?.clients.isServing($0) == true }.map(JSON.string)
    case nil: throw APIError(.unimplemented, "node \(membership.node ?? "") is too old for this request")
    }
    try await stream.write(JSON.array(items).bytes())
    await stream.endOutput()
  }

  /// The latest of one node.
  private static let eventsMax = 10_000
}
