import Checkout
import Foundation
import Testing

/// Checks the runs of the manual that `aether automaton run` cannot perform, such as those with a pause. Their `trace`
/// blocks are in HTML comments. The scenario `automata_manual.py` checks the runs that readers see.
///
/// `AETHER_UPDATE=1` updates the pages with the current output; review the difference before committing.
@Suite struct DocumentationTests {
  private static let environment = ProcessInfo.processInfo.environment
  private static let isUpdating = environment["AETHER_UPDATE"] == "1"
  private static let docs = checkout.appendingPathComponent("docs").path

  /// Every page with runs, or the one that `AETHER_PAGE` names.
  static let pages: [String] = {
    if let page = environment["AETHER_PAGE"] { return [page] }
    let paths = (FileManager.default.enumerator(atPath: docs)?.allObjects as? [String] ?? []).sorted()
    return paths.filter { $0.hasSuffix(".md") }.map { docs + "/" + $0 }.filter {
      (try? String(contentsOfFile: $0, encoding: .utf8))?.contains("\n```trace\n") ?? true
    }
  }()

  private static func page(_ path: String) throws -> DocumentationPage {
    try DocumentationPage(try String(contentsOfFile: path, encoding: .utf8))
  }

  @Test func thePagesHaveExamples() throws {
    #expect(try Self.pages.reduce(0) { $0 + (try Self.page($1).runs.count) } >= 4)
  }

  @Test(arguments: pages) func examplesMatchTheirOutput(_ path: String) throws {
    let page = try Self.page(path)
    var results: [Int: [String]] = [:]
    for (index, example) in page.runs.enumerated() {
      do {
        var run = try DocumentationRun(example, of: page)
        results[index] = try run.result(page)
      } catch {
        Issue.record("\(path):\(example.start): \(error)")
        continue
      }
      if Self.isUpdating { continue }
      #expect(results[index] == example.expected, "\(path):\(example.start): \(example.commands[0])")
    }
    if Self.isUpdating { try page.text(with: results).write(toFile: path, atomically: true, encoding: .utf8) }
  }
}
