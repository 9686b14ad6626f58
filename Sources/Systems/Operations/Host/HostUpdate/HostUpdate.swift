import Dialer
import Records
import Signing
import Packages
import System
import HostPackages
import HTTPClient
import Logging
import Synchronization
import Update

/// Updates the host: downloads packages, verifies them, and prepares them for the next start. Restarts nothing.
///
/// ``HostUpdateCore`` makes the decisions; this class carries them out.
public final class HostUpdate: Sendable {
  public struct Options: Sendable {
    /// A directory in the daemon's state directory.
    public var root: String
    /// The slot of this process, as determined by ``HostBoot``.
    public var running = HostSlot.installed
    /// Version of this process.
    public var version: HostVersion
    public var tls = HTTPClient.TLS()
    /// Maximum size of a package, and of its unpacked files.
    public var packageBytesMax = 1 << 30
    /// How often a release may be started without being confirmed.
    public var trialStarts = 1
    /// Time after which a release on trial is confirmed automatically; `nil`: never.
    public var confirmsAfter: Duration? = .seconds(60)
    public var retryDelay = Duration.seconds(1)
    public var faults: FaultPoint?

    public init(root: String, version: HostVersion) {
      self.root = root
      self.version = version
    }
  }

  public struct Status: Sendable, Equatable {
    public var state: HostUpdateCore.State
    public var running: HostSlot
    /// Version of this process.
    public var version: HostVersion
    public var record: HostRecord
    /// Whether there is a key that may sign updates.
    public var isEnabled: Bool

    /// The version to which a rollback returns; `nil`: there is none.
    public var previous: HostSlot? {
      if record.trial != nil { return record.current }
      return record.current == .installed ? nil : record.previous
    }
  }

  private struct State {
    var core: HostUpdateCore
    var work: Task<HostUpdateProblem?, Never>?
    var waiting: Task<Void, Never>?
    var isClosed = false
  }

  private let options: Options
  private let releases: HostReleases
  private let download: HostDownload
  private let client: HTTPClient
  private let state: Mutex<State>
  private let log = Logger("update")

  /// Reads the record, and removes incomplete changes.
  public init(_ options: Options) throws {
    self.options = options
    releases = HostReleases(root: options.root, faults: options.faults)
    try releases.open()
    let (record, damage) = try releases.record()
    if let damage { log.error("the record of updates cannot be used; it was renamed", ["error": .init(damage)]) }
    let core = HostUpdateCore(
      record, running: options.running, version: options.version, trialStarts: options.trialStarts)
    state = Mutex(State(core: core))
    client = try HTTPClient(
      options: HTTPClient.Options(
        tls: options.tls, minimumRate: HTTPClient.Rate(bytesPerSecond: 64, over: .seconds(60))))
    download = HostDownload(
      folder: releases.incoming, files: releases.files, client: client, bytesMax: options.packageBytesMax,
      retryDelay: options.retryDelay)
    releases.keep(record.releases.union([options.running.release].compactMap { $0 }))
  }

  /// Confirms the release on trial once it has run long enough. Called when the daemon is fully started.
  public func beginTrial() {
    guard let time = options.confirmsAfter, state.withLock({ $0.core.isOnTrial }) else { return }
    let task = Task { [weak self] in
      guard (try? await Task.sleep(for: time)) != nil, let self else { return }
      // It may have been confirmed or rolled back in the meantime.
      guard state.withLock({ $0.core.isOnTrial }) else { return }
      do throws(HostUpdateProblem) { try confirm() } catch {
        log.error("cannot confirm the release on trial", ["reason": .string(error.reason)])
      }
    }
    state.withLock { $0.waiting = task }
  }

  /// Cancels the current operation. A download is resumed when it is requested again.
  public func close() {
    let tasks = state.withLock { state in
      state.isClosed = true
      return (state.work, state.waiting)
    }
    tasks.0?.cancel()
    tasks.1?.cancel()
    client.close()
  }

  public var status: Status {
    let core = state.withLock { $0.core }
    let isEnabled = ((try? trust()) ?? nil) != nil
    return Status(
      state: core.state, running: core.running, version: core.version, record: core.record, isEnabled: isEnabled)
  }

  // MARK: Requests

  /// Whether the package at an https address can replace the running version: signed with a trusted key, for this
  /// architecture, and newer.
  public func check(_ url: String) async throws(HostUpdateProblem) -> Bool {
    try checkAddress(url)
    let trust = try requiredTrust()
    let response: HTTPClient.Response
    do throws(HTTPClientError) { response = try await client.send(client.outbound(.init("GET", url))) } catch {
      throw HostUpdateProblem(.failed, "\(url): \(error)")
    }
    guard response.status == 200 else {
      throw HostUpdateProblem(.failed, "\(url): the server responded with status \(response.status)")
    }
    var reader = HostPackageReader(trust)
    var chunks = response.body.makeAsyncIterator()
    while reader.manifest == nil {
      let chunk: [UInt8]?
      do throws(HTTPClientError) { chunk = try await chunks.next() } catch {
        throw HostUpdateProblem(.failed, "\(url): \(error)")
      }
      guard let chunk else { return false }
      do throws(HostPackageError) {
        try reader.take(chunk) { _ in }
        try reader.manifest?.checkMachine()
      } catch {
        return false
      }
    }
    return (reader.manifest?.version).map { $0 > options.version } ?? false
  }

  /// Starts to download a package; its progress is reported in the state.
  public func begin(_ url: String) throws(HostUpdateProblem) { _ = try start(url) }

