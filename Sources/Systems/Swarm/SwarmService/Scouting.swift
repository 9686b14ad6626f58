import CommonSchema
import Dialer
import Gateway
import Governance
import HTTP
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
  var address: AbsoluteURL? { AbsoluteURL(link: fields.url) }
  var interval: Duration { fields.every }
  /// The name of the source among the swarm's problems.
  package var part: String { Activity.source(name).description }

  package static func all(of swarm: Typed<V1.Swarm>) -> [Source] { swarm.spec.sources.map(Source.init) }

  /// Refuses a swarm whose sources have a duplicate name, an invalid URL or too short an interval.
  static func check(_ swarm: Typed<V1.Swarm>) throws(APIError) {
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

  /// Refuses a proposal that declares a Swarm with a source whose URL may hold a key. Every member keeps an initiative
  /// in its log, including a Swarm that it declares.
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

  /// Downloads the feed and returns its items.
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

  /// Returns a GET request that may use the node's network. Declaring a source needs the permission for that.
  private static func request(_ url: String, within timeout: Duration) async throws(HTTPClientError)
    -> HTTPClient.Request
  {
    let request = HTTPClient.Request("GET", url, headers: ["Accept": "application/json, */*;q=0.5"])
    return try await Dialer.shared.confined(request, .init(totalTimeout: timeout), .init(.node))
  }

  /// Downloads a URL and follows its redirects, within the limits on time, size and the number of redirects.
  private static func fetch(_ start: String) async throws(HTTPClientError) -> HTTPClient.CompleteResponse {
    let client = try HTTPClient()
    defer { client.close() }
    let deadline = ContinuousClock.now + .seconds(secondsMax)
    var url = start
    for _ in 0...redirectsMax {
      let response = try await client.fetch(
        request(url, within: max(.milliseconds(1), deadline - .now)), bodyMax: bytesMax)
      guard response.status / 100 == 3, let location = response.headers["Location"] else { return response }
      let hasScheme = location.first(where: ":/?#".contains) == ":"
      let next = hasScheme ? location : AbsoluteURL(link: url)?.resolving(location)?.description ?? location
      guard AbsoluteURL(link: next) != nil else {
        let scheme = next.prefix { $0 != ":" }.prefix(20)
        throw HTTPClientError(
          .invalidRequest, "a redirect to this \"\(scheme)\" URL is not followed; accepted: valid http and https URLs")
      }
      url = next
    }
    throw HTTPClientError(.tooManyRedirects, "too many redirects")
  }

  /// Returns whether the URL of a discovery responds without an error. Only the source's own server is asked, since a
  /// feed must not choose where the daemon connects.
  package func reaches(_ discovery: Discovery) async -> Bool {
    guard let address, AbsoluteURL(link: discovery.url)?.origin == address.origin,
      let client = try? HTTPClient()
    else { return false }
    defer { client.close() }
    let response = try? await client.send(Self.request(discovery.url, within: .seconds(5)))
    return (response?.status ?? 500) < 400
  }
}

/// The outcome of reading a source once.
package struct Reading: Sendable {
  package let source: Source
  package var found: [Discovery] = []
  /// The number of items that the swarm has recorded as new discoveries.
  var added = 0
  package var problem: String?
}

