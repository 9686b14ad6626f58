import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash

/// A WebAssembly module that is uploaded directly to the device, without the daemon.
///
/// The module is collected in RAM, because its digest and manifest are needed before it can be written to flash. The
/// app gets the capabilities that its manifest asks for.
public final class AppUpload {
  /// The TCP port for uploads, which is the same as that of AkiraOS's HTTP server.
  public static var port: UInt16 { 8080 }
  /// The number of bytes that one call of ``install()`` writes to flash.
  private static var sliceBytes: Int { 2048 }
  private static var manifestBytesMax: Int { 4096 }
  /// The size of the magic number and the version, which precede the sections of a module.
  private static var preambleBytes: Int { 8 }
  private static var customSectionID: UInt8 { 0 }

  private let part: AppsPart
  private let name: [UInt8]?
  private var module: UnsafeMutableRawBufferPointer
  private var digest = SHA256()
  private var receivedBytes = 0
  private var sink: AppSink?
  private var storedBytes = 0

  /// Allocates RAM for a module of `size` bytes. Returns `nil` if the device has no room for it.
  ///
  /// - Parameter name: The name of the app, or `nil` to use the name in the manifest.
  public init?(_ part: AppsPart, name: [UInt8]?, size: Int) {
    guard size <= part.limits.moduleBytes, let start = part.allocate(max(size, 1)) else { return nil }
    self.part = part
    self.name = name
    module = UnsafeMutableRawBufferPointer(start: start, count: size)
    part.uploadBytes += size
  }

  deinit { freeModule() }

  /// Copies the next bytes of the module into RAM, and adds them to its digest.
  public func append(_ bytes: [UInt8]) {
    UnsafeMutableRawBufferPointer(rebasing: module[receivedBytes...]).fill(with: bytes)
    digest.update(bytes)
    receivedBytes += bytes.count
  }

  /// Writes the next slice of the module to flash. Call it repeatedly once all bytes have arrived.
  ///
  /// - Returns: The outcome of the installation, or `nil` if it is not finished yet.
  public func install() -> Outcome? {
    guard let sink else { return beginInstallation() }
    guard storedBytes < module.count else {
      freeModule()
      return sink.finish()
    }
    let slice = Array(module[storedBytes...].prefix(Self.sliceBytes))
    storedBytes += slice.count
    let outcome = sink.write(slice)
    if case .done = outcome { return nil }
    return outcome
  }

  /// Checks the module and its manifest, and starts the installation. Returns `nil` if the installation can go on.
  private func beginInstallation() -> Outcome? {
    guard module.starts(with: [0, 0x61, 0x73, 0x6D]) else {
      return .refused(.parseError, "the body must be a WebAssembly module; install packages through the daemon")
    }
    guard let manifest, let capabilities = Self.capabilityMask(manifest["capabilities"]) else {
      return .refused(.parseError, "the manifest must be JSON of up to 4096 bytes, with a list of capabilities")
    }
    let name = name ?? manifest["name"].text ?? []
    let installed = part.app(name)?.record
    let isPlacedByDaemon = (installed?.tag ?? -1) >= 0
    guard !isPlacedByDaemon else { return .refused(.invalidState, "the daemon has placed an app of that name") }
    let sink = AppSink(part)
    sink.arguments = [
      "name": .text(name), "capabilities": .integer(capabilities),
      "network": manifest["network_policy"] == .null ? [:] : manifest["network_policy"],
      "start": .bool(installed?.shouldRun ?? manifest["autostart"].bool ?? false),
    ]
    let outcome = sink.begin(size: module.count, sha256: digest.finish())
    guard case .done(let resumeOffset) = outcome else { return outcome }
    self.sink = sink
    storedBytes = Int(resumeOffset.integer ?? 0)
    return nil
  }

  /// Frees the RAM that holds the module. Calling it again does nothing.
  private func freeModule() {
    part.uploadBytes -= module.count
    module.baseAddress?.deallocate()
    module = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  }

  /// The JSON in the custom section `.akira.manifest`. It is an empty map if the module has no such section, and `nil`
  /// if the JSON is invalid or too long.
  private var manifest: DataItem? {
    // The name of a section is preceded by its length.
    let sectionName = [15] + [UInt8](".akira.manifest")
    var position = Self.preambleBytes
    while position < module.count {
      let sectionID = module[position]
      // The size of a section is an unsigned LEB128 number of up to five bytes.
      guard let sizeEnd = module[(position + 1)...].prefix(5).firstIndex(where: { $0 < 0x80 }) else { break }
      let size = module[position + 1...sizeEnd].reversed().reduce(0 as UInt64) { $0 << 7 | UInt64($1 & 0x7F) }
      guard size < UInt64(module.count - sizeEnd) else { break }
      position = sizeEnd + 1 + Int(size)
      guard sectionID == Self.customSectionID, module[sizeEnd + 1..<position].starts(with: sectionName) else {
        continue
      }
      let text = module[sizeEnd + 1 + sectionName.count..<position].prefix { $0 != 0 }
      guard text.count <= Self.manifestBytesMax else { return nil }
      return try? JSONText.decode(Array(text), limits: ItemLimits(items: 512))
    }
    return [:]
  }

  /// Returns the bit mask for a list of capability names, or `nil` if `names` is not a list. Unknown names grant
  /// nothing.
  private static func capabilityMask(_ names: DataItem) -> Int64? {
    guard let names = names == .null ? [] : names.list else { return nil }
    // Each name in the table is followed by its bit numbers, each written as one character counted from "0".
    let table = [UInt8](NativeTable.capabilities).pieces { $0 <= 0x20 }
    var mask: Int64 = 0
    for index in 0..<table.count / 2 where names.contains(.text(table[2 * index])) {
      for character in table[2 * index + 1] { mask |= 1 << Int64(character - 0x30) }
    }
    return mask
  }
}
