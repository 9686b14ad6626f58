import Bytes
import Crypto
import JSON

/// A recipe as a Containerfile, with one instruction on each line.
struct RecipeFile: Sendable {
  private static let fileName = "template"
  /// A line cannot hold one.
  private static let lineFeed = "AETHER_LINE_FEED"
  /// Steps read the profile, as commands in a sandbox do. `$1` is the command.
  private static let shell =
    #"export AETHER_PATH="$PATH"; [ ! -x /bin/bash ] || exec /bin/bash -lc "$1"; exec sh -lc "$1""#

  /// Each with the number of its step, from 1; 0 for what prepares the base.
  private var lines: [(text: String, step: Int)] = []
  private var arguments: [String: String]
  /// After the last step.
  private(set) var place: StepPlace

  /// - Parameter variables: for the steps, but not for the image.
  init(_ recipe: Recipe, from image: String, place: StepPlace, variables: [String: String]) {
    self.place = place
    arguments = variables.filter { Recipe.isVariableName($0.key) }
    let names = arguments.keys.sorted().map { "ARG " + $0 }
    let preparation =
      String(decoding: PackageResources.prepare_sh, as: UTF8.self) + (Recipe.script(addingUser: "user") ?? "")
    let start = ["FROM " + image] + names + (recipe.isForced ? [Self.cacheBreak] : [])
    add(start + ["USER root", "WORKDIR /", "RUN " + ["/bin/sh", "-c", preparation].json.text()], step: 0)
    if let directory = place.directory { add(["WORKDIR " + directory.quotedLiterally], step: 0) }
    add(["USER " + place.user], step: 0)
    for (index, step) in recipe.steps.enumerated() {
      add((step.isForced ? [Self.cacheBreak] : []) + instructions(step.action), step: index + 1)
    }
  }

  private static var cacheBreak: String { "ARG AETHER_BUILD=" + Hex.encode(SecureRandom.bytes(8)) }

  private var text: String { lines.map { $0.text + "\n" }.joined() }
  var digest: String { Hex.encode(Digest.sha256(text.utf8).prefix(8)) }

  /// For the image builder.
  var options: JSON {
    [
      "containerfile": .string(text), "file": .string(Self.fileName),
      "arguments": .object(JSONObject(arguments.map { ($0, .string($1)) })),
    ]
  }

  /// - Parameter message: of the builder, which may begin with `FILE:LINE: `.
  func locate(_ message: String) -> (step: Int?, message: String) {
    let parts = message.split(separator: ":", maxSplits: 2)
    guard parts.count == 3, parts[0] == Self.fileName, let line = Int(parts[1]), lines.indices.contains(line - 1) else {
      return (nil, message)
    }
    return (lines[line - 1].step, String(parts[2].dropFirst()))
  }

  private mutating func add(_ texts: [String], step: Int) { lines += texts.map { ($0, step) } }

  private mutating func instructions(_ action: Recipe.Action) -> [String] {
    switch action {
    case .run(let command, let user):
      let shell = (place.directory == nil ? "cd 2>/dev/null; " : "") + Self.shell
      let run = "RUN " + ["/bin/sh", "-c", shell, "sh", command].json.text()
      return user.map { ["USER " + $0, run, "USER " + place.user] } ?? [run]
    case .copy(let copy):
      let paths = [copy.source.quotedLiterally, place.absolute(copy.destination).quotedWithVariables()]
      let mode = copy.mode.map { " --chmod=" + $0 } ?? ""
      return ["COPY --from=\(copy.files) --chown=\(copy.owner ?? place.user)\(mode) \(paths.json.text())"]
    case .environment(let pairs):
      var texts: [String] = []
      for (name, value) in pairs {
        var scalars = String.UnicodeScalarView()
        for scalar in value.quotedWithVariables().unicodeScalars {
          scalars += scalar == "\n" ? Array("${\(Self.lineFeed)}".unicodeScalars) : [scalar]
        }
        if value.utf8.contains(10), arguments.updateValue("\n", forKey: Self.lineFeed) == nil {
          texts.append("ARG " + Self.lineFeed)
        }
        texts.append("ENV \(name)=\(scalars)")
      }
      return texts
    case .directory(let path):
      let absolute = place.absolute(path)
      place.directory = absolute
      return ["WORKDIR " + absolute.quotedWithVariables()]
    case .user(let name):
      place.user = name
      let adding = Recipe.script(addingUser: name).map { ["USER root", "RUN " + ["/bin/sh", "-c", $0].json.text()] }
      return (name == "user" ? [] : adding ?? []) + ["USER " + name]
    }
  }
}