/// Reads a swarm's sources, records what is new, and proposes the best.
actor FeedScout {
  /// What the node remembers of a source while it runs.
  private struct Progress {
    let fields: V1.Swarm.Spec.Source
    var nextReading = ContinuousClock.now
    /// The URLs that the feed listed at the last reading.
    var listedURLs: Set<String> = []
  }

  /// The time until the next reading after the swarm, not the feed, has failed.
  private static let retryDelay = Duration.seconds(30)

  private let resource: SwarmResource
  private let client: ConsensusClient
  private let records: RecordStore
  private let proposer: Proposer
  private let jobs: Jobs
  private let rounds: Rounds
  private let problems: Problems
  /// The progress of each source, by its name. A source whose entry has changed starts again.
  private var progress: [String: Progress] = [:]
  /// The sources that one generation of the specification declares.
  private var declared: (generation: Int64, sources: [Source])?
  /// The proposals that are being submitted, by the URL of their discovery.
  private var proposals: [String: Task<Initiative, any Error>] = [:]

  nonisolated var unownedExecutor: UnownedSerialExecutor { jobs.unownedExecutor }

  init(
    resource: SwarmResource, client: ConsensusClient, records: RecordStore, proposer: Proposer, jobs: Jobs,
    rounds: Rounds, problems: Problems
  ) {
    self.resource = resource
    self.client = client
    self.records = records
    self.proposer = proposer
    self.jobs = jobs
    self.rounds = rounds
    self.problems = problems
  }

  /// Starts reading the sources that are due. That needs a member that can record discoveries, and it is left to the
  /// scout agent if a member on this node has one.
  ///
  /// - Returns: the times at which the other sources are due.
  func startDueReadings(given members: [MemberView]) -> [ContinuousClock.Instant] {
    let sources = currentSources()
    let hasScoutAgent = members.contains { member in
      member.state.charter.agents.contains { $0.has(.scout) && $0.fields.member == member.name }
    }
    guard !hasScoutAgent, members.contains(where: { $0.status.mode == .normal }) else { return [] }
    var deadlines: [ContinuousClock.Instant] = []
    for source in sources {
      guard let due = progress[source.name]?.nextReading else { continue }
      if due > .now {
        deadlines.append(due)
      } else {
        jobs.start(.reading(source: source.name)) { _ = await self.readAndPropose(source) }
      }
    }
    return deadlines
  }

  /// Reads all sources now, concurrently. It records their new items, and proposes those whose score is high enough.
  func readAll() async -> [Reading] {
    await withTaskGroup(of: Reading.self) { [sources = currentSources()] group in
      for source in sources { group.addTask { await self.readAndPropose(source) } }
      var readings: [Reading] = []
      for await reading in group { readings.append(reading) }
      return readings.sorted { $0.source.name < $1.source.name }
    }
  }

  /// Reads all sources for a scout agent, and proposes nothing. The readings have only the items that are new.
  ///
  /// - Parameter scoreMin: the score from which items are recorded as discoveries, or `nil` to record none.
  func readNewItems(recordingFrom scoreMin: Int64?) async throws -> [Reading] {
    let recordedURLs = try await client.newest().state.discoveredURLs
    var readings: [Reading] = []
    for source in currentSources() {
      var reading = Reading(source: source)
      do {
        reading.found = try await source.read().filter { !recordedURLs.contains($0.url) }
        reading.added = try await record(reading.found.filter { $0.score >= scoreMin ?? .max }, of: source)
        problems.clear(.source(source.name))
      } catch {
        problems.report(.source(source.name), error)
        reading.problem = APIError(wrapping: error).message
      }
      readings.append(reading)
    }
    return readings
  }

  /// Proposes a discovery as an initiative, unless there is one for its URL already.
  ///
  /// - Parameters:
  ///   - discovery: the discovery, with its field `source`.
  ///   - task: the task that a user has given. With it, an expired or withdrawn initiative is proposed again.
  /// - Returns: the earlier initiative, if there is one for its URL.
  func propose(discovery: JSON, task: String? = nil, by caller: Caller) async throws -> Initiative {
    let url = discovery["url"].text
    if let running = proposals[url] { return try await running.value }
    let proposal = JSON.fields([
      "title": .string(Feed.title(from: discovery["title"].text)), "description": discovery["description"],
      "category": discovery["category"],
      "data": .fields([
        "url": .string(url), "source": discovery["source"], "score": discovery["score"],
        "task": task.map { .string($0) },
      ]),
    ])
    let running = Task {
      defer { proposals[url] = nil }
      let earlier = try await client.newest().state.initiativesByURL[url]
      if let earlier, task == nil || ![.expired, .withdrawn].contains(earlier.phase) { return earlier }
      return try await proposer.propose(proposal.text(), by: caller)
    }
    proposals[url] = running
    return try await running.value
  }

  /// Returns the sources of the Swarm resource, which change without an initiative, and forgets the former ones.
  private func currentSources() -> [Source] {
    let swarm = resource.current
    if let declared, declared.generation == swarm.metadata.generation { return declared.sources }
    let sources = Source.all(of: swarm)
    declared = (swarm.metadata.generation, sources)
    for name in progress.keys where !sources.contains(where: { $0.name == name }) {
      progress[name] = nil
      problems.clear(.source(name))
    }
    for source in sources where !isCurrent(source) {
      progress[source.name] = Progress(fields: source.fields)
      problems.clear(.source(source.name))
    }
    return sources
  }

  /// Returns whether the source's entry is still the same. It may change while the source is being read.
  private func isCurrent(_ source: Source) -> Bool { progress[source.name]?.fields == source.fields }

  /// Reads a source, records its new items, and proposes those whose score is high enough.
  private func readAndPropose(_ source: Source) async -> Reading {
    var reading = Reading(source: source)
    var failure: (any Error)?
    if isCurrent(source) { progress[source.name]?.nextReading = .now + source.interval }
    do {
      reading.found = try await source.read()
      reading.added = try await record(reading.found, of: source)
      if isCurrent(source) { progress[source.name]?.listedURLs = Set(reading.found.map(\.url)) }
      try await proposeMarked(of: source)
    } catch { failure = error }
    reading.problem = failure.map { APIError(wrapping: $0).message }
    guard isCurrent(source), !Task.isCancelled else { return reading }
    if let failure { problems.report(.source(source.name), failure) } else { problems.clear(.source(source.name)) }
    if !reading.found.isEmpty, (failure as? APIError)?.code == .unavailable {
      progress[source.name]?.nextReading = .now + min(source.interval, Self.retryDelay)
      rounds.wake()
    }
    return reading
  }

  /// Submits the items that are new as discoveries, and returns how many the swarm has added.
  private func record(_ found: [Discovery], of source: Source) async throws -> Int {
    let member = try await client.member()
    // The state keeps only the latest; what a feed still lists is not new when it has dropped out there.
    let seenURLs = member.state.discoveredURLs.union(progress[source.name]?.listedURLs ?? [])
    let items = found.reversed().filter { !seenURLs.contains($0.url) }.map { discovery in
      let isWanted = discovery.score >= source.fields.proposeFrom ?? .max
      return discovery.json.with(["source": .string(source.name), "propose": isWanted ? true : .none])
    }
    guard !items.isEmpty else { return 0 }
    return try await client.submit(.discover, ["items": .array(items)], through: member).result["added"].items.count
  }

  /// Proposes the discoveries of a source that are marked with `propose` and have no initiative yet. The mark is in the
  /// replicated state, so that a refused or interrupted proposal is made at the next reading.
  private func proposeMarked(of source: Source) async throws {
    guard source.fields.proposeFrom != nil else { return }
    let state = try await client.newest().state
    let proposed = state.initiativesByURL
    let members = records.memberNames
    // An older discovery may have had an initiative that is no longer kept.
    let isComplete = state.totals["proposed", default: 0] == state.open.count + state.closed.count
    let horizon = isComplete ? 0 : state.closed.first?.time ?? state.time
    var scout = Caller(user: resource.key.owner, expiresAt: .now())
    // An account of its own, so that a busy feed does not use up the owner's open initiatives.
    scout.account = "scout:\(resource.key.owner)"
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
  fileprivate var discoveredURLs: Set<String> { Set(discoveries.map { $0["url"].text }) }

  /// The latest initiative for each `data.url`.
  var initiativesByURL: [String: Initiative] {
    let pairs = (closed + open).compactMap { one in one.proposal.fields["data"]?["url"]?.stringValue.map { ($0, one) } }
    return Dictionary(pairs) { $0.id > $1.id ? $0 : $1 }
  }
}
