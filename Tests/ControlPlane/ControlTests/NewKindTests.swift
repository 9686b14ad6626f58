import Control
import Deadlines
import Foundation
import JSON
import Model
import Store
import Synchronization
import Testing

/// A kind that no other code knows: a resource `Note` is a file with its text. It needs a schema, a specification, a
/// core, an observation, commands and a driver, and nothing outside this file.
private enum NoteKind {
  static let definition = definition(named: "Note")

  static func definition(named kind: String) -> KindDefinition {
    KindDefinition.embedded(
      kind, plural: "notes", singular: "note", shortNames: ["n"], summary: "A file with a text.",
      schema: SpecSchema(
        #"{"type":"object","required":["text"],"additionalProperties":false,"properties":{"text":{"type":"string"}}}"#),
      columns: [PrinterColumn("NAME", "metadata.name")],
      validate: { (resource, _) throws(APIError) in _ = try NoteSpec(resource.spec) })
  }
}

private struct NoteSpec: WorkloadSpec {
  var text: String

  init(_ spec: JSON) throws(APIError) {
    guard let text = spec["text"]?.stringValue, !text.isEmpty else { throw .invalid("spec.text", "is empty") }
    self.text = text
  }
}

/// `Place` tells the types of two drivers apart.
private struct NoteObservation<Place>: WorkloadObservation {
  var workload: WorkloadID
  var text: String

  var isRunning: Bool { false }
  func isOlder(than other: NoteObservation) -> Bool { false }
  var removal: any NodeCommand { NoteCommand<Place>.delete(workload) }
}

private enum NoteCommand<Place>: NodeCommand {
  case write(WorkloadID, String)
  case delete(WorkloadID)

  var workload: WorkloadID {
    switch self {
    case .write(let id, _), .delete(let id): id
    }
  }
  var isRemoval: Bool { if case .delete = self { true } else { false } }
  var name: String { isRemoval ? "deleteNote" : "writeNote" }
  var starter: String? { nil }
}

private struct NoteCore<Place>: WorkloadCore {
  private var declared: Declared<NoteSpec>

  init(resource: Resource) { declared = Declared(resource) }
  mutating func update(_ resource: Resource) { declared.update(resource) }
  var summary: WorkloadSummary {
    WorkloadSummary(workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false)
  }

  mutating func plan(_ view: WorkloadView) -> Plan {
    let note = view.observation as? NoteObservation<Place>
    var plan = Plan()
    if declared.isDeleting {
      if note != nil { plan.command = NoteCommand<Place>.delete(declared.workload) }
      plan.isReleased = note == nil && view.inFlight == nil
    } else if let spec = declared.spec, note?.text != spec.text {
      plan.command = NoteCommand<Place>.write(declared.workload, spec.text)
    }
    let isWritten = note != nil && note?.text == declared.spec?.text
    plan.status = declared.status(
      Progress(phase: isWritten ? "Written" : "Pending", isUpdated: isWritten), isReady: isWritten, view, members: [:])
    return plan
  }
}

/// Keeps notes in a folder and reports changes by others when told to look.
private final class NoteDriver: Driver {
  static let kinds = [ControlledKind(NoteKind.definition) { NoteCore<NoteDriver>(resource: $0) }]

  let folder: URL
  private let (stream, reporter) = AsyncStream.makeStream(of: NodeReport.self)

  init(folder: URL) { self.folder = folder }

  func perform(_ command: NoteCommand<NoteDriver>) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    let file = folder.appendingPathComponent(command.workload)
    do {
      switch command {
      case .write(let id, let text):
        try Data(text.utf8).write(to: file)
        return .success(NoteObservation<NoteDriver>(workload: id, text: text))
      case .delete:
        try FileManager.default.removeItem(at: file)
        return .success(nil)
      }
    } catch {
      return .failure(NodeFailure(.node, code: "Disk", message: "\(error)"))
    }
  }

