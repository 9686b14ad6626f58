import Client
import DevicesSchema
import Glibc
import JSON
import Model
import System

/// The file of a firmware on its way to the daemon.
struct FirmwareUpload: ManifestOrigin {
  let path: String
  private let size: Int

  init(_ path: String) throws(APIError) {
    var status = stat()
    guard stat(path, &status) == 0, access(path, R_OK) == 0 else {
      throw APIError(.notFound, "\(path): \(SystemError.message(errno: errno))")
    }
    guard status.st_mode & S_IFMT == S_IFREG, status.st_size > 0 else {
      throw APIError(.invalid, "\(path) is empty or not a file")
    }
    (self.path, size) = (path, Int(status.st_size))
  }

  /// With the characters that `spec.fileName` accepts.
  var fileName: String {
    let name = (path.split(separator: "/").last ?? "").suffix(128).drop { $0 == "." }
    return String(name.map { $0.isASCII && ($0.isLetter || $0.isNumber || "._+~".contains($0)) ? $0 : "-" })
  }

  /// - Returns: the value for `spec.source.artifact`.
  func send(_ client: APIClient) async throws -> String {
    try await client.upload("/v1/firmware-artifacts", length: size) { [path] writer in
      let file = try FileDescriptor.open(path)
      var piece = [UInt8](repeating: 0, count: 256 << 10)
      while true {
        let count = piece.withUnsafeMutableBytes { read(file.raw, $0.baseAddress, $0.count) }
        guard count >= 0 else { throw SystemError("read", path, errno: errno) }
        guard count > 0 else { return }
        try await writer.write(Array(piece[..<count]))
      }
    }["artifact"].text
  }

  func upload(_ manifest: inout Manifest, _ client: APIClient) async throws {
    manifest.setSource(["artifact": .string(try await send(client))])
    guard let spec = manifest.json["spec"], spec["fileName"] == nil else { return }
    manifest.json = manifest.json.with(["spec": spec.with(["fileName": .string(fileName)])])
  }
}

/// Uploads the file that a manifest of a firmware refers to, since the daemon reads no local files.
struct FirmwareManifests: ManifestReader {
  func read(_ manifest: inout Manifest, _ text: String, isWhole: Bool, readsSources: Bool) throws {
    guard readsSources, let path = try manifest.sourcePath(of: V1.Firmware.kind) else { return }
    do { manifest.origin = try FirmwareUpload(path) } catch {
      throw manifest.sourceFault("cannot be used: \(error.message)")
    }
  }
}
