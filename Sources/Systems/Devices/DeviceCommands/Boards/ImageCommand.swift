import Arguments
import Client
import Crypto
import DataItems
import DeviceRuntime
import FirmwareFiles
import Flash
import Glibc
import Model
import System

/// `aether device image`, which writes the file with which a blank board is programmed.
enum ImageCommand {
  static let command = Command(
    "image", "Write the file that turns a blank board into a device",
    discussion: """
      The file has the bootloader, the firmware, a token for enrolment and the first settings. Give the
      board's USB drive as OUTPUT, or program the file with a debug probe. Make one file for each board:
      the token works once, and the file holds a secret of the board.

      examples:
        aether device image pico /media/$USER/RPI-RP2 --name heater-1
        aether device image nucleo-h753zi cellar.bin --label site=a --set sensors=sht4x
      """,
    options: [.value("name", nil, "NAME", "Device name; if that device is already enrolled, its key is replaced")]
      + BoardEnrolment.options(link: nil) + [
        .value("address", nil, "URL", "The board's `server` setting [default: the daemon's address for --link]"),
        RunCommands.setOption, .flag("no-enrol", nil, "Leave out the token and the server; needs no daemon"),
        BoardCommands.firmware,
      ],
    operands: [
      Operand("BOARD", BoardFirmware.boards.dropFirst().joined(separator: ", ") + ", or a port of your own"),
      Operand("OUTPUT", "a file, or a directory for BOARD.uf2, .hex or .bin", completion: .files),
    ]
  ) { arguments in
    try await BoardCommands.refusing {
      let board = arguments.operand("BOARD") ?? ""
      var factory = FactorySettings(seed: SecureRandom.bytes(32))
      factory.settings = try settings(arguments)
      try BoardEnrolment.check(arguments)
      let flash = try BoardFirmware(folder: arguments.value("firmware"), board: board).flash()
      try BoardEnrolment.check(arguments, hasNetwork: flash.board.hasNetwork)
      try checkFeatures(factory.settings, for: flash.board, arguments)
      let path = try path(for: flash.board, arguments)
      let enrolment =
        arguments.flag("no-enrol")
        ? nil
        : try await BoardEnrolment(
          name: arguments.value("name"), hasNetwork: flash.board.hasNetwork, arguments, APIClient(arguments))
      let server: String?
      do {
        server = try enrolment.map { try arguments.value("address") ?? $0.server(loopback: nil) }
        if let server, let enrolment {
          factory.settings += [setting("server", server), setting("token", enrolment.token)]
        }
        try write(factory, into: flash, at: path)
      } catch {
        await enrolment?.revoke()
        throw error
      }
      try Output.write("\(path): firmware \(try flash.image().version) for \(board)\n")
      guard let server else { return }
      let link = server == "serial" ? "its serial port, which the daemon's setting devices.serial must list" : server
      try Output.write("The board enrols through \(link). `aether get devices` shows when it is online.\n")
    }
  }

  /// Returns a setting of the device with a text value.
  private static func setting(_ name: String, _ value: String) -> DataItem.Member {
    DataItem.Member(Array(name.utf8), .text(Array(value.utf8)))
  }

  /// Returns the validated settings from `--set`, sorted by name.
  private static func settings(_ arguments: ParsedArguments) throws -> [DataItem.Member] {
    try RunCommands.pairs("set", arguments).sorted(by: <).map { name, value in
      if let problem = SettingCheck.problem(name: name, value: value) {
        throw UsageError("--set: \(problem)", path: arguments.path)
      }
      let isSetByEnrolment = name == "server" || name == "token"
      guard arguments.flag("no-enrol") || !isSetByEnrolment else {
        throw UsageError("--set \(name) needs --no-enrol", path: arguments.path)
      }
      return setting(name, value)
    }
  }

  /// Throws if a setting needs a feature that the firmware lacks. A board does not refuse its first settings itself.
  private static func checkFeatures(
    _ settings: [DataItem.Member], for board: BoardDescription, _ arguments: ParsedArguments
  ) throws(UsageError) {
    for setting in settings {
      let name = String(decoding: setting.name, as: UTF8.self)
      guard let feature = missingFeature(for: name, on: board) else { continue }
      throw UsageError(
        "--set \(name) needs firmware that is built with the feature \(feature); give its directory as --firmware",
        path: arguments.path)
    }
  }

  /// Returns the name of the feature that a setting needs, if the firmware is known to lack it.
  private static func missingFeature(for setting: String, on board: BoardDescription) -> String? {
    // Firmware that does not list its features may have any of them.
    let features = board.features ?? [.bluetooth, .radio]
    switch setting {
    case "wifi.ssid": return board.hasWiFi ? nil : "wifi"
    case "ip", "ntp": return board.hasNetwork ? nil : "wifi"
    case "bluetooth.baud", "bluetooth.capabilities": return features.contains(.bluetooth) ? nil : "bluetooth"
    case "radio": return features.contains(.radio) ? nil : "radio"
    default: return nil
    }
  }

  /// Returns the path of the output file. Programmers go by the suffix, and ignore a file with another one.
  private static func path(for board: BoardDescription, _ arguments: ParsedArguments) throws(UsageError) -> String {
    let output = arguments.operand("OUTPUT") ?? ""
    let suffix = "." + board.format.suffix
    if Files.exists(output + "/.") { return "\(output)/\(arguments.operand("BOARD") ?? "")\(suffix)" }
    guard output.lowercased().hasSuffix(suffix) else {
      throw UsageError(
        "OUTPUT is \"\(output)\"; accepted: an existing directory, or a file that ends in \(suffix)",
        path: arguments.path)
    }
    return output
  }

  /// Writes the file in place. A drive that programs a board restarts after the last byte, so a temporary file could
  /// not be renamed.
  private static func write(_ factory: FactorySettings, into flash: FlashContent, at path: String) throws {
    do { try factory.write(to: flash, flash.layout) } catch {
      throw APIError(.invalid, "the settings are too long; accepted: \(FactorySettings.bytesMax) bytes in all")
    }
    let file = try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
    // Some such drives support neither fchmod nor fsync, so their results are ignored.
    fchmod(file.raw, 0o600)
    try file.writeAll(flash.board.programmerFile(of: flash.bytes))
    fsync(file.raw)
  }
}