  func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return .success(
      names.map { name in
        let text = try? String(contentsOf: folder.appendingPathComponent(name), encoding: .utf8)
        return NoteObservation<NoteDriver>(workload: name, text: text ?? "")
      })
  }

  func reports() -> AsyncStream<NodeReport> { stream }
  func look() { reporter.yield(.stale) }
}

/// Notes again, of a kind that runs on nodes.
private final class PlacedNoteDriver: Driver {
  static let kinds = [
    ControlledKind(NoteKind.definition(named: "Memo").at(.node { _ in NodeNeeds() })) {
      NoteCore<PlacedNoteDriver>(resource: $0)
    }
  ]

  let texts = Mutex<[WorkloadID: String]>([:])

  func perform(_ command: NoteCommand<PlacedNoteDriver>) async -> Result<(any WorkloadObservation)?, NodeFailure> {
    guard case .write(let id, let text) = command else {
      texts.withLock { $0[command.workload] = nil }
      return .success(nil)
    }
    texts.withLock { $0[id] = text }
    return .success(NoteObservation<PlacedNoteDriver>(workload: id, text: text))
  }

  func list() async -> Result<[any WorkloadObservation], NodeFailure> {
    .success(texts.withLock { $0.map { NoteObservation<PlacedNoteDriver>(workload: $0.key, text: $0.value) } })
  }

  func reports() -> AsyncStream<NodeReport> { AsyncStream { _ in } }
}

/// A new kind needs no change to the control loop.
@Suite struct NewKindTests {
  @Test func aNewKindIsReconciled() async throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("aether-notes-\(UUID().uuidString)")
    let notes = folder.appendingPathComponent("notes")
    try FileManager.default.createDirectory(at: notes, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    // Nothing declares this file.
    try Data("old".utf8).write(to: notes.appendingPathComponent("unknown"))
    let store = try ResourceStore(path: folder.appendingPathComponent("store").path)
    defer { store.close() }
    let driver = NoteDriver(folder: notes)
    let controller = Controller(store: store, drivers: [driver])
    try await controller.start()

    /// Waits until exactly these texts are on the disk. A file may be deleted between listing and reading.
    func expect(_ texts: [String], _ location: SourceLocation = #_sourceLocation) async throws {
      var found: [String] = []
      let deadline = TestDeadline()
      while !deadline.hasPassed {
        found = try FileManager.default.contentsOfDirectory(atPath: notes.path)
          .compactMap { try? String(contentsOf: notes.appendingPathComponent($0), encoding: .utf8) }
        if found == texts { return }
        try await Task.sleep(for: .milliseconds(20))
      }
      Issue.record("\(found) instead of \(texts)", sourceLocation: location)
    }

    var note = Resource(kind: "Note", metadata: Metadata(name: "n", owner: "o"), spec: ["text": "one"])
    note.metadata.finalizers = NoteKind.definition.finalizers
    let uid = try await store.create(note).metadata.uid
    try await expect(["one"])
    note.spec = ["text": "two"]
    try await store.apply(note)
    try await expect(["two"])
    try FileManager.default.removeItem(at: notes.appendingPathComponent(uid))
    driver.look()
    try await expect(["two"])
    try await store.delete(note.key)
    try await expect([])
    await controller.stop()
  }

  @Test func aLongListIsTakenInTheBackground() async throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("aether-notes-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let store = try ResourceStore(path: folder.appendingPathComponent("store").path)
    defer { store.close() }
    let memos = (0..<2400).map {
      Resource(kind: "Memo", metadata: Metadata(name: "m\($0)", owner: "o"), spec: ["text": "new"])
    }
    for start in stride(from: 0, to: memos.count, by: 400) {
      _ = try await store.transaction(memos[start..<start + 400].map { .create($0) })
    }
    let driver = PlacedNoteDriver()
    driver.texts.withLock { $0["undeclared"] = "old" }
    let controller = Controller(store: store, drivers: [driver])
    try await controller.start(patience: .zero)
    // Changes while it reads must not be missed.
    try await store.delete(memos[0].key)
    try await store.create(Resource(kind: "Memo", metadata: Metadata(name: "late", owner: "o"), spec: ["text": "new"]))
    let expected = try await store.all(kind: "Memo").reduce(into: [:]) { $0[$1.metadata.uid] = "new" }
    let deadline = TestDeadline()
    while !deadline.hasPassed, driver.texts.withLock({ $0 != expected }) {
      try await Task.sleep(for: .milliseconds(20))
    }
    #expect(driver.texts.withLock { $0 == expected })
    await controller.stop()
  }

