import Async
import ComposePlanning
import ComposeSchema
import Gateway
import HTTP
import JSON
import Logging
import Model
import Schedules

/// Carries out the automatic updates of one project, one at a time, for as long as its settings stay the same.
struct UpdateLoop: Sendable {
  /// How long the services of an automatic deployment may take to become healthy.
  private static let deploymentTimeoutSeconds: Int64 = 1800
  /// The longest sleep, after which a change of the wall clock is noticed.
  private static let sleepMax = Duration.seconds(60)
  private static let messageLengthMax = 2000

  let updater: ProjectUpdater
  let settings: V1.Project.Spec
  let owner: String
  let isFetchRequested: Monitor<Bool>

  var name: String { settings.name }
  var key: ResourceKey { ProjectKind.key(of: name, owner: owner) }

  /// Runs until the task is cancelled.
  func run() async {
    var backoff = Backoff(first: .seconds(1), last: .seconds(60))
    while !Task.isCancelled {
      do { try await serve() } catch {
        guard !Task.isCancelled else { return }
        updater.logger.warning("cannot update a project", ["resource": .init(key), "error": .init(error)])
        try? await Task.sleep(for: backoff.next())
        isFetchRequested.update { $0 = settings.git != nil }
      }
    }
  }

  private func serve() async throws {
    // Any write notes the generation, which rises when a client edits `suspend`.
    try await record { _ in }
    try await completeDeployment()
    let schedule = try settings.imageUpdates?.parsedSchedule()
    let interval = settings.git.flatMap { $0.interval > .zero ? $0.interval : nil }
    var lastFetch = ContinuousClock.now
    // A check that was due while the daemon was down takes place once.
    let setUpAt = settings.imageUpdates?.author.flatMap { Timestamp($0.since) }
    var lastCheck = try await project().status.imageUpdates?.checkedAt ?? setUpAt ?? .now()
    while true {
      lastCheck = min(lastCheck, .now())
      let untilFetch = interval.map { lastFetch + $0 - .now } ?? Self.sleepMax
      let untilCheck = schedule?.next(after: lastCheck).map { $0 - .now() } ?? Self.sleepMax
      await isFetchRequested.wait(atMost: max(.zero, min(untilFetch, untilCheck, Self.sleepMax))) { $0 }
      try Task.checkCancellation()
      let wasRequested = isFetchRequested.update { exchange(&$0, with: false) }
      if let git = settings.git, wasRequested || untilFetch <= .zero {
        try await GitUpdate(loop: self, settings: git).perform()
        lastFetch = .now
      }
      if let author = settings.imageUpdates?.author, untilCheck <= .zero {
        try await ScheduledImageUpdate(loop: self, author: author).perform()
        lastCheck = .now()
      }
    }
  }

  // MARK: The project

  func project() async throws -> Typed<V1.Project> { try await updater.gateway.store.get(V1.Project.self, key) }

  /// Returns the project once no run of it is in progress.
  func idleProject() async throws -> Typed<V1.Project> {
    var backoff = Backoff(first: .milliseconds(100), last: .seconds(2))
    while true {
      let project = try await project()
      guard project.spec.updateSettings == settings else { throw CancellationError() }
      guard project.status.isBusy else { return project }
      try await Task.sleep(for: backoff.next())
    }
  }

  /// Changes the status of the project, unless its settings have changed.
  func record(_ change: (inout V1.Project.Status) -> Void) async throws {
    try Task.checkCancellation()
    try await updater.records.edit(name, owner: owner) { project in
      if project.spec.updateSettings == settings { change(&project.status) }
    }
  }

  /// Returns an author as a caller who acts for the project's owner.
  func caller(_ author: UpdateAuthor) throws(APIError) -> Caller {
    let caller = try author.caller(updater.gateway.access)
    return caller.user.isExactly(owner) ? caller : try updater.gateway.caller(caller, actingFor: owner)
  }

  func api(_ author: UpdateAuthor) -> CallersAPI { updater.api(of: name, owner: owner, as: author) }

