import Testing

@testable import AppCommands
@testable import AutomatonCommands
@testable import CellCommands
@testable import NodeClient
@testable import Client
@testable import AetherCommands

@Suite struct LogPositionTests {
  @Test func aNewConnectionGoesOnWhereTheLostOneWas() {
    var position = LogPosition(isJSON: false, hasTimes: false)
    func take(_ text: String) -> String { String(decoding: position.take(Array(text.utf8)), as: UTF8.self) }
    #expect(position.resume() == nil)
    #expect(take("T1 one\nT2 two\nT2 tw") == "one\ntwo\n")
    #expect(position.resume() == ["since=T2"])
    // Two lines have that time; only one of them was printed.
    #expect(take("T2 two\nT2 twice\nT3 th") == "twice\n")
    #expect(take("ree\n") == "three\n")
    #expect(position.resume() == ["since=T3"])
    #expect(take("T3 three\nT4 unfini") == "")
    #expect(String(decoding: position.rest(), as: UTF8.self) == "unfini")
  }

  @Test func recordsAndTimesStayWhole() {
    var records = LogPosition(isJSON: true, hasTimes: false)
    let line = Array(#"{"time":"T1","stream":"stdout","text":"a b"}"#.utf8) + [0x0A]
    #expect(records.take(line) == line)
    #expect(records.resume() == ["since=T1"])
    #expect(records.take(line) == [])
    var timed = LogPosition(isJSON: false, hasTimes: true)
    #expect(timed.take(Array("T1 \n".utf8)) == Array("T1 \n".utf8))
  }
}
