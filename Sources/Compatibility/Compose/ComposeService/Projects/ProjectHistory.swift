import ComposeSchema
import Model

/// The revisions of a project. The last one is the present state. An earlier one can be returned to if a snapshot was
/// taken at its end.
extension V1.Project.Status {
  private static let revisionsMax = 6

  subscript(revision number: Int64?) -> V1.ProjectRevision? {
    get { history.last { $0.revision == number } }
    set { history = history.compactMap { $0.revision == number ? newValue : $0 } }
  }

  /// Adds a revision and returns its number. The oldest are dropped, except the last complete one.
  ///
  /// - Parameter kept: Another revision that is not dropped.
  mutating func addRevision(cause: String, author: String?, sources: [StoredSource], keeping kept: Int64? = nil)
    -> Int64
  {
    let number = (history.last?.revision ?? 0) + 1
    var revision = V1.ProjectRevision(revision: number, createdAt: .now(), cause: cause, outcome: .deploying)
    revision.author = author
    revision.storedSources = sources
    let needed = [history.last { $0.outcome == .complete }?.revision, kept]
    var all = history + [revision]
    while all.count > Self.revisionsMax, let oldest = all.firstIndex(where: { !needed.contains($0.revision) }) {
      all.remove(at: oldest)
    }
    history = all
    return number
  }

  mutating func changePlan(of run: String, _ edit: (inout V1.ProjectPlan) -> Void) {
    guard var record = runs.first(where: { $0.id == run }), var plan = record.plan else { return }
    edit(&plan)
    record.plan = plan
    self.record(record)
  }

  /// Records the outcome of the revision that a run has deployed.
  mutating func endRevision(of run: String, hasSucceeded: Bool) {
    guard let plan = runs.first(where: { $0.id == run })?.plan else { return }
    if self[revision: plan.revision]?.outcome == .deploying {
      self[revision: plan.revision]?.outcome = hasSucceeded ? .complete : .failed
    }
    // An `up` of everything that needs no change and finds it healthy shows that the revision works after all.
    let isWholeUp = plan.request.action == .up && plan.request.services.isEmpty && plan.request.wait == true
    if hasSucceeded, isWholeUp, plan.revision == nil, let last = history.last, last.outcome == .failed {
      self[revision: last.revision]?.outcome = .complete
    }
  }

  /// Returns the revision that an undo returns to.
  ///
  /// - Parameter number: The revision that the user has named, if any.
  func revisionForUndo(_ number: Int64?, withData: Bool) throws(APIError) -> V1.ProjectRevision {
    let earlier = history.dropLast().filter { $0.snapshot != nil }
    let target =
      number == nil ? defaultForUndo(among: earlier, withData: withData) : earlier.last { $0.revision == number }
    guard let target else {
      let wanted = number.map { "earlier revision \($0)" } ?? "other complete revision"
      let others = earlier.isEmpty ? "" : "; choose with --to: " + Self.numbers(of: earlier)
      throw APIError(.notFound, "the project has no \(wanted) to return to\(others)")
    }
    guard withData, target.data == nil else { return target }
    let saved = earlier.filter { $0.data != nil }
    let advice = saved.isEmpty ? "up --save-data saves it" : "choose with --to: " + Self.numbers(of: saved)
    throw APIError(.failedPrecondition, "there is no saved data of revision \(target.revision); \(advice)")
  }

  private func defaultForUndo(among earlier: [V1.ProjectRevision], withData: Bool) -> V1.ProjectRevision? {
    guard let current = history.last else { return nil }
    // After an undo, the user may try again, or find that the data is needed too.
    if let restored = earlier.last(where: { $0.revision == current.restores }),
      withData ? restored.data != nil : current.outcome != .complete && restored.outcome == .complete
    {
      return restored
    }
    return earlier.last { $0.outcome == .complete && ($0.restores ?? $0.revision) != current.restores }
  }

  private static func numbers(of revisions: [V1.ProjectRevision]) -> String {
    revisions.map { String($0.revision) }.joined(separator: ", ")
  }
}

extension V1.ProjectRevision {
  var storedSources: [StoredSource] {
    get { sources.map { StoredSource($0) } }
    set { sources = newValue.map(\.json) }
  }
}

extension Typed<V1.Project> {
  /// The names of the secrets that hold the project's sources and snapshots.
  var keptSecrets: Set<String> {
    let sources = spec.sources + status.history.flatMap(\.storedSources)
    return Set(sources.flatMap(\.secrets) + status.history.flatMap { $0.snapshot?.secrets ?? [] })
  }

  /// The services of the present files and of all revisions.
  var allServices: [String] {
    Set((spec.sources + status.history.flatMap(\.storedSources)).flatMap(\.services)).sorted()
  }

  /// Gives a first revision to a project that was deployed before projects had any.
  mutating func recordExistingRevision() {
    let number = status.addRevision(cause: "taken over", author: nil, sources: spec.sources)
    status[revision: number]?.outcome = .complete
  }
}
