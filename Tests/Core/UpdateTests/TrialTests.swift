import Bytes
import DataItems
import DeviceProtocol
import FirmwareFiles
import Testing
import Update

@Suite struct TrialTests {
  private func onTrial() throws -> TestDevice {
    let board = try TestDevice()
    #expect(board.transfer(image(2).bytes).outcome == .done([:]) && board.summary == "1.1.0 ready")
    #expect(board.perform(.applyFirmware) == .done([:]))
    try board.run(for: 3000)
    #expect(board.summary == "1.2.0 onTrial")
    return board
  }

  @Test func healthAndContactConfirm() throws {
    let board = try onTrial()
    try board.meetServer()
    try board.run(for: 20_000)
    // The time starts again after a problem.
    board.health.problems = [bytes("hot")]
    try board.run(for: 1)
    board.health.problems = []
    try board.run(for: 29_999)
    #expect(board.summary == "1.2.0 onTrial")
    try board.run(for: 1)
    #expect(board.summary == "1.2.0 confirmed" && board.firmware["previous"]["sha256"] == .bytes(image(1).digest))

    #expect(board.perform(.revertFirmware) == .done([:]))
    try board.run(for: 3000)
    #expect(board.summary == "1.1.0 rolledBack it was rolled back manually")
    #expect(board.firmware["rejected"]["version"] == "1.2.0")
    #expect(board.perform(.revertFirmware) == .refused(.notFound, "there is no previous image"))
    #expect(board.perform(.applyFirmware) == .refused(.invalidState, "no new image has been transferred"))
  }

  @Test(arguments: [false, true]) func whatRanBeforeMustRunAgain(failedBefore: Bool) throws {
    let board = try TestDevice()
    board.health.failing = [bytes("no sensor")] + (failedBefore ? [bytes("app clock fails")] : [])
    board.transfer(image(2).bytes)
    board.perform(.applyFirmware)
    try board.run(for: 3000)
    board.health.failing = [bytes("app clock fails"), bytes("no sensor")]
    try board.meetServer()
    #expect(board.device.problems == (failedBefore ? [] : [bytes("since the update, app clock fails")]))
    board.health.problems = [bytes("no sensor")]
    try board.run(for: 303_000)
    #expect(board.summary == (failedBefore ? "1.2.0 confirmed" : "1.1.0 rolledBack it was not healthy by the deadline"))
  }

  @Test(arguments: [false, true]) func oneOfThemIsNotEnough(isHealthy: Bool) throws {
    let board = try onTrial()
    if !isHealthy {
      board.health.problems = [bytes("hot")]
      try board.meetServer()
    }
    try board.run(for: 299_999)
    #expect(board.summary == "1.2.0 onTrial")
    try board.run(for: 3000)
    let reason = isHealthy ? "it did not reach the server" : "it was not healthy"
    #expect(board.summary == "1.1.0 rolledBack \(reason) by the deadline")
  }

  @Test func theShellShowsConfirmsAndRollsBack() throws {
    let board = try onTrial()
    #expect(
      board.shell("ota confirm") == """
        0 version: 1.2.0
        sha256: \(Hex.encode(image(2).digest))
        state: confirmed
        previous: 1.1.0 \(Hex.encode(image(1).digest))
        securityCounter: 0

        """)
    // An image that is only ready is dropped without a reset.
    board.transfer(image(3).bytes)
    #expect(board.shell("ota rollback").contains("rejected: 1.3.0"))
    #expect(board.shell("ota rollback") == "1 there is no previous image\n")
    #expect(board.shell("ota") == "2 usage: ota status|confirm|rollback\n")
    #expect(board.shell("settings set ota.deadline soon").hasPrefix("1 ota.deadline must be a duration"))
  }

  @Test func aDeltaIsWorkedOffInSlices() throws {
    let (old, new) = (image(1, size: 12_000), image(2, size: 12_000))
    let board = try TestDevice(running: old)
    let (outcome, waits) = board.transfer(try new.delta(from: old).bytes)
    #expect(outcome == .done([:]) && waits > 0 && board.firmware["next"]["sha256"] == .bytes(new.digest))
    #expect(
      board.transfer(image(3, key: otherKey).bytes).outcome
        == .refused(.notTrusted, "the image is not signed with a trusted Ed25519 key"))
    #expect(board.summary == "1.1.0 confirmed")
  }
}
