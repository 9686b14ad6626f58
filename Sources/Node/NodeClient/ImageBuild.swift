import Bytes
import Client
import Containerfile
import Glibc
import JSON
import Model
import System

/// Builds an image from a Containerfile: sends the context to the daemon, and shows what it reports on standard error.
public struct ImageBuild: Sendable {
  /// The folder whose files `COPY` reads.
  public var context: String
  /// Path of the Containerfile, or `-` for standard input; `nil`: `Containerfile` or `Dockerfile` in the context.
  public var file: String?
  /// The Containerfile itself, instead of `file`.
  public var text: String?
  /// Names of the image; none: that of the folder.
  public var tags: [String]
  /// Values for `ARG`.
  public var arguments: [String: String]
  /// The stage to build; `nil`: the last one.
  public var target: String?
  public var labels: [String: String] = [:]
  /// For `RUN --mount=type=secret`, by id.
  public var secrets: [String: [UInt8]] = [:]
  public var usesCache = true
  /// Fetches the images of `FROM` even if the node has them.
  public var pulls = false
  /// As `network.egress` of a cell; `nil`: all public addresses, where the node can.
  public var egress: JSON?
  /// `default`, `none` or `host`.
  public var network: String?
  /// Shows nothing, except for the end of the output of a step that fails.
  public var isQuiet = false

  public init(
    context: String, file: String? = nil, tags: [String] = [], arguments: [String: String] = [:], target: String? = nil
  ) {
    self.context = context
    self.file = file
    self.tags = tags
    self.arguments = arguments
    self.target = target
  }

  /// - Returns: the image as the daemon describes it, with `name` and `digest`.
  @discardableResult
  public func run(_ client: APIClient) async throws -> JSON {
    guard Files.isDirectory(context) else {
      throw APIError(.invalid, "\(context) is not a folder; the context of a build is a folder on this host")
    }
    let (name, source) = try containerfile()
    let archive = ContextArchive(folder: context, rules: try ignoreRules(for: name))
    let head = request(name, source).with(["credentials": await credentials(for: source, client)]).bytes() + [0x0A]
    let failure = ContextArchive.Failure()
    var report = Report(isQuiet: isQuiet)
    do {
      let response = try await client.open(
        "POST", "/v1/image-builds",
        headers: ["content-type": "application/octet-stream", "accept": "application/x-ndjson"],
        content: .stream(length: nil) { writer in
          try await writer.write(head)
          try await failure.noting { try await archive.write { try await writer.write($0) } }
        })
      var rest: [UInt8] = []
      for try await piece in response.body {
        let lines = (rest + piece).split(separator: 0x0A, omittingEmptySubsequences: false)
        rest = Array(lines.last ?? [])
        for line in lines.dropLast() { try report.take(try JSON.parse(Array(line))) }
      }
    } catch { throw failure.error ?? error }
    guard let image = report.image else {
      throw APIError(.unavailable, "the connection ended before the image was complete; try again")
    }
    return image
  }

  /// Its name for messages, and its text. Mistakes in it are reported before the context is sent.
  private func containerfile() throws(APIError) -> (name: String, text: String) {
    let folder = context == "." ? "" : context.hasSuffix("/") ? context : context + "/"
    let usual = ["Containerfile", "Dockerfile", "dockerfile"].map { folder + $0 }.first(where: Files.exists)
    guard let name = text == nil ? file ?? usual : "Containerfile" else {
      throw APIError(.invalid, "\(context) has neither a Containerfile nor a Dockerfile; name the file with -f")
    }
    let bytes = if let text { Array(text.utf8) } else { try Self.read(name == "-" ? "/dev/stdin" : name) }
    do throws(ContainerfileError) {
      let text = try Containerfile.text(of: bytes)
      _ = try Containerfile(text)
      return (name, text)
    } catch { throw APIError(.invalid, error.description(in: name)) }
  }

  private func ignoreRules(for file: String) throws(APIError) -> IgnoreRules {
    let endings = [".containerignore", ".dockerignore"]
    let candidates = (text == nil ? endings.map { file + $0 } : []) + endings.map { "\(context)/\($0)" }
    guard let path = candidates.first(where: Files.exists) else { return IgnoreRules() }
    let bytes = try Self.read(path)
    do throws(ContainerfileError) { return try IgnoreRules(Containerfile.text(of: bytes)) } catch {
      throw APIError(.invalid, error.description(in: path))
    }
  }

  private static func read(_ path: String) throws(APIError) -> [UInt8] {
    do throws(SystemError) { return try FileDescriptor.open(path).readAll(limit: Containerfile.bytesMax + 1) } catch {
      throw APIError(.invalid, "\(path): \(SystemError.message(errno: error.errno))")
    }
  }

  private func request(_ name: String, _ source: String) -> JSON {
    func object(_ values: [String: String]) -> JSON { .object(JSONObject(values.map { ($0, .string($1)) })) }
    let folder = Files.resolved(context).split(separator: "/").last ?? ""
    let words = folder.lowercased().split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    let names = tags.isEmpty ? [words.isEmpty ? "image" : words.joined(separator: "-")] : tags
    var request: JSONObject = [
      "containerfile": .string(source), "file": .string(name), "tags": .array(names.map { .string($0) }),
      "arguments": object(arguments), "labels": object(labels),
      "secrets": object(secrets.mapValues { Base64.encode($0) }), "cache": .bool(usesCache), "pull": .bool(pulls),
    ]
    request["target"] = target.map { .string($0) }
    request["network"] = network.map { .string($0) }
    request["egress"] = egress
    return .object(request)
  }
}

/// Shows the lines that the daemon sends.
private struct Report {
  private static let keptBytesMax = 16 << 10

  let isQuiet: Bool
  private(set) var image: JSON?
  private var filter = PlainStream(keepsColours: true)
  /// The end of the present step's output.
  private var kept: [UInt8] = []
  private var isInLine = false

  init(isQuiet: Bool) { self.isQuiet = isQuiet }

  mutating func take(_ line: JSON) throws {
    if let output = line["output"]?.stringValue { return try show(try Base64.decode(output)) }
    if isInLine { try show([0x0A]) }
    if let error = APIError(envelope: line) {
      try Output.write(kept, to: STDERR_FILENO)
      throw error
    }
    if let step = line["step"]?.stringValue {
      kept = []
      try show(Array("\(step)\n".utf8))
    }
    if let message = line["message"]?.stringValue { try show(Array("  \(message)\n".utf8)) }
    image = line["image"] ?? image
  }

  private mutating func show(_ bytes: [UInt8]) throws {
    let plain = filter.plain(bytes)
    isInLine = bytes.last != 0x0A
    if isQuiet { kept = (kept + plain).suffix(Self.keptBytesMax) } else { try Output.write(plain, to: STDERR_FILENO) }
  }
}
