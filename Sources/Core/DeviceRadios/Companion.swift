import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime

/// The companion service: requests `{op, id, params}` in JSON, and bulk data in frames of u8 type, u8 flags, u16 length.
extension BluetoothServices {
  var status: DataItem {
    let description = described()
    let running = (description["apps"].list ?? []).filter { $0["phase"] == "Running" }.map { $0["name"] }
    return [
      "fw": description["firmware"]["version"], "free_heap": .integer(Int64(device.board.heap.free)),
      "running_apps": .list(running),
    ]
  }

  func command(_ text: [UInt8]) {
    let request = (try? JSONText.decode(text, limits: ItemLimits(depth: 4, items: 64))) ?? .null
    let respond = { [self] (outcome: Outcome) in
      var members = [DataItem.Member(named: "op", request["op"]), DataItem.Member(named: "id", request["id"])]
      switch outcome {
      case .done(let data):
        members.append(.init(named: "ok", .bool(true)))
        if data != .null { members.append(.init(named: "data", data)) }
      case .failed(_, let reason): members += [.init(named: "ok", .bool(false)), .init(named: "error", .text(reason))]
      case .busy: members += [.init(named: "ok", .bool(false)), .init(named: "error", "busy")]
      }
      notify(.response, JSONText.encode(.map(members)))
    }
    guard let operation = request["op"].text else { return respond(.refused(.invalidMessage, "missing op")) }
    do throws(UploadFailure) { try carryOut(operation, request["params"], respond) } catch {
      respond(.failed(.unknown, reason: error.reason))
    }
  }

  private func carryOut(_ operation: [UInt8], _ parameters: DataItem, _ respond: @escaping (Outcome) -> Void)
    throws(UploadFailure)
  {
    func perform(_ operation: DeviceOperation, _ arguments: DataItem) {
      device.perform(operation, arguments) { if case .done = $0 { respond(.done(.null)) } else { respond($0) } }
    }
    switch DataItem.text(operation) {
    case "device.info":
      respond(
        .done([
          "fw": described()["firmware"]["version"], "model": .text(device.board.traits.name),
          "name": .text(device.name),
        ]))
    case "device.reboot":
      device.reboot(notBefore: Self.rebootDelay)
      respond(.done(.null))
    case "apps.list":
      let apps = (described()["apps"].list ?? []).map { app -> DataItem in
        ["name": app["name"], "state": .text((app["phase"].text ?? []).map { $0 | 0x20 })]
      }
      respond(.done(.list(apps)))
    case "apps.start": perform(.controlApp, ["name": parameters["name"], "action": "start"])
    case "apps.stop": perform(.controlApp, ["name": parameters["name"], "action": "stop"])
    case "apps.uninstall": perform(.controlApp, ["name": parameters["name"], "action": "remove"])
    case "apps.install.begin":
      guard let name = parameters["name"].text else { throw UploadFailure(.error, "missing name") }
      try beginUpload(.companionApp, parameters, arguments: arguments(ofApp: name))
      respond(.done(.null))
    case "ota.begin":
      try beginUpload(.companionFirmware, parameters, arguments: ["purpose": "firmware"])
      respond(.done(.null))
    case "apps.install.end", "ota.end":
      guard let upload = receiving(operation.spells("ota.end") ? .companionFirmware : .companionApp) else {
        throw UploadFailure(.error, "no active transfer")
      }
      install(upload) { respond($0.map { .failed(.unknown, reason: $0.reason) } ?? .done(.null)) }
    case "ota.apply": applyFirmware(reply: respond)
    case "ota.status":
      let firmware = described()["firmware"]
      let percent = upload?.kind == .companionFirmware ? upload?.percent : nil
      respond(
        .done([
          "state": percent == nil ? firmware["state"] : "receiving", "version": firmware["version"],
          "progress": .integer(Int64(percent ?? (firmware["state"] == "ready" ? 100 : 0))),
        ]))
    case "settings.list":
      respond(.done(.list(device.shownSettings.map { ["key": .text($0.name), "value": $0.value] })))
    case "settings.get":
      guard let setting = device.shownSettings.first(where: { $0.name == parameters["key"].text }) else {
        throw UploadFailure(.error, "not found")
      }
      respond(.done(["key": .text(setting.name), "value": setting.value]))
    case "settings.set":
      guard let key = parameters["key"].text, let value = parameters["value"].text else {
        throw UploadFailure(.error, "key and value must be texts")
      }
      perform(.configure, ["settings": .map([DataItem.Member(key, .text(value))])])
    case "shell.exec":
      guard let line = parameters["cmd"].text else { throw UploadFailure(.error, "missing cmd") }
      var output: [UInt8] = []
      let status = device.shell(line, output: &output)
      let isLong = output.count > 128
      if isLong { sendData(output, type: 3) }
      respond(.done(["output": .text(isLong ? [] : output), "status": .integer(Int64(status))]))
    case "fs.session.open": respond(.done(.null))
    case "fs.session.close":
      if receiving(.companionFile) != nil { upload = nil }
      respond(.done(.null))
    default: try fileCommand(operation, parameters, respond)
    }
  }

  private func described() -> DataItem {
    var description = DataItem.null
    device.perform(.describe, [:]) { if case .done(let result) = $0 { description = result } }
    return description
  }

  func beginUpload(
    _ kind: Upload.Kind, _ parameters: DataItem, name: [UInt8] = Upload.stagingName, arguments: DataItem = .null
  ) throws(UploadFailure) {
    let checksum = parameters["crc32"].integer.flatMap { UInt32(exactly: $0) }
    let digest = parameters["sha256"].text.flatMap { try? Hex.decode($0) }
    guard checksum != nil || parameters["crc32"] == .null else { throw UploadFailure(.error, "crc32 must be a u32") }
    guard digest?.count == 32 || parameters["sha256"] == .null else {
      throw UploadFailure(.error, "sha256 must be 64 hexadecimal digits")
    }
    try makeRoom(for: kind)
    upload = try Upload(
      kind, size: parameters["size"].integer ?? -1, name: name, arguments: arguments, on: device,
      updates: kind == .companionFirmware ? updates : nil)
    upload?.expectedChecksum = checksum
    upload?.expectedDigest = digest
  }

  /// A frame that is dropped here shows at the end of its upload, as missing bytes.
  func receiveData(_ frame: [UInt8]) {
    guard frame.count >= 4, frame[0] <= 4, let kind = Upload.Kind(rawValue: frame[0]), let upload = receiving(kind),
      Int(frame[2]) | Int(frame[3]) << 8 == frame.count - 4
    else { return }
    if frame[1] & 2 == 0 { upload.append(Array(frame[4...])) } else { self.upload = nil }
  }

  func sendData(_ bytes: [UInt8], type: UInt8) {
    for start in stride(from: 0, to: max(1, bytes.count), by: 240) {
      let part = Array(bytes[start...].prefix(240))
      notify(.dataDown, [type, start + 240 >= bytes.count ? 1 : 0, UInt8(part.count), 0] + part)
    }
  }
}
