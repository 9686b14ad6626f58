import Async
import ClusterAPI
import Control
import JSON
import Model
import Store
import Synchronization
import Tunnels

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
      let subjects = (places[peer.nodeName ?? ""] ?? []).map { StatusSubject(resources[$0]) }
      return try await ask(peer, .status(subjects))
    }
    var result = resources
    func add(_ members: JSON, to index: Int) {
      result[index].addLiveStatus(members.objectValue ?? [:])
    }
    for (peer, answer) in answers {
      for (index, members) in zip(places[peer.nodeName ?? ""] ?? [], answer) {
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
    let reports: [UsageReport] = await reports(.usage(owner: owner), of: owner, nil, from: sources(except: asker))
    var all: [Controller.Usage] = reports.map { ($0.key, $0.usage, $0.cpuMillicores) }
    for backend in backends { all += await backend.usage(owner: owner) }
    return all
  }

  private func events(owner: String, of key: ResourceKey?, except asker: Peer?) async -> [EventRecord] {
    var peers = await sources(except: asker)
    if let key, !isFollower {
      let node = try? await store.find(key)?.metadata.node
      peers.removeAll { $0.nodeName != node }
    }
    let reports: [EventReport] = await reports(.events(owner: owner, key: key), of: owner, key, from: peers)
    return reports.map(\.event)
  }

  /// Returns what the nodes report about the resources that are placed on them. Malformed reports are left out.
  private func reports<Report: ResourceReport>(
    _ question: Question, of owner: String, _ only: ResourceKey?, from peers: [Peer]
  ) async -> [Report] {
    var all: [Report] = []
    for (peer, answer) in await gather(from: peers, { [self] in try await ask($0, question) }) {
      var reports = answer.compactMap { Report($0, owner: owner) }
      if let only {
        // A node must not report on a resource that it was not asked about.
        for index in reports.indices { reports[index].key = only }
        all += reports
      } else if peer == .leader {
        all += reports
      } else {
        for (kind, ofKind) in Dictionary(grouping: reports, by: \.key.kind) {
          guard let placed = try? await names(of: kind, owner: owner, on: peer) else { continue }
          all += ofKind.filter { placed.contains($0.key.name) }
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
      _ = try? await withTimeout(.seconds(60)) { try await self.ask(peer, .status([])) }
      silent.withLock { _ = $0.remove(peer.title) }
    }
  }

  /// Returns the items of the answer.
  func ask(_ peer: Peer, _ question: Question) async throws -> [JSON] {
    try await links.open(Question.purpose, question.request, to: peer) { stream in
      try await stream.write(question.content.bytes())
      await stream.endOutput()
      let answer = try JSON.parse(await stream.readAll(bytesMax: Question.bytesMax))
      guard let items = answer.arrayValue else { throw APIError.malformed("an answer") }
      return items
    }
  }

  // MARK: Answering

  func answer(question request: JSON, of peer: Peer, on stream: any Tunnel) async throws {
    try requireControlPlane(peer)
    let controller = try serving().gateway.controller
    let isForAll = peer != .leader
    let content = try JSON.parse(await stream.readAll(bytesMax: Question.bytesMax))
    let items: [JSON]
    switch try Question(request: request, content: content) {
    case .status(let subjects):
      let asked = subjects.map(\.resource)
      let found = isForAll ? await controller.withLiveStatus(asked) : await controller.withLocalStatus(asked)
      items = found.map(\.status)
    case .usage(let owner):
      var usage = await controller.localUsage(owner: owner)
      if isForAll { usage += await self.usage(owner: owner, except: peer) }
      items = usage.map { UsageReport($0).json }
    case .events(let owner, let key):
      var events = await controller.localEvents(owner: owner, of: key)
      if isForAll { events += await self.events(owner: owner, of: key, except: peer) }
      items = events.sorted { $0.at < $1.at }.suffix(Self.eventsMax).map { EventReport($0).json }
    case .serving(let cellUIDs): items = cellUIDs.filter { runtime?.clients.isServing($0) == true }.map(JSON.string)
    case nil: throw APIError(.unimplemented, "node \(membership.node ?? "") is too old for this request")
    }
    try await stream.write(JSON.array(items).bytes())
    await stream.endOutput()
  }

  /// The latest of one node.
  private static let eventsMax = 10_000
}
