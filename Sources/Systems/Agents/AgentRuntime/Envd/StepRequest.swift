import JSON

/// The body of `POST /step`, which starts or polls one command of a template's build.
struct StepRequest {
  /// Identifies the step. A request with the ID of the current step polls it.
  let id: String
  let command: String
  /// Whether the command runs in a login shell.
  let isLogin: Bool
  let user: String?
  let directory: String?
  let environment: [String: String]

  init(json: JSON) throws {
    guard let id = json["id"]?.stringValue, let command = json["command"]?.stringValue else {
      throw Failure("the step lacks its id or its command")
    }
    self.id = id
    self.command = command
    isLogin = try json.flag("isLogin") ?? false
    user = try json.string("user")
    directory = try json.string("directory")
    environment = try json.variables("environment")
  }
}
