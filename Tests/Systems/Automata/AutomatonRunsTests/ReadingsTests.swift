import Automata
import AutomatonFiles
import AutomatonRuns
import Testing

@Suite struct ReadingsTests {
  let subject: RunSubject

  init() throws {
    let text = """
      config: {name: room, time_zone: Europe/Berlin}
      automata: {states: {idle: {}}}
      variables: {temp: {type: double, direction: input}, door: {type: bool, direction: input}}
      """
    subject = RunSubject(try CompiledAutomaton(AutomatonFile.load(Array(text.utf8)).automaton))
  }

  @Test func anHourThatComesTwiceIsReadInOrder() throws {
    let rows = ["01:30", "02:30", "02:30", "03:30"].map { "2026-10-25 \($0),1\n" }.joined()
    let readings = try Readings(Array("time,temp\n\(rows)".utf8), for: subject)
    #expect(readings.stimuli(epoch: readings.start ?? 0).stimuli.map(\.tick) == [0, 360_000, 720_000, 1_080_000])
  }

  @Test(arguments: ["time;temp;other\n0s;15.300;4,5\n", "time;other;temp\n0s;1;1.200\n1s;-2,25;\n"])
  func aPointBesideDecimalCommasIsRefused(_ file: String) throws {
    #expect(throws: Readings.Problem.self) { try Readings(Array(file.utf8), for: subject) }
    _ = try Readings(Array(file.replacing(",", with: ".").utf8), for: subject)
  }

  @Test func theCaseOfAMappedNameDoesNotMatter() throws {
    let readings = try Readings(Array("time,Outside Air\n0s,4\n".utf8), for: subject, map: ["outside air": "temp"])
    #expect(readings.has("outside air") && readings.ignored.isEmpty)
  }

  @Test func damagedFilesAreReadOrRefused() throws {
    let samples = [
      "time;temp;\"door\"\r\n2026-03-29T02:30:00.5+01:00;1,5;on\r\n29.03.2026 04:00;;off\r\n",
      "time,name,value\n1h30m,temp,2\n1e3,ring!,\n", #"{"t":1774756800,"temp":1}"#,
      #"[[{"entity_id":"a.door","state":"on","last_changed":"2026-01-01T00:00:00Z"}]]"#,
      "tests: [{never: {door: true}, steps: [{wait: 1s, set: {temp: 1}, expect: {temp: '<2'}, for: 2s}]}]",
    ].map { Array($0.utf8) }
    var seed: UInt64 = 1
    func random(_ count: Int) -> Int {
      seed = seed &* 6_364_136_223_846_793_005 &+ 1
      return Int(seed >> 33) % count
    }
    var read = 0
    for round in 0..<2000 {
      var bytes = samples[round % samples.count]
      for _ in 0...random(2) {
        bytes[random(bytes.count)] = random(4) == 0 ? UInt8(random(256)) : bytes[random(bytes.count)]
      }
      if random(8) == 0 { bytes.removeLast(random(bytes.count)) }
      if let test = (try? TestFile(bytes))?.tests.first { try? TestRun(test, subject, readings: ([], 0)).run() }
      guard let readings = try? Readings(bytes, for: subject) else { continue }
      let (stimuli, end) = readings.stimuli(epoch: readings.start ?? 0)
      #expect(!stimuli.isEmpty && stimuli.allSatisfy { $0.tick < end })
      read += 1
    }
    #expect(read > 100)
  }
}
