import JSON
import Model
import Testing

@testable import TrashService

@Suite struct TrashSettingsTests {
  @Test func limits() throws {
    var settings = TrashSettings()
    try settings.read(["keep": "2d", "size": "1Ki"])
    func verdict(hours: Double, count: Int = 1, bytes: Int64) -> String? {
      settings.reasonToErase(age: .seconds(hours * 3600), count: count, bytes: bytes, space: nil)
    }
    #expect(verdict(hours: 47, bytes: 1024) == nil)
    #expect(verdict(hours: 48, bytes: 0) == "it has expired")
    #expect(verdict(hours: 0.9, bytes: 1 << 40) == nil)
    #expect(verdict(hours: 1, bytes: 1025) == "the trash is full")
    #expect(verdict(hours: 1, count: 10_001, bytes: 0) == "the trash is full")
  }

  @Test(
    arguments: [["keep": "soon"], ["keep": 7], ["keep": "-1d"], ["size": "large"], ["size": 50], ["days": 7]] as [JSON])
  func refuses(_ section: JSON) {
    var settings = TrashSettings()
    #expect(throws: APIError.self) { try settings.read(section) }
  }
}
