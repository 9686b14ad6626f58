import Signing
import Packages
import System
import Crypto
import Glibc

/// Creates host packages.
public enum HostPackager {
  private static let chunkSize = 1 << 20
  private static let depthMax = 16

  /// The manifest for a directory that contains `bin/aetherd` and its files. The architecture is that of the program.
  public static func manifest(of folder: String, version: HostVersion) throws(HostPackageError) -> HostManifest {
    var paths: [String] = []
    try collect(folder, "", depth: 0, &paths)
    guard paths.contains(HostManifest.program) else {
      throw .layout("\(folder) has no \(HostManifest.program)")
    }
    guard paths.count <= HostManifest.filesMax else {
      throw .layout("\(folder) has \(paths.count) files; \(HostManifest.filesMax) are accepted")
    }
    let head = try HostPackageError.wrapping { () throws(SystemError) in
      try FileDescriptor.open("\(folder)/\(HostManifest.program)").readAll(limit: chunkSize)
    }
    guard let architecture = HostArchitecture(elf: head) else {
      throw .layout("\(folder)/\(HostManifest.program) is not a program for x86_64 or aarch64")
    }
    var manifest = HostManifest(version: version, architecture: architecture, files: [])
    for path in paths { manifest.files.append(try file(folder, path)) }
    // Validates the manifest as a host will, so that no unusable package is created.
    return try HostManifest(json: manifest.encoded())
  }

  /// Writes the signed package of a directory to a file.
  public static func write(
    _ manifest: HostManifest, of folder: String, signedBy key: PrivateKey, to path: String
  ) throws(HostPackageError) {
    let bytes = manifest.encoded()
    guard bytes.count <= HostManifest.bytesMax else { throw .layout("the manifest has \(bytes.count) bytes") }
    let signature: PackageSignature
    do throws(SigningError) {
      signature = try PackageSignature(of: HostPackageReader.signedPrefix + bytes, by: key)
    } catch {
      throw .trust(error)
    }
    let output = try HostPackageError.wrapping { () throws(SystemError) in
      try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644)
    }
    func put(_ bytes: [UInt8]) throws(HostPackageError) {
      do throws(SystemError) { try output.writeAll(bytes) } catch {
        throw .file(SystemError(error.call, path, errno: error.errno))
      }
    }
    for (name, contents) in [(HostManifest.memberName, bytes), (signature.algorithm.memberName, signature.bytes)] {
      try put(Tar.header(name, size: contents.count) + contents)
      try put([UInt8](repeating: 0, count: Tar.padding(after: contents.count)))
    }
    for file in manifest.files {
      try put(Tar.header(file.path, size: file.size))
      var written = 0
      try chunks("\(folder)/\(file.path)") { (chunk) throws(HostPackageError) in
        written += chunk.count
        try put(chunk)
      }
      // The file has changed since its digest was computed.
      guard written == file.size else { throw .digest(path: file.path) }
      try put([UInt8](repeating: 0, count: Tar.padding(after: file.size)))
    }
    try put([UInt8](repeating: 0, count: 2 * Tar.blockSize))
  }

  // MARK: Files

  private static func collect(
    _ folder: String, _ below: String, depth: Int, _ paths: inout [String]
  ) throws(HostPackageError) {
    guard depth < depthMax else { throw .layout("\(folder)/\(below) is nested too deeply") }
    let names = try HostPackageError.wrapping { () throws(SystemError) in
      try Files.names(in: "\(folder)/\(below)").sorted()
    }
    for name in names {
      let path = below.isEmpty ? name : "\(below)/\(name)"
      if Files.isDirectory("\(folder)/\(path)") {
        try collect(folder, path, depth: depth + 1, &paths)
      } else {
        guard HostManifest.isPath(path), path != HostManifest.memberName else {
          throw .layout("\(folder)/\(path) has a name that is not allowed in a release")
        }
        paths.append(path)
      }
    }
  }

  private static func file(_ folder: String, _ path: String) throws(HostPackageError) -> HostManifest.File {
    var digest = Digest(.sha256)
    var size = 0
    try chunks("\(folder)/\(path)") { (chunk) throws(HostPackageError) in
      digest.update(chunk)
      size += chunk.count
    }
    return HostManifest.File(
      path: path, size: size, sha256: digest.finish(), isExecutable: access("\(folder)/\(path)", X_OK) == 0)
  }

  private static func chunks(
    _ path: String, _ take: ([UInt8]) throws(HostPackageError) -> Void
  ) throws(HostPackageError) {
    let file = try HostPackageError.wrapping { () throws(SystemError) in try FileDescriptor.open(path) }
    while true {
      let chunk = try HostPackageError.wrapping { () throws(SystemError) in try file.readAll(limit: chunkSize) }
      if chunk.isEmpty { return }
      try take(chunk)
    }
  }
}
