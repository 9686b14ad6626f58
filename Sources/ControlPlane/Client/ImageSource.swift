import ContainersSchema
import Glibc
import HTTPClient
import JSON
import Model
import System

/// An image as people give it on the command line: its name, or an archive or folder on this machine.
public struct ImageSource: Sendable {
  private static let endings = [
    ".tar", ".tar.gz", ".tgz", ".tar.zst", ".tar.zstd", ".tar.xz", ".txz", ".tar.bz2", ".oci",
  ]
  private static let pieceBytes = 256 << 10

  public let text: String
  /// Whether a pull draws its progress on a terminal.
  public var showsProgress = true
  /// The platform to pull the image for, or `nil` for that of the node.
  public var platform: String?

  public init(_ text: String) { self.text = text }

  /// Whether it is a file or folder. A mistyped `nginx.tar` must not be fetched from a registry.
  public var isPath: Bool {
    ["/", "./", "../"].contains { text.hasPrefix($0) } || text == "."
      || Self.endings.contains { text.hasSuffix($0) }
  }

  /// Has the daemon fetch the image from its registry, with Docker's login for that.
  ///
  /// - Returns: the image as the daemon describes it.
  public func pull(_ client: APIClient) async throws -> JSON {
    try await transfer("/v1/image-pulls", destination: nil, client)
  }

  /// The same in the other direction.
  ///
  /// - Parameter destination: `nil`: the name of the image.
  public func push(to destination: String?, _ client: APIClient) async throws -> V1.PushedImage {
    V1.PushedImage(try await transfer("/v1/image-pushes", destination: destination, client))
  }

  /// Shows the progress on a terminal, and returns the last line.
  private func transfer(_ path: String, destination: String?, _ client: APIClient) async throws -> JSON {
    let credentials = await DockerLogins().credentials(for: [destination ?? text])
    let request: JSON = ["name": .string(text)]
    defer { if showsProgress { Self.show(progress: "") } }
    var last = JSON.null
    try await client.lines(
      "POST", path,
      body: request.with(["destination": destination?.json, "platform": platform?.json, "credentials": credentials])
    ) { line in
      last = line
      let progress = V1.PullProgress(line)
      guard showsProgress, progress.has(.bytes) else { return }
      let total = progress.bytesTotal.map { " of \(Readable.bytes($0))" } ?? ""
      Self.show(
        progress: "\(Readable.bytes(progress.bytes))\(total), \(progress.layersDone) of \(progress.layers) layers")
    }
    guard V1.Image(last).has(.digest) else {
      throw APIError(.unavailable, "the connection ended before the image was complete; try again")
    }
    return last
  }

  private static func show(progress text: String) {
    if isatty(STDERR_FILENO) == 1 {
      try? Output.write(Array("\r\(Readable.line(text))\u{1B}[K".utf8), to: STDERR_FILENO)
    }
  }

  /// Loads an archive or folder; `-`: an archive on standard input.
  ///
  /// - Parameter name: `nil`: the name in the archive, or that of the file.
  /// - Returns: the image as the daemon describes it.
  public func load(_ name: String?, _ client: APIClient) async throws -> JSON {
    let file = text == "-" ? dup(STDIN_FILENO) : open(text, O_RDONLY | O_CLOEXEC)
    var status = stat()
    guard file >= 0, fstat(file, &status) == 0 else {
      throw APIError(.invalid, "\(text): \(String(cString: strerror(errno)))")
    }
    defer { close(file) }
    Self.show(progress: "unpacking \(text)")
    defer { Self.show(progress: "") }
    let (path, type) = (Files.resolved(text), status.st_mode & S_IFMT)
    let target = "/v1/images?" + (name.map { "name=\(APIClient.segment($0))&" } ?? "")
    if type == S_IFDIR
      || (type == S_IFREG && text != "-" && client.context.isLocalAdministrator)
    {
      // A daemon on this machine reads the files itself.
      let isLocal =
        client.context.socketPath != nil
        || ["://127.", "://localhost", "://[::1]"].contains { client.context.server.contains($0) }
      guard isLocal else {
        throw APIError(
          .invalid,
          "\(text) is a folder, which only a daemon on this host can load; make an archive: "
            + "tar -C \(text) -cf image.tar ."
        )
      }
      return try await client.call("POST", target + "path=\(APIClient.segment(path))")
    }
    let fileName = text == "-" ? "image" : String(path.split(separator: "/").last ?? "image")
    let length = type == S_IFREG && text != "-" ? Int(status.st_size) : nil
    return try await client.upload(target + "file=\(APIClient.segment(fileName))", length: length) { writer in
      var sent: Int64 = 0
      while true {
        var count = 0
        let piece = [UInt8](unsafeUninitializedCapacity: Self.pieceBytes) { buffer, used in
          count = read(file, buffer.baseAddress, buffer.count)
          used = max(0, count)
        }
        if count < 0, errno == EINTR { continue }
        guard count >= 0 else { throw APIError(.invalid, "\(path): \(String(cString: strerror(errno)))") }
        if count == 0 { return }
        try await writer.write(piece)
        sent += Int64(count)
        Self.show(progress: "unpacking \(text): \(Readable.bytes(sent))")
      }
    }
  }
}
