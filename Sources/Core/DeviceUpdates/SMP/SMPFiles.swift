import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import Update

/// Group 8: files. A leading `/`, which clients are used to, is not part of a name.
final class SMPFiles {
  private struct Upload {
    var name: [UInt8]
    var size: Int
    /// `nil` once it is complete.
    var writer: FlashFileWriter?
    var lastRequest: UInt64
  }

  /// Milliseconds after which an upload no longer holds space.
  private static var patience: UInt64 { 60_000 }
  private static var chunkBytes: Int { 512 }

  private let device: Device
  private var upload: Upload?

  init(_ device: Device) { self.device = device }

  var group: SMPGroup {
    SMPGroup(
      id: 8, name: "fs mgmt",
      commands: [
        .read(0) { (request) throws(SMPError) in try self.download(request) },
        .write(0) { (request) throws(SMPError) in try self.take(request) },
        .read(1) { (request) throws(SMPError) in ["len": .count(try self.file(request).size)] },
        .read(2) { (request) throws(SMPError) in try self.checksum(request) },
        .read(3) { _ in
          [
            "types": [
              "crc32": ["format": .count(0), "size": .count(4)], "sha256": ["format": .count(1), "size": .count(32)],
            ]
          ]
        },
        .write(4) { _ in
          self.upload = nil
          return [:]
        },
      ])
  }

  /// - Returns: when to be called again.
  func dropAbandonedUpload(now: UInt64) -> UInt64? {
    if let upload, now >= upload.lastRequest + Self.patience { self.upload = nil }
    return upload.map { $0.lastRequest + Self.patience }
  }

  private func name(_ request: SMPRequest) throws(SMPError) -> [UInt8] {
    Array(try request.text("name").drop { $0 == UInt8(ascii: "/") })
  }

  /// - Returns: `offset` is that of the request, within the file.
  private func file(_ request: SMPRequest) throws(SMPError) -> (name: [UInt8], size: Int, offset: Int) {
    let (name, offset) = (try name(request), try request.number("off", or: 0))
    guard let size = device.files.size(of: name) else { throw SMPError(StorageError.notFound) }
    guard offset <= size else { throw SMPError(.invalid, "off is beyond the end of the file", groupCode: 12) }
    return (name, size, offset)
  }

  private func read(_ name: [UInt8], at offset: Int, count: Int) throws(SMPError) -> [UInt8] {
    do { return try device.files.read(name, at: offset, count: min(count, Self.chunkBytes)) } catch {
      throw SMPError(error)
    }
  }

  private func download(_ request: SMPRequest) throws(SMPError) -> DataItem {
    let (name, size, offset) = try file(request)
    let data = DataItem.bytes(try read(name, at: offset, count: size))
    return offset == 0 ? ["off": .count(0), "data": data, "len": .count(size)] : ["off": .count(offset), "data": data]
  }

  private func checksum(_ request: SMPRequest) throws(SMPError) -> DataItem {
    let (name, size, start) = try file(request)
    let end = start + min(size - start, try request.number("len", or: size))
    let type = request.arguments["type"] == .null ? "crc32" : request.arguments["type"]
    guard type == "crc32" || type == "sha256" else {
      throw SMPError(.invalid, "type must be crc32 or sha256", groupCode: 13)
    }
    var (hash, crc) = (SHA256(), UInt32(0))
    for offset in stride(from: start, to: end, by: Self.chunkBytes) {
      let bytes = try read(name, at: offset, count: end - offset)
      if type == "crc32" { crc = crc32(bytes, continuing: crc) } else { hash.update(bytes) }
    }
    let output: DataItem = type == "crc32" ? .integer(Int64(crc)) : .bytes(hash.finish())
    return ["type": type, "off": .count(start), "len": .count(end - start), "output": output]
  }

  private func take(_ request: SMPRequest) throws(SMPError) -> DataItem {
    let (name, offset, data) = (try name(request), try request.number("off"), try request.bytes("data"))
    if offset == 0 {
      if case .failed(_, let reason)? = Device.refusal(ofFile: name) { throw SMPError(.denied, text: reason) }
      let size = try request.number("len")
      upload = nil
      do {
        upload = Upload(name: name, size: size, writer: try device.files.create(name, size: size), lastRequest: 0)
      } catch {
        throw SMPError(error)
      }
    }
    guard var current = upload, current.name == name else {
      throw SMPError(.invalid, "an upload begins at offset 0", groupCode: 11)
    }
    if let writer = current.writer, offset == writer.size {
      upload = nil
      guard data.count <= current.size - offset else { throw SMPError("data", mustBe: "within len") }
      do {
        try writer.append(data)
        if writer.size == current.size {
          try writer.commit()
          current.writer = nil
        }
      } catch {
        throw SMPError(error)
      }
    }
    current.lastRequest = device.board.now
    upload = current
    return ["off": .count(current.writer?.size ?? current.size)]
  }
}

extension SMPError {
  fileprivate init(_ error: StorageError) {
    switch error {
    case .notFound: self.init(.notFound, error.reason, groupCode: 3)
    case .invalidName: self.init(.invalid, error.reason, groupCode: 2)
    case .noSpace: self.init(.noMemory, error.reason)
    case .flash, .closed: self.init(.unknown, error.reason)
    }
  }
}
