import Arguments
import Client
import ContainersSchema
import Glibc
import JSON
import Model
import NodeClient
import System

extension ImageCommands {
  static let build = Command(
    "build", "Build an image from a Containerfile or Dockerfile",
    discussion: """
      Build steps run in cells and can reach all public addresses. For a package mirror on a private
      address:
        aether image build --egress 10.0.0.7:3142 --build-arg http_proxy=http://10.0.0.7:3142 .
      """,
    options: [
      .value("file", "f", "FILE", "Path of the Containerfile, or - for standard input", completion: .files),
      .value("tag", "t", "IMAGE", "Name of the image [default: the name of the directory]", isRepeatable: true),
      .value(
        "build-arg", nil, "NAME[=VALUE]", "Set a build argument; without VALUE, it is taken from the environment",
        isRepeatable: true),
      .value(
        "build-context", nil, "NAME=SOURCE",
        "Use a directory, docker-image://IMAGE or URL for FROM NAME and --from=NAME", isRepeatable: true),
      .value("target", nil, "STAGE", "Build this stage instead of the last"),
      .value("platform", nil, "PLATFORM", "Build for this platform, such as linux/arm64", isRepeatable: true),
      .value("label", nil, "NAME=VALUE", "Add a label to the image", isRepeatable: true),
      .value(
        "secret", nil, "id=ID,src=FILE", "Secret for RUN --mount=type=secret; env=VARIABLE can replace src",
        isRepeatable: true),
      .flag("no-cache", nil, "Do not use the build cache"),
      .flag("pull", nil, "Always pull the base images"),
      .value("egress", nil, "HOST", "Allow connections only to this host or HOST:PORT", isRepeatable: true),
      .value("network", nil, "MODE", "Network mode of the build steps", choices: ["default", "none", "host"]),
      .flag("quiet", "q", "Print only the image's name and digest"),
      .value(
        "progress", nil, "STYLE", "auto and plain print every line; quiet is -q", choices: ["auto", "plain", "quiet"]),
      .value("cache-from", nil, "SOURCE", "Accepted for compatibility; the node's cache is used", isRepeatable: true),
      .value("cache-to", nil, "TARGET", "Accepted for compatibility; no cache is exported", isRepeatable: true),
      BuildOutput.option,
    ],
    operands: [Operand("FOLDER", "build context: the directory that COPY reads from", completion: .files)]
  ) { arguments in
    // For Docker, too, a cache that cannot be imported only makes the build slower.
    for option in ["cache-from", "cache-to"] where arguments.isGiven(option) {
      Output.error("--\(option) has no effect: the node keeps the steps of earlier builds")
    }
    let output = try BuildOutput(arguments)
    var build = ImageBuild(
      context: arguments.operand("FOLDER") ?? ".", file: arguments.value("file"), tags: arguments.all("tag"),
      target: arguments.value("target"))
    for (name, value) in arguments.all("build-arg").map(assignment) {
      build.arguments[name] = value ?? environmentVariable(name)
    }
    for (name, value) in arguments.all("label").map(assignment) { build.labels[name] = value ?? "" }
    for (name, value) in arguments.all("build-context").map(assignment) {
      guard let value else { throw UsageError("--build-context accepts NAME=SOURCE", path: arguments.path) }
      build.contexts[name] = value
    }
    for text in arguments.all("secret") {
      let (id, value) = try secret(text, arguments)
      build.secrets[id] = value
    }
    build.usesCache = !arguments.flag("no-cache")
    build.pulls = arguments.flag("pull")
    build.egress = try arguments.egress()
    build.network = arguments.value("network")
    if arguments.isGiven("platform") { build.platform = arguments.all("platform").joined(separator: ",") }
    build.isQuiet = arguments.flag("quiet") || arguments.value("progress") == "quiet"
    if let name = output.name { build.tags.append(name) }
    build.isNamedAfterFolder = output.export == nil
    let client = try APIClient(arguments)
    let image = try await build.run(client)
    try await output.export?.save(build.tags.isEmpty ? V1.Image(image).digest : V1.Image(image).name, client)
    if output.export?.isToStandardOutput != true { try print(image, arguments) }
    return 0
  }

  /// Splits `NAME[=VALUE]` at the first equals sign.
  private static func assignment(_ text: String) -> (name: String, value: String?) {
    let parts = text.utf8.split(separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    return (parts[0], parts.dropFirst().first)
  }

  /// Parses `NAME=VALUE,NAME=VALUE` into a dictionary.
  static func fields(_ text: String) -> [String: String] {
    Dictionary(text.split(separator: ",").map { assignment(String($0)) }.map { ($0, $1 ?? "") }) { $1 }
  }

  private static func environmentVariable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

  /// Parses the value of `--secret`, and reads the secret from its file or environment variable.
  private static func secret(_ text: String, _ arguments: ParsedArguments) throws -> (id: String, value: [UInt8]) {
    let fields = fields(text)
    guard let id = fields["id"], Set(fields.keys).isSubset(of: ["id", "src", "source", "env", "type"]) else {
      throw UsageError("--secret accepts id=ID,src=FILE or id=ID,env=VARIABLE", path: arguments.path)
    }
    let source = fields["src"] ?? fields["source"]
    if let source, fields["type"] != "env" {
      do throws(SystemError) { return (id, try Files.read(source, limit: 4 << 20)) } catch {
        throw APIError(.invalid, "--secret \(id): \(error)")
      }
    }
    let name = fields["env"] ?? source ?? id
    guard let value = environmentVariable(name) else {
      throw APIError(.invalid, "--secret \(id): the variable \(name) is not set")
    }
    return (id, Array(value.utf8))
  }

  static let export = Command(
    "export", "Save images to an archive that docker, podman and skopeo can load", aliases: ["save"],
    options: [.value("output", "o", "FILE", "Output file [default: standard output]", completion: .files)],
    operands: [
      Operand("IMAGE", "such as debian:12 or ghcr.io/ada/shop:1.0", .atLeastOne, completion: .dynamic("images"))
    ]
  ) { arguments in
    let images = arguments.allOperands("IMAGE")
    try await ImageExport(.image, to: arguments.value("output") ?? "-", arguments)
      .save(images[0], with: Array(images.dropFirst()), APIClient(arguments))
    return 0
  }
}
