import JSON
import Model
import Testing

@testable import DeviceService

@Suite struct MaintenanceTests {
  /// Berlin's clocks jump from 02:00 to 03:00 on Sunday, 2027-03-28, and back on 2027-10-31.
  @Test(arguments: [
    ("2027-03-17T12:00:00.000Z", "2027-03-21T01:30:00.000Z"), ("2027-03-21T01:30:00.000Z", "2027-03-21T01:30:00.000Z"),
    ("2027-03-21T02:29:59.999Z", "2027-03-21T02:29:59.999Z"), ("2027-03-21T02:30:00.000Z", "2027-03-28T01:00:00.000Z"),
    ("2027-10-30T12:00:00.000Z", "2027-10-31T00:30:00.000Z"), ("2027-10-31T01:30:00.000Z", "2027-11-07T01:30:00.000Z"),
  ])
  func windowsFollowTheClocks(now: String, next: String) throws {
    let maintenance = try Maintenance(
      .init([
        "timeZone": "CET-1CEST,M3.5.0,M10.5.0/3", "windows": [["days": ["sun"], "start": "02:30", "duration": "1h"]],
      ]))
    #expect(maintenance.next(from: try #require(Timestamp(now))).description == next)
  }

  @Test func aWindowLastsIntoLaterDays() throws {
    let maintenance = try Maintenance(.init(["windows": [["days": ["fri"], "start": "22:00", "duration": "56h"]]]))
    let monday = try #require(Timestamp("2027-03-22T05:59:00.000Z"))
    #expect(maintenance.next(from: monday) == monday)
    #expect(maintenance.next(from: monday + .seconds(60)).description == "2027-03-26T22:00:00.000Z")
  }

  @Test(arguments: ["24:00", "2:5", "-1:00", "12", "1:60", ":00", "٣:00"])
  func badTimesAreRefused(start: String) {
    let error = #expect(throws: APIError.self) {
      try Maintenance(.init(windows: [.init(start: start, duration: "1h")]))
    }
    #expect(error?.field == "spec.maintenance.windows[0].start")
  }
}
