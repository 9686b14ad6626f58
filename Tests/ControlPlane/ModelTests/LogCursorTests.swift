import Model
import Testing

extension LogCursor {
  fileprivate mutating func text(_ input: String) throws -> String {
    String(decoding: try take(Array(input.utf8)).flatMap(\.bytes), as: UTF8.self)
  }
}

@Suite struct LogCursorTests {
  @Test func aNewConnectionGoesOnWhereTheLostOneWas() throws {
    var cursor = LogCursor(isJSON: false, hasTimes: false)
    #expect(cursor.resume() == nil)
    #expect(try cursor.text("T1 one\nT2 two\nT2 tw") == "one\ntwo\n")
    #expect(cursor.resume() == "T2")
    // Two lines have that time; only one of them was printed.
    #expect(try cursor.text("T2 two\nT2 twice\nT3 th") == "twice\n")
    #expect(try cursor.text("ree\n") == "three\n")
    #expect(cursor.resume() == "T3")
    #expect(try cursor.text("T3 three\nT4 unfini") == "")
    #expect(cursor.rest().flatMap(\.bytes) == Array("unfini".utf8))
  }

  @Test func recordsAndTimesStayWhole() throws {
    var records = LogCursor(isJSON: true, hasTimes: false)
    let line = #"{"time":"T1","stream":"stdout","text":"a b"}"# + "\n"
    #expect(try records.text(line) == line)
    #expect(records.resume() == "T1")
    #expect(try records.text(line) == "")
    var timed = LogCursor(isJSON: false, hasTimes: true)
    #expect(try timed.text("T1 \n") == "T1 \n")
  }

  @Test func linesBeforeATailDoNotComeBack() throws {
    var cursor = LogCursor(isJSON: false, hasTimes: false, source: "p", isTail: true)
    #expect(try cursor.text("T1 three\n") == "p | three\n")
    #expect(cursor.resume() == "T1")
    #expect(try cursor.text("T1 one\nT1 two\nT1 three\nT2 four\n") == "p | four\n")
  }

  @Test func anUnfinishedLineIsLeftToTheNextRequest() throws {
    var cursor = LogCursor(isJSON: true, hasTimes: false)
    cursor.skipsUnfinished = true
    #expect(try cursor.text(#"{"time":"T1","line":"a","partial":true}"# + "\n") == "")
    #expect(cursor.resume() == nil)
  }

  private static func log(_ times: [Int], failure: APIError? = nil) -> LogMerge.Log {
    { give in
      var cursor = LogCursor(isJSON: false, hasTimes: true)
      for time in times { try await give(cursor.take(Array("\(time) \n".utf8))) }
      if let failure { throw failure }
    }
  }

  @Test func logsAreMergedByTime() async throws {
    let all = Array(1000..<1600)
    var output: [UInt8] = []
    let logs = [Self.log([])] + (0..<7).map { rest in Self.log(all.filter { $0 % 7 == rest }) }
    try await LogMerge.run(logs) { output += $0 }
    #expect(String(decoding: output, as: UTF8.self) == all.map { "\($0) \n" }.joined())
  }

  @Test func aFailureEndsTheMerge() async {
    let logs = [Self.log([1], failure: APIError(.unavailable, "gone")), Self.log([2, 3, 4, 5])]
    await #expect(throws: APIError.self) { try await LogMerge.run(logs) { _ in } }
  }
}
