import Archive
import Arguments
import Client
import Glibc
import HTTPClient
import Model
import System
import TarStreams

/// Saves an image, or its files, on the client's host.
struct ImageExport {
  enum Form {
    /// An archive of the image with its layers and configuration.
    case image
    /// A tar archive of the image's files.
    case files
    /// The image's files, unpacked into a folder.
    case folder
  }

  private let form: Form
  /// The destination, or `nil` for standard output.
  private let path: String?

  var isToStandardOutput: Bool { path == nil }

  /// - Parameter path: The destination, where `-` means standard output.
  init(_ form: Form, to path: String, _ arguments: ParsedArguments) throws(UsageError) {
    self.form = form
    self.path = path == "-" ? nil : path
    guard self.path != nil || isatty(STDOUT_FILENO) == 0 else {
      throw UsageError("name the archive with -o, or redirect the output", path: arguments.path)
    }
  }

  /// Downloads an image from the daemon, and writes it to the destination.
  ///
  /// - Parameter others: More images for the same archive. Only the form ``Form/image`` can have them.
  func save(_ image: String, with others: [String] = [], _ client: APIClient) async throws {
    let imageQuery = others.isEmpty ? "" : "?with=" + APIClient.segment(others.joined(separator: ","))
    let archive = try await client.open(
      "GET", "/v1/images/\(APIClient.segment(image))/archive" + (form == .image ? imageQuery : "?files=true"),
      headers: ["accept": "application/x-tar"]
    ).body
    guard let path else { return try await Output.write(archive, nil) }
    do {
      guard form == .folder else { return try await Self.write(archive, to: path) }
      try Files.makeDirectories(path, mode: 0o755)
      try await TarStream.read(archive) { try Extraction(into: path, isExact: false).unpack($0) }
    } catch let error as SystemError {
      let reason = form == .folder ? error.description : SystemError.message(errno: error.errno)
      throw APIError(.failedPrecondition, "\(path): \(reason)")
    } catch let error as TarError {
      throw APIError(.failedPrecondition, "\(path): \(error)")
    }
  }

  /// Writes the archive. A regular file gets its name only once it is complete. A pipe or a device is written in place,
  /// since it must not be replaced.
  private static func write(_ archive: HTTPClient.ResponseBody, to path: String) async throws {
    var status = stat()
    let isFile = lstat(path, &status) != 0 || status.st_mode & S_IFMT == S_IFREG
    let partial = isFile ? "\(path).\(getpid()).part" : path
    defer { if isFile { unlink(partial) } }
    let file = try FileDescriptor.open(partial, O_WRONLY | O_CREAT | (isFile ? O_EXCL : O_TRUNC), mode: 0o600)
    for try await piece in archive { try file.writeAll(piece) }
    if isFile, rename(partial, path) != 0 { throw SystemError("rename", path, errno: errno) }
  }
}
