import CommonSchema
import Dialer
import Gateway
import Governance
import HTTPClient
import JSON
import Model
import SwarmFormats
import SwarmSchema

/// An entry of `spec.sources`. Its URL may hold a key, so messages and the replicated state have only its name.
package struct Source: Sendable {
  private static let bytesMax = 4 << 20
  private static let secondsMax = 10
  private static let redirectsMax = 5

  package let fields: V1.Swarm.Spec.Source

  package var name: String { fields.name }
  var address: WebAddress? { WebAddress(fields.url) }
  var interval: Duration { fields.every }
  /// Its name among the swarm's problems.
  package var part: String { "source \(name)" }

  package static func all(of swarm: Resource) -> [Source] { swarm.swarmSpec.sources.map(Source.init) }

  static func check(_ swarm: Resource) throws(APIError) {
    var names: Set<String> = []
    for (index, source) in all(of: swarm).enumerated() {
      let path = "spec.sources[\(index)]"
      guard names.insert(source.name).inserted else {
        throw .invalid(path + ".name", "is used twice", accepted: "one of its own")
      }
      guard source.address != nil else {
        throw .invalid(path + ".url", "is not a URL", accepted: "http://… or https://…, with %20 for spaces")
      }
      guard source.interval >= .seconds(1) else {
        throw .invalid(path + ".every", "is too short", accepted: "at least 1s")
      }
    }
  }

  /// Every member keeps an initiative in its log, including a Swarm that it declares.
  static func requireNoKeys(in proposal: Proposal) throws(APIError) {
    let initiative = V1.Initiative.Spec(proposal.fields)
    let documents = (initiative.tasks + initiative.onFailure).flatMap(\.apply).map { V1.Manifest($0) }
    for swarm in documents where swarm.kind == V1.Swarm.kind {
      for (index, source) in V1.Swarm.Spec(swarm.spec).sources.enumerated()
      where source.url.utf8.contains(where: "?@".utf8.contains) {
        throw .invalid(
          "spec.sources[\(index)].url", "may hold a key, which every member would keep in its log",
          accepted: "a URL without ? and @, or a Swarm that is applied without an initiative or approval")
      }
    }
  }

  func read() async throws -> [Discovery] {
    guard let address else { throw APIError.invalid("url", "is not a URL") }
    let url = fields.url
    let response: HTTPClient.CompleteResponse
    do {
      response = try await Self.fetch(url)
    } catch {
      let problem =
        switch error.kind {
        case .responseTooLarge: "the response is larger than \(Self.bytesMax >> 20) MiB"
        case .timeout: "no complete response within \(Self.secondsMax) s"
        case .tooManyRedirects: "more than \(Self.redirectsMax) redirects"
        default: error.message.replacing("GET \(url): ", with: "").replacing(url, with: address.origin)
        }
      throw APIError(.unavailable, problem)
    }
    guard response.isSuccess else { throw APIError(.unavailable, "the response has HTTP status \(response.status)") }
    return try Feed.read(response.body, from: address, category: fields.category, now: .now())
  }

  /// Sources need the right to the node's network.
  private static func request(_ url: String, within timeout: Duration) async throws(HTTPClientError)
    -> HTTPClient.Request
  {
    let request = HTTPClient.Request("GET", url, headers: ["Accept": "application/json, */*;q=0.5"])
    return try await Dialer.shared.confined(request, .init(totalTimeout: timeout), .init(.node))
  }

  private static func fetch(_ start: String) async throws(HTTPClientError) -> HTTPClient.CompleteResponse {
    let client = try HTTPClient()
    defer { client.close() }
    let deadline = ContinuousClock.now + .seconds(secondsMax)
    var url = start
    for _ in 0...redirectsMax {
      let response = try await client.fetch(
        request(url, within: max(.milliseconds(1), deadline - .now)), bodyMax: bytesMax)
      guard response.status / 100 == 3,
        let next = response.headers["Location"].flatMap({ WebAddress(url)?.resolve($0) })
      else { return response }
      guard WebAddress(next) != nil else {
        let scheme = next.prefix { $0 != ":" }.prefix(20)
        throw HTTPClientError(
          .invalidRequest, "a redirect to this \"\(scheme)\" URL is not followed; accepted: valid http and https URLs")
      }
      url = next
    }
    throw HTTPClientError(.tooManyRedirects, "too many redirects")
  }

  /// Asks only the source's own server, since a feed must not choose where the daemon connects.
  package func reaches(_ discovery: Discovery) async -> Bool {
    guard let address, WebAddress(discovery.url)?.origin == address.origin,
      let client = try? HTTPClient()
    else { return false }
    defer { client.close() }
    return (try? await client.send(Self.request(discovery.url, within: .seconds(5))))?.status ?? 500 < 400
  }
}