  /// Returns the message of an error, as far as it fits into a status.
  static func message(for error: any Error) -> String {
    String(APIError(wrapping: error).message.prefix(messageLengthMax))
  }

  // MARK: Deployments

  /// Provides images and deploys them, and returns when the result is in the status. If it fails, the project is rolled
  /// back, and the tags return to ``V1/ProjectUpdate/previousTags``.
  ///
  /// - Parameter prepare: Pulls or builds the images, and returns the request for `up` and what it deploys.
  /// - Throws: If the deployment has not begun.
  func deploy(
    as author: UpdateAuthor, previousTags: [String: String],
    prepare: () async throws -> (request: V1.ComposeRequest, update: V1.ProjectUpdate)
  ) async throws {
    do {
      var (request, update) = try await prepare()
      request.pull = false
      request.wait = true
      request.rollback = true
      request.timeoutSeconds = Self.deploymentTimeoutSeconds
      update.previousTags = Members(sorting: previousTags)
      try Task.checkCancellation()
      // A run that has begun must be recorded, even if this task is cancelled meanwhile.
      try await Task { [request, update] in try await begin(request, update, as: author) }.value
    } catch {
      await Task { await restore(previousTags, as: author) }.value
      throw error
    }
    try await completeDeployment()
  }

  private func begin(_ request: V1.ComposeRequest, _ update: V1.ProjectUpdate, as author: UpdateAuthor) async throws {
    let submission = V1.ComposeSubmission(try await api(author).call("POST", "/v1/compose/runs", body: request.json))
    guard let run = submission.run else { throw APIError(findings: submission.findings) }
    try await updater.records.edit(name, owner: owner) { project in
      project.status.update = update
      project.status.update?.run = run
    }
  }

  /// Waits for the deployment in the status, which an earlier daemon may have begun, and records its result.
  private func completeDeployment() async throws {
    guard let update = try await project().status.update else { return }
    if let run = updater.runner.find(update.run, of: key) { try await run.log.wait { $0.end != nil } }
    let project = try await project()
    let run = project.status.runs.first { $0.id == update.run }
    let failure = run?.state == .succeeded ? nil : run?.failure?.message ?? "its result is unknown"
    let author = update.commit == nil ? project.spec.imageUpdates?.author : project.spec.git?.author
    if failure != nil, let author { await restore(update.previousTags.dictionary, as: author) }
    try Task.checkCancellation()
    try await updater.records.edit(name, owner: owner) { project in
      project.status.update = nil
      let number = project.status.history.last { $0.run == update.run }?.revision
      project.status[revision: number]?.cause = update.commit.map { "commit \($0.prefix(12))" } ?? "newer image"
      project.status[revision: number]?.commit = update.commit
      if let commit = update.commit {
        project.status.git?.noteDeployment(of: commit, failure: failure)
        // The commit has replaced or removed the services of all earlier files.
        let isLatestRun = project.status.runs.last?.id == update.run
        if failure == nil, isLatestRun { project.spec.sources = project.spec.sources.suffix(1) }
      } else {
        project.status.imageUpdates?.noteDeployment(of: update.images, failure: failure)
      }
    }
  }

  /// Gives tags back to their images, so that the next `up` does not deploy an image that has failed.
  private func restore(_ tags: [String: String], as author: UpdateAuthor) async {
    for (tag, digest) in tags {
      let path = "/v1/images/\(PercentCoding.encode(digest))/tags"
      do { _ = try await api(author).call("POST", path, body: ["name": .string(tag)]) } catch {
        updater.logger.warning("cannot restore a tag", ["image": .string(tag), "error": .init(error)])
      }
    }
  }
}

extension APIError {
  /// Creates an error that lists the errors among the findings, each with its file and line.
  init(findings: [V1.ComposeFinding]) {
    let lines = findings.filter { $0.severity == "error" }.map { finding in
      let position = finding.file.map { file in finding.line.map { "\(file):\($0)" } ?? file }
      return [position, finding.field, finding.message].compactMap(\.self).joined(separator: ": ")
    }
    self.init(.invalid, lines.joined(separator: "; "))
  }
}
