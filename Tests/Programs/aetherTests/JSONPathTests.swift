import Foundation
import JSON
import Model
import Testing

@testable import AppCommands
@testable import AutomatonCommands
@testable import CellCommands
@testable import NodeClient
@testable import Client
@testable import AetherCommands

/// Paths and times as entered by users of kubectl and docker.
@Suite struct JSONPathTests {
  private let list: JSON = [
    "items": [
      ["metadata": ["name": "a", "labels": ["app.io/tier": "web"]], "status": ["phase": "Running", "restarts": 3]],
      ["metadata": ["name": "b"], "status": ["phase": "Failed", "restarts": 10, "text": "x y"]],
    ]
  ]

  @Test(arguments: [
    ("{.items[*].metadata.name}", "a b"), (".items[0].metadata.name", "a"), ("{.items[-1:].metadata.name}", "b"),
    (#"{range .items[*]}{.metadata.name}={.status.restarts}{"\n"}{end}"#, "a=3\nb=10\n"),
    (#"{.items[?(@.status.phase=="Failed")].metadata.name}"#, "b"),
    ("{.items[?(@.status.restarts<5)].metadata.name}", "a"),
    ("{.items[?(@.status.text)].status}", #"{"phase":"Failed","restarts":10,"text":"x y"}"#),
    (#"{.items[0].metadata.labels.app\.io/tier}"#, "web"), ("{.items[0].metadata.labels['app.io/tier']}", "web"),
    ("{..restarts}", "3 10"), ("{.nothing.there}", ""), ("names: {$.items[*]['metadata'].name}!", "names: a b!"),
  ])
  func templates(_ template: String, _ text: String) throws {
    #expect(try JSONPathTemplate(template).text(of: list) == text)
  }

  @Test(arguments: ["{.items", "{range .items[*]}x", "{end}", "{.items[}", "{.items[?(@.a}", "{'x}", "{.a b}"])
  func wrongOnes(_ template: String) {
    #expect(throws: JSONPath.Problem.self) { try JSONPathTemplate(template) }
  }

  @Test func order() {
    let values: [JSON] = [10, "b", 9, 1.5, "a", .null]
    #expect(values.sorted { JSONPath.order($0, $1) < 0 }.prefix(3) == [1.5, 9, 10])
  }

  @Test(arguments: [
    "2026-12-22T13:54:07Z", "2026-12-22T14:54:07+01:00", "Tue Dec 22 13:54:07 UTC 2026",
    "Tue 22 Dec 2026 01:54:07 PM UTC",
    "Tue, 22 Dec 2026 13:54:07 +0000", "1797947647", "2026-12-22 14:54:07+01:00", "2026-12-22 13:54:07 UTC", "53s",
  ])
  func moments(_ text: String) throws {
    let now = try #require(Timestamp("2026-12-22T13:55:00Z"))
    #expect(Moment.parse(text, now: now) == Timestamp("2026-12-22T13:54:07Z"))
    #expect(Moment.parse("yesterday") == nil)
  }

  @Test func amountsAreSortedByValue() {
    for amounts: [JSON] in [
      ["100Mi", "200Mi", "1G", "1000Mi", "1Gi"], ["500m", 1, "1500m", 2], ["90s", "2m", "1h"], ["web", "worker"],
    ] {
      #expect(amounts.reversed().sorted { JSONPath.sortingOrder($0, $1) < 0 } == amounts)
    }
  }
}
