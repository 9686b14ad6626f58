import AutomatonFiles
import Checkout
import Foundation
import JSON
import Statecharts
import PythonPeer
import Testing
import YAML

struct StatechartTests {
  private static let samples = ["door.scxml", "kettle.json"].map {
    Array(
      FileManager.default.contents(
        atPath: "\(checkout.path)/Tests/Systems/Operations/Console/Scenarios/studio_files/\($0)")!)
  }

  /// The document, which the loader accepts.
  private func imported(_ bytes: some Sequence<UInt8>) throws -> (document: JSON, notes: String) {
    let chart = try #require(try ImportedStatechart.read(Array(bytes), path: "charts/lift.xml"))
    _ = try AutomatonFile.load(Array(chart.text.utf8))
    return (try YAML.parseOne(chart.text).value, chart.notes.joined(separator: "\n"))
  }

  private func refusal(_ text: String) -> String? {
    #expect(throws: ImportedStatechart.ImportError.self) { try ImportedStatechart.read(Array(text.utf8), path: "a") }?
      .text
  }

  @Test func scxml() throws {
    let (document, notes) = try imported(Self.samples[0])
    let transitions = document["automata"]?["transitions"]
    let condition: JSON = "uses < 2 and uses ~= 5"
    #expect(transitions?["push"]?["event"] == ["triggers": ["push", "push.hard"], "condition": condition])
    #expect(transitions?["push"]?["body"] == "uses = uses + 1\n")
    #expect(transitions?["late"] == ["from": "open", "to": "shut", "type": "timed", "after": "50ms"])
    #expect(notes.contains("open: <script> is left out"))
  }

  @Test func xstate() throws {
    let (document, notes) = try imported(Self.samples[1])
    #expect(document["automata"]?["transitions"]?["on_done"] == ["from": "on_off", "to": "ready", "type": "immediate"])
    #expect(document["automata"]?["transitions"]?["heating_after_30"]?["to"] == "on_off")
    #expect(document["variables"]?["hasWater"]?["direction"] == "input")
    #expect(notes.contains("the action beep is left out"))
    #expect(try ImportedStatechart.read(Array(#"{"automata": {}, "states": {}}"#.utf8), path: "a") == nil)
  }

  @Test func whatXStateMeansOtherwiseIsNoted() throws {
    let machine = """
      {"type": "parallel", "context": {"retries": 0}, "states": {
        "a": {"id": "auth", "on": {"MUTE": ".off"}, "states": {"on": {"after": {"9": {"target": "#auth.failed", "guard": "retries"}}}, "off": {}}},
        "b": {"id": "auth.failed"}}}
      """
    let (document, notes) = try imported(machine.utf8)
    let timer = document["automata"]?["transitions"]?["on_after_9"]
    #expect(timer?["to"] == "b" && timer?["condition"] == "retries_2")
    #expect(notes.contains("restarts the other parallel regions") && notes.contains("instead of checking it once"))
  }

