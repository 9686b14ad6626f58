import DataItems
import DeviceProtocol
import DeviceRuntime
import Update

extension SMPGroup {
  /// Group 0, as far as a bootloader has it too.
  static func system(reset: @escaping () -> Void) -> SMPGroup {
    let echo: SMPCommand.Handler = { (request) throws(SMPError) in ["r": .text(try request.text("d"))] }
    return SMPGroup(
      id: 0, name: "os mgmt",
      commands: [
        .read(0, echo), .write(0, echo),
        .write(5) { (request) throws(SMPError) in
          guard try request.number("boot_mode", or: 0) == 0 else { throw SMPError("boot_mode", mustBe: "0") }
          reset()
          return [:]
        },
        .read(6) { _ in ["buf_size": .count(SMPServer.packetBytesMax), "buf_count": .count(1)] },
        .read(8) { (request) throws(SMPError) in
          if request.arguments["query"] == .null { return ["bootloader": "MCUboot"] }
          guard request.arguments["query"] == "mode" else {
            throw SMPError(.notFound, "query must be mode", groupCode: 3)
          }
          // "Swap without scratch".
          return ["mode": .count(3)]
        },
      ])
  }

  static func system(_ device: Device, _ updates: FirmwareUpdates) -> SMPGroup {
    var group = system(reset: { device.reboot() })
    // Like `uname`, whose letters select the fields.
    group.commands.append(
      .read(7) { (request) throws(SMPError) in
        let fields: [(letter: Unicode.Scalar, text: [UInt8])] = [
          ("s", .text("Aether")), ("n", device.name), ("r", updates.updater.running.release.version.text),
          ("i", device.board.traits.name),
        ]
        let format = request.arguments["format"].text ?? .text("s")
        guard format.allSatisfy({ letter in letter == 0x61 || fields.contains { $0.letter.value == letter } }) else {
          throw SMPError(.invalid, "format must consist of s, n, r, i and a", groupCode: 2)
        }
        var output: [UInt8] = []
        for field in fields where format.contains(0x61) || format.contains(UInt8(ascii: field.letter)) {
          output += (output.isEmpty ? [] : [0x20]) + field.text
        }
        return ["output": .utf8(output)]
      })
    return group
  }

  /// Group 3. It shows what the shell shows, which is neither the key nor the token.
  static func settings(_ device: Device) -> SMPGroup {
    func change(_ request: SMPRequest, to value: DataItem) throws(SMPError) -> DataItem {
      guard case .failed(let code, let reason) = device.configure([DataItem.Member(try request.text("name"), value)])
      else { return [:] }
      throw SMPError(code == .noSpace ? .noMemory : .invalid, text: reason)
    }
    return SMPGroup(
      id: 3, name: "settings mgmt",
      commands: [
        .read(0) { (request) throws(SMPError) in
          let name = try request.text("name")
          guard let value = device.shownSettings.first(where: { $0.name == name })?.value.text else {
            throw SMPError(.notFound, "no such setting", groupCode: 3)
          }
          return ["val": .bytes(Array(value.prefix(try request.number("max_size", or: value.count))))]
        },
        .write(0) { (request) throws(SMPError) in
          let value = try request.bytes("val")
          guard DataItem.utf8(value) == .text(value) else { throw SMPError("val", mustBe: "UTF-8") }
          return try change(request, to: .text(value))
        },
        .write(1) { (request) throws(SMPError) in try change(request, to: .null) },
        // Commit, load and save: each change is in effect and in flash when it is answered.
        .write(2) { _ in [:] }, .read(3) { _ in [:] }, .write(3) { _ in [:] },
      ])
  }

  /// Group 9.
  static func shell(_ device: Device) -> SMPGroup {
    let run: SMPCommand.Handler = { (request) throws(SMPError) in
      guard let words = request.arguments["argv"].list, words.allSatisfy({ $0.text != nil }) else {
        throw SMPError("argv", mustBe: "a list of texts")
      }
      var line: [UInt8] = []
      for word in words {
        line.append(0x22)
        for byte in word.text ?? [] { line += byte == 0x22 || byte == 0x5C ? [0x5C, byte] : [byte] }
        line += [0x22, 0x20]
      }
      var output: [UInt8] = []
      let status = device.shell(line, output: &output)
      output = DataItem.utf8(output).text ?? []
      if output.count > request.answerBytesMax - 32 {
        output = output.prefix(request.answerBytesMax - 48) + .text("\n(cut off)\n")
      }
      return ["o": .utf8(output), "ret": .integer(Int64(status))]
    }
    return SMPGroup(id: 9, name: "shell mgmt", commands: [.write(0, run)])
  }

  /// Group 10, which lists `others` and itself.
  static func enumeration(of others: [SMPGroup]) -> SMPGroup {
    var all = others.map { (id: DataItem.count(Int($0.id)), name: $0.name, handlers: $0.commands.count) }
    all.append((.count(10), "enum mgmt", 4))
    let groups = all
    return SMPGroup(
      id: 10, name: "enum mgmt",
      commands: [
        .read(0) { _ in ["count": .count(groups.count)] },
        .read(1) { _ in ["groups": .list(groups.map { $0.id })] },
        .read(2) { (request) throws(SMPError) in
          let index = try request.number("index", or: 0)
          guard index < groups.count else { throw SMPError(.invalid, "index is too large", groupCode: 4) }
          return ["group": groups[index].id, "end": .bool(index == groups.count - 1)]
        },
        .read(3) { request in
          let asked = groups.filter { request.arguments["groups"].list?.contains($0.id) ?? true }
          return [
            "groups": .list(
              asked.map { ["group": $0.id, "name": .text([UInt8]($0.name)), "handlers": .count($0.handlers)] })
          ]
        },
      ])
  }
}
