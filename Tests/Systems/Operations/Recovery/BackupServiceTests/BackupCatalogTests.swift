import JSON
import Model
import OperationsSchema
import Testing

@testable import BackupService

@Suite struct BackupCatalogTests {
  private func merged(_ lists: [String]...) -> [String] {
    BackupCatalog.merge(lists.map { $0.map { V1.BackupRuns.Item(id: $0, complete: true) } }).map(\.id)
  }

  @Test func listsKeepTheirOrderWhateverTheDates() {
    #expect(merged(["2", "9", "3"], ["9", "3", "4"]) == ["2", "9", "9", "3", "3", "4"])
    #expect(merged(["1"], ["9", "3"], ["3"]) == ["1", "9", "3", "3"])
  }

  @Test func theNodesThatHaveWrittenAreRemembered() {
    let history = BackupHistory(status: ["repositories": ["node w1: /a", "node w2: /b", "/a", "node c1: /a"]])
    #expect(history.nodes(of: "/a") == ["c1", "w1"])
  }
}