  @Test func aTransitionThatRestartsAParallelStateIsNoted() throws {
    let machine = """
      {"initial": "work", "states": {
        "work": {"type": "parallel", "after": {"50": "idle"}, "states": {
          "left": {"initial": "a", "states": {
            "a": {"on": {"CROSS": "#d", "STEP": "b", "QUIT": "#idle"}}, "b": {"on": {"UP": "#left"}}}, "id": "left"},
          "right": {"initial": "c", "states": {
            "c": {"on": {"BACK": "past"}}, "d": {"id": "d"}, "past": {"type": "history"}}}}},
        "idle": {"id": "idle", "on": {"GO": "#d"}}}}
      """
    let (_, notes) = try imported(machine.utf8)
    for transition in ["CROSS of a", "UP of b", "BACK of c"] {
      #expect(notes.contains("The transition \(transition) leaves and enters work, so all scripts and timers"))
    }
    for event in ["STEP", "QUIT", "GO", "work_after_50"] { #expect(!notes.contains(event)) }
  }

  @Test func encodingsPrefixesAndEntities() throws {
    let text = """
      <!-- é --><s:scxml xmlns:s="x"><s:datamodel><s:data id="end"><![CDATA['<é>']]></s:data><s:data id="n" expr="2"/></s:datamodel>
      <s:state id="T&#xFC;r"><s:transition cond="!(end + 'x' === &quot;&quot;) || n % 2" target="b"><s:raise event="go"/></s:transition>
      </s:state><s:state id='b'><s:transition event="go" cond="In('b')"/></s:state></s:scxml>
      """
    for encoding in [String.Encoding.utf8, .utf16, .isoLatin1] {
      let (document, notes) = try imported(try #require(text.data(using: encoding)))
      #expect(document["config"] == ["name": "lift"])
      #expect(document["variables"]?["_end"]?["default"] == "<é>")
      #expect(
        document["automata"]?["transitions"]?["T_r_b"]?["condition"]
          == "not (_end .. 'x' == \"\") or (math.fmod(n, 2) ~= 0)")
      #expect(notes.contains("became the counter event_go") && notes.contains("became the input guard_In_b_"))
    }
  }

  @Test(arguments: [
    #"{"context": {"power": 0}, "states": {"a": {"on": {"power": "b"}}, "b": {}}}"#,
    #"<scxml><datamodel><data id="power" expr="0"/></datamodel><state id="a"><transition event="power"/></state></scxml>"#,
  ]) func aVariableDoesNotHideAnEvent(_ text: String) throws {
    let (document, notes) = try imported(text.utf8)
    #expect(document["automata"]?["transitions"]?["power"]?["event"] == "power")
    #expect(notes.contains("The variable power is named power_2."))
  }

  @Test func commentsInJSON() throws {
    let plain = #"{"states": {"a": {"description": "\"//\" /* stays */"}, "b": {}}}"#
    let commented = #"""
      // "first
      {"states": { // second
        "a": {"description": "\"//\" /* stays */"}, /* "c": {},
        */ "b": {}}} // last
      """#
    let chart = try #require(try ImportedStatechart.read(Array(commented.utf8), path: "a"))
    #expect(try ImportedStatechart.read(Array(plain.utf8), path: "a")?.text == chart.text)
    #expect(chart.text.contains("/* stays */"))
    #expect(refusal(#"{"states": {"a": {}}} /*/"#)?.hasPrefix("It is not valid JSON") == true)
  }

  @Test func refusals() {
    #expect(refusal("<svg/>") == "Its root is <svg>; accepted: <scxml>.")
    #expect(refusal("<scxml>\n<state>\n</scxml>") == "It is not well-formed XML: in line 3, </state> is expected.")
    #expect(refusal("<!DOCTYPE a [<!ENTITY b SYSTEM 'file'>]><scxml/>") == "It has a <!DOCTYPE>; remove that.")
    #expect(refusal(String(repeating: "<a>", count: 100_000)) == "Elements are nested more than 100 levels deep.")
    #expect(refusal(#"{"states": {}}"#) == "It has no states.")
    #expect(refusal(#"{"states": {"a": {},}}"#)?.hasPrefix("It is not valid JSON") == true)
  }

  /// Whatever is imported is YAML.
  @Test func mutations() throws {
    var numbers = SeededNumbers.forTest("statecharts")
    for round in 0..<3000 {
      var bytes = Self.samples[round % 2]
      for _ in 0...round % 3 {
        let (start, other) = (
          Int.random(in: 0..<bytes.count, using: &numbers), Int.random(in: 0..<bytes.count, using: &numbers)
        )
        let piece =
          round % 5 == 0 ? [UInt8.random(in: 0...255, using: &numbers)] : Array(bytes[other...].prefix(round % 40))
        bytes.replaceSubrange(start..<min(bytes.count, start + round % 7), with: piece)
      }
      if let chart = try? ImportedStatechart.read(bytes, path: "a") { _ = try YAML.parseOne(chart.text) }
    }
  }
}
