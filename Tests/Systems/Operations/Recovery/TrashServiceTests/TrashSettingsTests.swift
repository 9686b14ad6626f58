import JSON
import Model
import Testing

@testable import TrashService

@Suite struct TrashSettingsTests {
  @Test(
    arguments: [["keep": "soon"], ["keep": 7], ["keep": "-1d"], ["size": "large"], ["size": 50], ["days": 7]] as [JSON])
  func refuses(_ section: JSON) {
    var settings = TrashSettings()
    #expect(throws: APIError.self) { try settings.read(section) }
  }
}