/// What a node remembers of the sources of a swarm while it runs.
struct Scouting {
  /// By name. A source whose entry has changed starts anew.
  fileprivate var sources: [String: (fields: V1.Swarm.Spec.Source, due: ContinuousClock.Instant, urls: Set<String>)] =
    [:]
  /// As the specification of that generation has them.
  fileprivate var declared: (generation: Int64, sources: [Source])?
  /// By URL.
  fileprivate var proposals: [String: Task<Initiative, any Error>] = [:]
}

/// The outcome of reading a source once.
package struct Reading: Sendable {
  package let source: Source
  package var found: [Discovery] = []
  var added = 0
  package var problem: String?
}

/// Reads the sources, records what is new, and proposes the best.
extension LocalSwarm {
  /// After the swarm, not the feed, has failed.
  private static let retryDelay = Duration.seconds(30)

  /// - Parameter isReady: a member can record what is found, and has no scout that decides on that.
  /// - Returns: when those are due that are not being read.
  func startScouting(isReady: Bool) -> [ContinuousClock.Instant] {
    let sources = sources()
    guard isReady else { return [] }
    var deadlines: [ContinuousClock.Instant] = []
    for source in sources {
      guard let due = scouting.sources[source.name]?.due else { continue }
      if due > .now {
        deadlines.append(due)
      } else {
        run("reading \(source.name)") { _ = await self.scout(source) }
      }
    }
    return deadlines
  }

  /// Reads all sources now, side by side.
  package func scout() async throws -> [Reading] {
    if let stored = try await gateway().present(key) { update(stored) }
    return await withTaskGroup(of: Reading.self) { [sources = sources()] group in
      for source in sources { group.addTask { await self.scout(source) } }
      var readings: [Reading] = []
      for await reading in group { readings.append(reading) }
      return readings.sorted { $0.source.name < $1.source.name }
    }
  }

  /// - Parameters:
  ///   - discovery: with its `source`.
  ///   - task: of a user, who may bring up again what was never decided.
  /// - Returns: the earlier initiative, if there is one for its URL.
  package func propose(discovery: JSON, task: String? = nil, by caller: Caller) async throws -> Initiative {
    let url = discovery["url"].text
    if let running = scouting.proposals[url] { return try await running.value }
    let proposal = JSON.fields([
      "title": .string(Feed.title(from: discovery["title"].text)), "description": discovery["description"],
      "category": discovery["category"],
      "data": .fields([
        "url": .string(url), "source": discovery["source"], "score": discovery["score"],
        "task": task.map { .string($0) },
      ]),
    ])
    let running = Task {
      defer { scouting.proposals[url] = nil }
      let earlier = try await newest().state.initiativesByURL[url]
      if let earlier, task == nil || ![.expired, .withdrawn].contains(earlier.phase) { return earlier }
      return try await propose(proposal.text(), by: caller)
    }
    scouting.proposals[url] = running
    return try await running.value
  }

