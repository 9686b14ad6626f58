import JSON

/// Something that a model can have done.
struct Tool: Sendable {
  struct Parameter {
    var name: String
    var type: String
    var summary: String
    var isRequired: Bool

    static func required(_ name: String, _ summary: String) -> Self {
      Self(name: name, type: "string", summary: summary, isRequired: true)
    }
    static func optional(_ name: String, _ type: String, _ summary: String) -> Self {
      Self(name: name, type: type, summary: summary, isRequired: false)
    }
  }

  struct Call {
    var id: JSON
    var arguments: JSON
    var workspace: Workspace
    /// Shows the model an image with the result.
    var show: ([UInt8]) throws -> Void = { _ in }

    var agent: Agent { workspace.agent }
    subscript(name: String) -> JSON? { arguments[name].flatMap { $0.isNull ? .none : $0 } }
  }

  static let resultBytesMax = 32 << 10
  /// Those that leave it to the kernel when their files are written.
  static let writing = ["cmd.run"]

  var name: String
  var summary: String
  /// The JSON Schema of its arguments, which the model is shown.
  var schema: JSON
  /// `nil`: whoever wrote the schema checks the arguments.
  private var parameters: [Parameter]?
  var body: @Sendable (Call) throws -> String

  /// A tool that somebody else has described.
  init(_ name: String, _ summary: String, schema: JSON, body: @escaping @Sendable (Call) throws -> String) {
    (self.name, self.summary, self.schema, self.body) = (name, summary, schema, body)
  }

  init(_ name: String, _ summary: String, _ parameters: [Parameter], body: @escaping @Sendable (Call) throws -> String)
  {
    let schema: JSON = [
      "type": "object", "required": .array(parameters.filter(\.isRequired).map { .string($0.name) }),
      "properties": .object(
        JSONObject(parameters.map { ($0.name, ["type": .string($0.type), "description": .string($0.summary)]) })),
    ]
    self.init(name, summary, schema: schema, body: body)
    self.parameters = parameters
  }

  var json: JSON { ["name": .string(name), "description": .string(summary), "inputSchema": schema] }

  static func enabled(by configuration: Configuration) -> [Tool] {
    let names = configuration.tools["enabled"]
    return (files + [command, request]).filter { names == nil || names.words.contains($0.name) } + ofNode(configuration)
  }

  /// Providers take only letters, digits, `_` and `-`.
  static func wireName(_ name: String) -> String {
    name.isEmpty
      ? "_" : String(name.prefix(64).map { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") ? $0 : "_" })
  }

  static func run(_ json: JSON, in workspace: Workspace) throws -> (text: String, images: [JSON]) {
    let (name, configuration) = (json["name"].text, workspace.agent.configuration)
    guard
      let tool = enabled(by: configuration).first(where: { $0.name == name }) ?? served(named: name, by: configuration)
    else {
      let names = try offered(to: workspace.agent).map(\.name)
      throw Failure("there is no tool \(name); accepted: \(names.joined(separator: ", "))")
    }
    if json["is_cut"] == true {
      throw Failure("the call reached the limit of tokens for one answer and was not run; send less at a time")
    }
    guard let given = json["args"]?.objectValue else { throw refusal(ofArguments: json["args"].text) }
    let arguments = unquoted(given, for: tool.schema)
    var images: [JSON] = []
    let call = Call(id: json["id"] ?? "", arguments: .object(arguments), workspace: workspace) {
      images.append(try Images(of: workspace.agent).store($0))
    }
    if let names = tool.parameters?.map(\.name), let unknown = arguments.names.first(where: { !names.contains($0) }) {
      throw Failure("there is no argument \(unknown); accepted: \(names.joined(separator: ", "))")
    }
    for parameter in tool.parameters ?? [] {
      switch (call[parameter.name], parameter.type) {
      case (.string, "string"), (.integer(1...1_000_000_000), "integer"), (.bool, "boolean"), (.object, "object"): break
      case (.none, _) where !parameter.isRequired: break
      case (.none, _): throw Failure("the argument \(parameter.name) is missing")
      default: throw Failure("the argument \(parameter.name) must be of type \(parameter.type): \(parameter.summary)")
      }
    }
    if tool.parameters != nil, configuration.tools["approval"] != nil { try askNode(about: tool.name, call) }
    let text = try tool.body(call)
    return (text, images)
  }

  /// The start and the end of a long text.
  static func shortened(_ text: String) -> String {
    text.utf8.count > resultBytesMax + 1024 ? text.clipped(to: resultBytesMax) : text
  }
}
