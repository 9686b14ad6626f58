import Automata
import JSON

/// A script error, as the status of an automaton shows it.
public struct ScriptFailure: Sendable, Equatable {
  /// The number of bytes that are kept of a title or a message. Scripts choose their messages, and both are stored in
  /// every snapshot record.
  private static let bytesMax = 2048

  /// The title of the script, for example `on_enter of heating`.
  public var script: String
  /// The line in the script, from 1, or 0 if it is unknown.
  public var line: Int
  /// The message, preceded by script and line if they are known.
  public var message: String

  public init(script: String, line: Int, message: String) {
    self.script = script
    self.line = line
    self.message = message
  }

  init(_ error: EngineFault, in model: Automaton) {
    let title = error.place.title(model.name(of: error.place.owner))
    script = String(decoding: title.prefix(Self.bytesMax), as: UTF8.self)
    line = Int(error.fault.line)
    message = String(decoding: error.fault.message.prefix(Self.bytesMax), as: UTF8.self)
  }

  public var text: String { message.hasPrefix(script) ? message : "\(script): \(message)" }

  /// The form in a snapshot record: a JSON object with the members that an `error` line of a trace has for these values.
  var encoded: [UInt8] {
    let json: JSON = ["in": .string(script), "line": .integer(Int64(line)), "message": .string(message)]
    return json.bytes()
  }

  /// Decodes `encoded`, or a whole `error` line as earlier versions stored it. Returns `nil` for anything else, such as
  /// a long line that they cut off.
  init?(encoded bytes: [UInt8]) {
    guard let json = try? JSON.parse(bytes), let script = json["in"]?.stringValue,
      let line = json["line"]?.integerValue, let message = json["message"]?.stringValue
    else { return nil }
    self.init(script: script, line: Int(clamping: line), message: message)
  }
}
