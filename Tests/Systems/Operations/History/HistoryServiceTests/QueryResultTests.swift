import JSON
import Model
import Testing

@testable import HistoryService

@Suite struct QueryResultTests {
  @Test func roundTripAndRefusal() throws {
    let result = QueryResult(samples: [Sample(1000..<2000, [.cpu: 250])], capacity: [.cpu: 2000])
    let decoded = try QueryResult(result.json)
    #expect(decoded.samples == result.samples)
    #expect(decoded.capacity == result.capacity)
    #expect(throws: APIError.self) { try QueryResult(result.json.with(["samples": .none])) }
  }

  @Test func aSampleWithoutAStartIsLeftOut() throws {
    let json: JSON = ["samples": [["t": 1000], ["t": 1000, "start": 5000]], "capacity": [:]]
    #expect(try QueryResult(json).samples.map(\.start) == [5000])
  }
}
