import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash

/// A module that arrives without the daemon. It is collected in RAM, since its digest and its manifest are needed first,
/// and gets the capabilities that the manifest asks for.
public final class AppUpload {
  /// That of AkiraOS's HTTP server.
  public static var port: UInt16 { 8080 }

  private let part: AppsPart
  private let name: [UInt8]?
  private var module: UnsafeMutableRawBufferPointer
  private var digest = SHA256()
  private var received = 0
  private var sink: AppSink?
  private var stored = 0

  /// - Parameter name: `nil`: that of the manifest.
  /// - Returns: `nil` if the device has no room for it.
  public init?(_ part: AppsPart, name: [UInt8]?, size: Int) {
    guard size <= part.limits.moduleBytes, let start = part.allocate(max(size, 1)) else { return nil }
    (self.part, self.name) = (part, name)
    module = UnsafeMutableRawBufferPointer(start: start, count: size)
    part.uploadBytes += size
  }

  deinit { release() }

  public func append(_ bytes: [UInt8]) {
    UnsafeMutableRawBufferPointer(rebasing: module[received...]).fill(with: bytes)
    digest.update(bytes)
    received += bytes.count
  }

  /// Writes a slice to flash, once all bytes are there.
  ///
  /// - Returns: `nil` until it has succeeded or failed.
  public func install() -> Outcome? {
    guard let sink else { return begin() }
    guard stored < module.count else {
      release()
      return sink.finish()
    }
    let slice = Array(module[stored...].prefix(2048))
    stored += slice.count
    let outcome = sink.write(slice)
    if case .done = outcome { return nil }
    return outcome
  }

  private func begin() -> Outcome? {
    guard module.starts(with: [0, 0x61, 0x73, 0x6D]) else {
      return .refused(.parseError, "the body must be a WebAssembly module; install packages through the daemon")
    }
    guard let manifest, let capabilities = Self.capabilities(manifest["capabilities"]) else {
      return .refused(.parseError, "the manifest must be JSON of up to 4096 bytes, with a list of capabilities")
    }
    let name = name ?? manifest["name"].text ?? []
    let installed = part.app(name)?.record
    guard installed?.tag ?? -1 < 0 else { return .refused(.invalidState, "the daemon has placed an app of that name") }
    let sink = AppSink(part)
    sink.arguments = [
      "name": .text(name), "capabilities": .integer(capabilities),
      "network": manifest["network_policy"] == .null ? [:] : manifest["network_policy"],
      "start": .bool(installed?.shouldRun ?? manifest["autostart"].bool ?? false),
    ]
    let outcome = sink.begin(size: module.count, sha256: digest.finish())
    guard case .done(let kept) = outcome else { return outcome }
    (self.sink, stored) = (sink, Int(kept.integer ?? 0))
    return nil
  }

  private func release() {
    part.uploadBytes -= module.count
    module.baseAddress?.deallocate()
    module = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  }

  /// Empty if the module has none.
  private var manifest: DataItem? {
    let title = [15] + [UInt8](".akira.manifest")
    var position = 8
    while position < module.count {
      let kind = module[position]
      guard let last = module[(position + 1)...].prefix(5).firstIndex(where: { $0 < 0x80 }) else { break }
      let size = module[position + 1...last].reversed().reduce(0 as UInt64) { $0 << 7 | UInt64($1 & 0x7F) }
      guard size < UInt64(module.count - last) else { break }
      position = last + 1 + Int(size)
      guard kind == 0, module[last + 1..<position].starts(with: title) else { continue }
      let text = module[last + 1 + title.count..<position].prefix { $0 != 0 }
      return text.count <= 4096 ? try? JSONText.decode(Array(text), limits: ItemLimits(items: 512)) : nil
    }
    return [:]
  }

  /// Unknown names grant nothing.
  private static func capabilities(_ names: DataItem) -> Int64? {
    guard let names = names == .null ? [] : names.list else { return nil }
    let words = [UInt8](NativeTable.capabilities).pieces { $0 <= 0x20 }
    var mask: Int64 = 0
    for index in 0..<words.count / 2 where names.contains(.text(words[2 * index])) {
      for letter in words[2 * index + 1] { mask |= 1 << Int64(letter - 0x30) }
    }
    return mask
  }
}
