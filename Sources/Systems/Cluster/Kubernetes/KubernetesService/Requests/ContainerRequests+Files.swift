import Gateway
import HTTP
import HTTPServer
import KubernetesClient
import Model

/// Files of a container as tar archives, by `sh` and `tar` of its image. Paths are arguments, never part of a script.
extension ContainerRequests {
  /// The exit code of these scripts for a path that does not exist.
  private static let missing: Int32 = 66
  /// Arguments: the path, the directory around it, its name there, and `h` if a link is followed.
  private static let pack = #"""
    [ -e "$1" ] || [ -L "$1" ] || { echo "$1: No such file or directory" >&2; exit 66; }
    [ -L "$2/$3" ] && follow=$4 || follow=
    exec tar "-c${follow}f" - -C "$2" "./$3"
    """#
  /// Arguments: the path, and the name of the archive's only file or directory if it has one. A file appears when it is whole.
  private static let unpack = #"""
    set -e
    if [ -d "$1" ]; then into=$1; to=$1/$2; else into=$(dirname "$1"); to=$1; fi
    [ -d "$into" ] || { echo "$into: No such file or directory" >&2; exit 66; }
    new=$into/.aether-cp-$$
    mkdir "$new"
    trap 'rm -rf "$new"' EXIT
    tar -xof - -C "$new"
    [ -n "$2" ] || [ -d "$to" ] || mkdir "$to"
    for one in "$new"/* "$new"/.[!.]* "$new"/..?*; do
      [ -e "$one" ] || [ -L "$one" ] || continue
      if [ -n "$2" ]; then place=$to; else place=$to/${one##*/}; fi
      if [ ! -d "$place" ]; then mv -f "$one" "$place"
      elif [ -d "$one" ] && [ ! -L "$one" ]; then cp -RPf "$one/." "$place"
      else echo "$place: Is a directory" >&2; exit 1; fi
    done
    """#

  func readFiles() async throws -> HTTPResponse {
    try request.checkQuery(["path", "user", "followLink"])
    try request.requireAccept("application/x-tar")
    let path = try path()
    let parts = path.split(separator: "/")
    let name = parts.last.flatMap { $0 == "." || $0 == ".." ? nil : String($0) }
    let around = name == nil ? path : (path.hasPrefix("/") ? "/" : "") + parts.dropLast().joined(separator: "/")
    let follows = try request.queryFlag("followLink") || path.hasSuffix("/")
    let run = try await start(Self.pack, [path, around, name ?? "", follows ? "h" : ""], hasInput: false)
    // A failure before the first byte has a status of its own.
    let first = try await run.next()
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      if let first { try await writer.write(first) }
      while let piece = try await run.next() { try await writer.write(piece) }
    }
    return HTTPResponse(headers: ["content-type": "application/x-tar"], body: body)
  }

  func writeFiles() async throws -> HTTPResponse {
    try request.checkQuery(["path", "user", "name", "keepOwners"])
    let name = request.query("name").first
    if let name, ["", ".", ".."].contains(name) || name.utf8.contains(UInt8(ascii: "/")) || name.utf8.contains(0) {
      throw APIError.invalid("name", "is not the name of a file")
    }
    if try request.queryFlag("keepOwners") {
      throw APIError.notOnKubernetes("keepOwners", "files belong to the container's user")
    }
    let run = try await start(Self.unpack, [try path(), name ?? ""], hasInput: true)
    defer { run.command.close() }
    guard run.command.canEndInput else {
      throw APIError(.failedPrecondition, "copying into a container needs Kubernetes 1.30, which can end an input")
    }
    // Read meanwhile: its errors could fill the connection and stop it.
    async let ending: Void = run.finish()
    pieces: for try await piece in request.body {
      for start in stride(from: 0, to: piece.count, by: 32 << 10) {
        // It has ended, and says why.
        do { try await run.command.write(Array(piece[start...].prefix(32 << 10))) } catch { break pieces }
      }
    }
    await run.command.endOutput()
    try await ending
    return HTTPResponse(status: .noContent)
  }

  /// It never begins like an option.
  private func path() throws(APIError) -> String {
    guard request.query("user").isEmpty else { throw .notOnKubernetes("user", "files are copied as the container's") }
    guard let path = request.query("path").first, (1..<4096).contains(path.utf8.count), !path.utf8.contains(0) else {
      throw .invalid("path", "is missing or not valid", accepted: "a path in the cell of up to 4095 bytes")
    }
    return path.utf8.first == UInt8(ascii: "/") ? path : "/" + path
  }

  private func start(_ script: String, _ arguments: [String], hasInput: Bool) async throws(APIError) -> CopyRun {
    let words = ["sh", "-c", script, "aether-cp"] + arguments
    return CopyRun(command: try await ContainerAddress(resource, client).exec(words, hasInput: hasInput))
  }

  private actor CopyRun {
    nonisolated let command: PodCommand
    private var errors: [UInt8] = []

    init(command: PodCommand) { self.command = command }

    func finish() async throws(APIError) { while try await next() != nil {} }

    /// The next output; `nil` after its success.
    func next() async throws(APIError) -> [UInt8]? {
      var code: Int32?
      do {
        while code == nil, let piece = try await command.next() {
          switch piece {
          case .output(let bytes): return bytes
          case .errors(let bytes): errors = Array((errors + bytes).suffix(1000))
          case .exited(let exit): code = exit
          }
        }
      } catch {
        throw APIError(.failedPrecondition, "copying needs sh and tar in the image, and failed: \(error)")
      }
      guard let code, code != 0 else { return nil }
      let text = String(decoding: errors, as: UTF8.self).split(whereSeparator: \.isNewline).joined(separator: "; ")
      let hint = code == 126 || code == 127 ? "; copying needs sh and tar in the image" : ""
      throw APIError(code == missing ? .notFound : .failedPrecondition, "in the cell: \(text)\(hint)")
    }
  }
}
