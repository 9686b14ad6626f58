import Hypervisors
import Testing

@testable import MachineRuntime

@Suite struct FullDiskTests {
  @Test(arguments: httpDrivers) func aGuestIsHeldWhileTheDiskIsNearlyFull(name: String) throws {
    let driver = hypervisor(name)
    #expect(!driver.features.contains(.waitsForSpace))
    try StrictAPI.run(for: driver) { api, sockets in
      let processors = Processors(driver, sockets)
      try processors.boot(.large)
      #expect(try processors.hold(whileDiskIsNearlyFull: false) == nil)
      #expect(api.state == .running)
      for _ in 0..<2 {
        #expect(try processors.hold(whileDiskIsNearlyFull: true) == false)
        #expect(api.state == .paused)
      }
      #expect(try processors.hold(whileDiskIsNearlyFull: false) == true)
      #expect(api.state == .running)
    }
  }

  @Test(arguments: httpDrivers) func newSpaceDoesNotResumeAPausedGuest(name: String) throws {
    let driver = hypervisor(name)
    try StrictAPI.run(for: driver) { api, sockets in
      let processors = Processors(driver, sockets)
      try processors.boot(.large)
      #expect(try processors.hold(whileDiskIsNearlyFull: true) == false)
      try processors.setPaused(true)
      #expect(try processors.hold(whileDiskIsNearlyFull: false) == nil)
      #expect(api.state == .paused)
    }
  }
}
