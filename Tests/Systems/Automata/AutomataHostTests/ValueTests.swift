import Automata
import Bytes
import Testing

@testable import AutomataHost

/// Values and script errors reach their readers as they are, whatever their spelling in the trace.
@Suite struct ValueTests {
  private let core = HostCore()

  /// Copies the first four bytes of `text` to `short`, and fails with `text` as the message when `fails` rises.
  private static let cutter = """
    config: {name: cutter}
    automata:
      states:
        run: {}
      transitions:
        cut:
          from: run
          to: run
          type: event
          event: {triggers: [{signal: text, trigger: on_change}]}
          body: 'setOutput("short", string.sub(text, 1, 4))'
        fail:
          from: run
          to: run
          type: event
          event: {triggers: [{signal: fails, trigger: on_rise}]}
          body: 'error(string.rep(text, 1000))'
    variables:
      text: {type: string, direction: input}
      fails: {type: bool, direction: input}
      short: {type: string, direction: output, safe: none}
    """

  private func text(_ text: String) -> AutomatonValue { .string(Array(text.utf8)) }

  private func follow(_ name: String, isInput: Bool, buffered: Int = 16) throws -> AsyncStream<AutomatonValue> {
    let (values, stream) = AsyncStream.makeStream(of: AutomatonValue.self, bufferingPolicy: .bufferingNewest(buffered))
    try #require(core["id-a"]).subscribe(PortFeed(name: Array(name.utf8), isInput: isInput, into: stream) { $0 })
    return values
  }

  private func all(_ values: AsyncStream<AutomatonValue>) async -> [AutomatonValue] {
    await values.reduce(into: []) { $0.append($1) }
  }

  @Test func aTextThatIsCutInsideACharacterKeepsItsBytes() async throws {
    let spec = try Models.spec(Self.cutter)
    try core.apply(spec, at: 0)
    let outputs = try follow("short", isInput: false)
    let inputs = try follow("text", isInput: true)
    try core.perform(spec.setting("text", text("café")), on: spec.id, at: 10)
    core.advance(to: 100)
    try core.perform(spec.setting("text", text("café")), on: spec.id, at: 110)
    core.advance(to: 200)
    core.secure(spec.id, at: 210)
    core.remove(spec.id)
    #expect(await all(outputs) == [.string([0x63, 0x61, 0x66, 0xC3]), text("none")])
    #expect(await all(inputs) == [text("café"), text("café")])
  }

  @Test(arguments: [ChangeRule.keep, .restart]) func aPortIsFollowedAcrossAnEdit(_ rule: ChangeRule) async throws {
    try core.apply(Models.spec(Self.cutter), at: 0)
    let outputs = try follow("short", isInput: false)
    let extended = Self.cutter.replacing("variables:", with: "variables:\n  extra: {type: string, direction: output}")
    var edited = try Models.spec(extended, revision: "2")
    edited.onChange = rule
    try core.apply(edited, at: 10)
    try core.perform(edited.setting("extra", text("other")), on: edited.id, at: 20)
    try core.perform(edited.setting("text", text("abcdef")), on: edited.id, at: 30)
    core.advance(to: 200)
    core.remove(edited.id)
    #expect(await all(outputs) == [text("abcd")])
  }

  /// The edit first executes the tick that is due, in which the output changes and goes back to its value.
  @Test func aPulseJustBeforeAnEditOfDocumentationIsDelivered() throws {
    let pulsing = Models.stage.replacing("'y = x + 1'", with: #"'setOutput("y", 1) setOutput("y", 0)'"#)
    var spec = try Models.spec(pulsing)
    var edited = try Models.spec(pulsing.replacing("name: stage", with: "name: stage, description: new"), revision: "2")
    spec.behaviour = "same"
    edited.behaviour = "same"
    try core.apply(spec, at: 0)
    let link = ResolvedLink(
      output: try spec.variable("y"), target: "elsewhere", input: 0, transform: .convert(.none), isDelayed: false)
    core.connect(spec.id, [link], at: 0)
    _ = core.takeOutbox()
    try core.perform(spec.setting("x", .float64(4)), on: spec.id, at: 10)
    try core.apply(edited, at: 100)
    #expect(core.takeOutbox().map(\.input.value) == [.float64(1), .float64(0)])
  }

  @Test func aSlowReaderGetsTheLatestValues() async throws {
    let spec = try Models.spec(Self.cutter)
    try core.apply(spec, at: 0)
    let inputs = try follow("text", isInput: true, buffered: 2)
    for number in 1...100 { try core.perform(spec.setting("text", text("\(number)")), on: spec.id, at: 10) }
    core.remove(spec.id)
    #expect(await all(inputs) == [text("99"), text("100")])
  }

  @Test func aReaderThatHasGoneIsForgotten() throws {
    let spec = try Models.spec(Self.cutter)
    try core.apply(spec, at: 0)
    _ = try follow("short", isInput: false)
    try core.perform(spec.setting("text", text("a")), on: spec.id, at: 10)
    #expect(core[spec.id]?.subscribers.isEmpty == true)
  }

  @Test func aLongErrorMessageIsShortenedAndSurvivesARestart() throws {
    let spec = try Models.spec(Self.cutter)
    try core.apply(spec, at: 0)
    try core.perform(spec.setting("text", text("broken ")), on: spec.id, at: 10)
    core.advance(to: 100)
    try core.perform(spec.setting("fails", .bool(true)), on: spec.id, at: 110)
    core.advance(to: 200)
    let failure = try #require(core[spec.id]?.status.lastError)
    #expect(failure.script == "body of fail" && failure.line == 1)
    #expect(failure.message.hasPrefix("body of fail:1: broken broken ") && failure.message.utf8.count == 2048)

    let record = try #require(SnapshotRecord(core.takeRecords(max: 1, age: 0, at: 200).first?.bytes ?? []))
    let restarted = HostCore()
    try restarted.apply(spec, record: record, at: 300)
    #expect(restarted[spec.id]?.status.lastError == failure)
  }

  @Test func recordsWithATraceLineAsTheirErrorStillOpen() throws {
    let spec = try Models.spec(Self.cutter)
    try core.apply(spec, at: 0)
    let snapshot = try #require(try core[spec.id]?.record().snapshot)
    func record(withError line: some StringProtocol) -> SnapshotRecord? {
      var writer = ByteWriter()
      writer.put(raw: Array("AETHHS02".utf8))
      writer.put16(Array("1".utf8))
      for time: Int64 in [0, 0, -1] { writer.put(time) }
      writer.put16(Array(line.utf8))
      writer.put32(snapshot.bytes)
      writer.put(CRC32C.checksum(writer.bytes))
      return SnapshotRecord(writer.bytes)
    }
    let line = #"{"seq":4,"tick":1,"t":100,"kind":"error","in":"body of run","code":"error","line":2,"message":"no"}"#
    #expect(record(withError: line + "\n")?.lastError == ScriptFailure(script: "body of run", line: 2, message: "no"))
    let cutOff = try #require(record(withError: line.dropLast(3)))
    #expect(cutOff.lastError == nil && cutOff.snapshot == snapshot)
  }
}