  /// From the resource, since they change without an initiative.
  func sources() -> [Source] {
    let resource = resource.withLock { $0 }
    if let declared = scouting.declared, declared.generation == resource.metadata.generation { return declared.sources }
    let sources = Source.all(of: resource)
    scouting.declared = (resource.metadata.generation, sources)
    for name in scouting.sources.keys where !sources.contains(where: { $0.name == name }) {
      (scouting.sources[name], problems["source \(name)"]) = (nil, nil)
    }
    for source in sources where scouting.sources[source.name]?.fields != source.fields {
      (scouting.sources[source.name], problems[source.part]) = ((source.fields, .now, []), nil)
    }
    return sources
  }

  private func scout(_ source: Source) async -> Reading {
    var (reading, failure) = (Reading(source: source), (any Error)?.none)
    var isCurrent: Bool { scouting.sources[source.name]?.fields == source.fields }
    if isCurrent { scouting.sources[source.name]?.due = .now + source.interval }
    do {
      reading.found = try await source.read()
      reading.added = try await record(reading.found, of: source)
      if isCurrent { scouting.sources[source.name]?.urls = Set(reading.found.map(\.url)) }
      try await proposeMarked(of: source)
    } catch { failure = error }
    reading.problem = failure.map { APIError(wrapping: $0).message }
    guard isCurrent, !Task.isCancelled else { return reading }
    if let failure { report(source.part, failure) } else { problems[source.part] = nil }
    if !reading.found.isEmpty, (failure as? APIError)?.code == .unavailable {
      scouting.sources[source.name]?.due = .now + min(source.interval, Self.retryDelay)
      wakeups.wake()
    }
    return reading
  }

  /// - Returns: how many are new.
  func record(_ found: [Discovery], of source: Source) async throws -> Int {
    let member = try await member()
    // The state keeps only the latest; what a feed still lists is not new when it has dropped out there.
    let known = Set(member.state.discoveries.map { $0["url"].text }).union(scouting.sources[source.name]?.urls ?? [])
    let items = found.reversed().filter { !known.contains($0.url) }.map { discovery in
      let isWanted = discovery.score >= source.fields.proposeFrom ?? .max
      return discovery.json.with(["source": .string(source.name), "propose": isWanted ? true : .none])
    }
    guard !items.isEmpty else { return 0 }
    return try await submit(.discover, ["items": .array(items)], through: member).result["added"].items.count
  }

  /// The mark is in the replicated state, so that a refused or interrupted proposal is made at the next reading.
  private func proposeMarked(of source: Source) async throws {
    guard source.fields.proposeFrom != nil else { return }
    let state = try await newest().state
    let (proposed, members) = (state.initiativesByURL, record?.members.map(\.name) ?? [])
    // An older discovery may have had an initiative that is no longer kept.
    let isComplete = state.totals["proposed", default: 0] == state.open.count + state.closed.count
    let horizon = isComplete ? 0 : state.closed.first?.time ?? state.time
    var scout = Caller(user: key.owner, expiresAt: .now())
    // An account of its own, so that a busy feed does not use up the owner's open initiatives.
    scout.account = "scout:\(key.owner)"
    var refusal: APIError?
    for discovery in state.discoveries.reversed()
    where discovery["propose"] == true && discovery["source"].text == source.name
      && members.contains(discovery["member"].text) && proposed[discovery["url"].text] == nil
      && Timestamp(discovery["createdAt"].text)?.milliseconds ?? 0 > horizon
    {
      try Task.checkCancellation()
      do { _ = try await propose(discovery: discovery, by: scout) } catch let error as APIError
        where error.code == .invalid
      {
        // It would be refused at every reading, and must not hold up the others.
        refusal = error
      }
    }
    if let refusal { throw refusal }
  }
}

extension SwarmState {
  /// The latest initiative for each `data.url`.
  var initiativesByURL: [String: Initiative] {
    let pairs = (closed + open).compactMap { one in one.proposal.fields["data"]?["url"]?.stringValue.map { ($0, one) } }
    return Dictionary(pairs) { $0.id > $1.id ? $0 : $1 }
  }
}