  /// Downloads a package, verifies it and prepares it for the next start. Continues if the caller is cancelled.
  public func apply(_ url: String) async throws(HostUpdateProblem) {
    let work = try start(url)
    if let problem = await work.value { throw problem }
  }

  /// Confirms the version on trial; does nothing if it is already confirmed.
  public func confirm() throws(HostUpdateProblem) {
    try settle(.confirm)
    log.info("the host's version is confirmed", ["version": .string("\(options.running)")])
  }

  /// Returns to the version before the trial at the next start.
  public func rollback() throws(HostUpdateProblem) {
    try settle(.rollback)
    log.warning("the host will be rolled back at its next start", ["to": .string("\(status.record.current)")])
  }

  // MARK: Operations

  private func trust() throws(HostUpdateProblem) -> TrustedKeys? {
    do throws(SigningError) {
      let trust = try TrustedKeys(folder: releases.keys)
      return trust.keys.isEmpty ? nil : trust
    } catch {
      throw HostUpdateProblem(.notTrusted, error.description)
    }
  }

  private func requiredTrust() throws(HostUpdateProblem) -> TrustedKeys {
    guard let trust = try trust() else {
      throw HostUpdateProblem(.notTrusted, "\(releases.keys) has no key that may sign updates")
    }
    return trust
  }

  private func checkAddress(_ url: String) throws(HostUpdateProblem) {
    guard url.prefix(8).lowercased() == "https://", url.utf8.count > 8 else {
      throw HostUpdateProblem(.invalidPackage, "\(url.prefix(80)) is not an https:// address")
    }
  }

  private func start(_ url: String) throws(HostUpdateProblem) -> Task<HostUpdateProblem?, Never> {
    try checkAddress(url)
    _ = try requiredTrust()
    let begun = state.withLock { state -> Result<Task<HostUpdateProblem?, Never>, HostUpdateProblem> in
      if state.isClosed { return .failure(HostUpdateProblem(.failed, "the daemon is stopping")) }
      let effects = state.core.step(.apply(url: url))
      if case .refuse(let problem)? = effects.first { return .failure(problem) }
      let task = Task { await self.run(effects) }
      state.work = task
      return .success(task)
    }
    log.info("downloading an update of the host", ["url": .string(url)])
    return try begun.get()
  }

  private func step(_ event: HostUpdateCore.Event) -> [HostUpdateCore.Effect] {
    state.withLock { $0.core.step(event) }
  }

  private func settle(_ event: HostUpdateCore.Event) throws(HostUpdateProblem) {
    var effects = step(event)
    var problem: HostUpdateProblem?
    while !effects.isEmpty { effects += quick(effects.removeFirst(), &problem) }
    if let problem { throw problem }
  }

  /// Carries out all effects of an event, one after the other.
  private func run(_ effects: [HostUpdateCore.Effect]) async -> HostUpdateProblem? {
    var effects = effects
    var problem: HostUpdateProblem?
    while !effects.isEmpty {
      switch effects.removeFirst() {
      case .download(let url): effects += step(await fetched(url))
      case .validate:
        effects += step(
          await onThread { [self] () throws(HostUpdateProblem) in
            .validated(try releases.validate(download.package, try requiredTrust()))
          })
      case .install(let release):
        effects += step(
          await onThread { [self] () throws(HostUpdateProblem) in
            let installed = try releases.install(download.package, try requiredTrust())
            guard installed == release else {
              throw HostUpdateProblem(.invalidPackage, "the package changed while it was being unpacked")
            }
            return .installed
          })
      case let effect: effects += quick(effect, &problem)
      }
    }
    if let problem {
      log.error("the update of the host failed", ["reason": .string(problem.reason)])
    } else if case .ready(let release) = state.withLock({ $0.core.state }) {
      log.info("an update of the host is ready for the next start", ["release": .string("\(release)")])
    }
    return problem
  }

  /// Effects that complete quickly.
  private func quick(
    _ effect: HostUpdateCore.Effect, _ problem: inout HostUpdateProblem?
  ) -> [HostUpdateCore.Effect] {
    switch effect {
    case .store(let record):
      do throws(SystemError) {
        try releases.write(record)
        return step(.stored)
      } catch {
        // The file may have been replaced even though syncing its name failed: what counts is what the next start
        // reads.
        let isThere = (try? releases.record())?.record == record
        return step(isThere ? .stored : .notStored(HostUpdateProblem(error)))
      }
    case .discardDownload: download.discard()
    case .keepReleases(let kept): releases.keep(Set(kept))
    case .done: problem = nil
    case .refuse(let refusal): problem = refusal
    case .download, .validate, .install: break
    }
    return []
  }

  private func fetched(_ url: String) async -> HostUpdateCore.Event {
    do throws(HostUpdateProblem) {
      try await download.run(url) { percent in _ = step(.received(percent: percent)) }
      return .downloaded
    } catch {
      return .failed(error)
    }
  }

  /// Runs work on large files on a separate thread.
  private func onThread(
    _ body: @escaping @Sendable () throws(HostUpdateProblem) -> HostUpdateCore.Event
  ) async -> HostUpdateCore.Event {
    await withCheckedContinuation { continuation in
      let run = {
        do throws(HostUpdateProblem) { continuation.resume(returning: try body()) } catch {
          continuation.resume(returning: .failed(error))
        }
      }
      do throws(SystemError) { try Thread.start(name: "update", run) } catch {
        continuation.resume(returning: .failed(HostUpdateProblem(error)))
      }
    }
  }
}