  @Test func aChangeDuringACommandIsListedAfterIt() {
    var core = ControlCore(kinds: NoteDriver.kinds)
    let note = Resource(kind: "Note", metadata: Metadata(name: "n", owner: "o", uid: "u"), spec: ["text": "one"])
    let written = NoteObservation<NoteDriver>(workload: "u", text: "one")
    let events: [ControlCore.Event] = [
      .resourcesListed([note]), .nodeListed(1, .success([])), .nodeStale, .nodeListed(2, .success([])),
      .commandFinished("u", .success(written)), .nodeListed(3, .success([])),
    ]
    let effects = events.flatMap { core.step($0, at: Timestamp(milliseconds: 0)) }
    #expect(effects.count { if case .command = $0 { true } else { false } } == 2)
  }

  @Test func aFollowerKeepsToItsNodeUntilItLeads() async throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent("aether-notes-\(UUID().uuidString)")
    let notes = folder.appendingPathComponent("notes")
    try FileManager.default.createDirectory(at: notes, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let store = try ResourceStore(path: folder.appendingPathComponent("store").path)
    defer { store.close() }
    func declare(_ kind: String, _ name: String) async throws -> Resource {
      try await store.create(
        Resource(kind: kind, metadata: Metadata(name: name, owner: "o"), spec: ["text": .string(name)]))
    }
    func place(_ resource: Resource, on node: String) async throws {
      _ = try await store.transaction([.place(resource.key, uid: resource.metadata.uid, node: node, status: [:])])
    }
    func until(_ location: SourceLocation = #_sourceLocation, _ holds: () async throws -> Bool) async throws {
      let deadline = TestDeadline()
      while !deadline.hasPassed {
        if try await holds() { return }
        try await Task.sleep(for: .milliseconds(20))
      }
      Issue.record("never held", sourceLocation: location)
    }
    // What an earlier leader has done for a note must be taken over, not removed or done again.
    let note = try await declare("Note", "leader's")
    let file = notes.appendingPathComponent(note.metadata.uid)
    try Data("leader's".utf8).write(to: file)
    try FileManager.default.setAttributes([.modificationDate: Date(timeIntervalSince1970: 1)], ofItemAtPath: file.path)
    let (own, other) = (try await declare("Memo", "own"), try await declare("Memo", "other"))
    try await place(own, on: "here")
    try await place(other, on: "there")

    let (membership, memos) = (Membership(node: "here", isLeader: false), PlacedNoteDriver())
    let controller = Controller(store: store, drivers: [memos, NoteDriver(folder: notes)], membership: membership)
    try await controller.start()
    try await until { try await store.get(own.key).phase == "Written" }
    #expect(try await store.get(note.key).phase == nil)

    membership.lead()
    try await until { try await store.get(note.key).phase == "Written" }
    let changedAt = try FileManager.default.attributesOfItem(atPath: file.path)[.modificationDate] as? Date
    #expect(changedAt == Date(timeIntervalSince1970: 1))
    #expect(memos.texts.withLock { Array($0.values) } == ["own"])
    #expect(try await store.get(other.key).phase == nil)

    try await place(own, on: "there")
    try await place(other, on: "here")
    try await until { memos.texts.withLock { Array($0.values) } == ["other"] }
    await controller.stop()
    #expect(try await store.get(own.key).phase == nil)
  }
}
