import JSON
import Linux
import Model

/// Collects what one restic process prints, and turns it into results, warnings and an error.
struct ResticOutput {
  /// What a line means for the user.
  enum Event: Equatable {
    case progress(JSON)
    /// restic has met an error, and will try again.
    case retry(String)
  }

  private static let errorLinesMax = 6
  private static let lineBytesMax = 400

  /// The lines of JSON, except for those about the progress.
  private(set) var documents: [JSON] = []
  private var errors: [String] = []

  mutating func take(_ line: [UInt8], isError: Bool) -> Event? {
    if let json = try? JSON.parse(line, limits: JSONLimits(depthMax: 128, sizeMax: 1 << 30)) {
      if json["message_type"] == "status" { return .progress(json) }
      documents.append(json)
      if let message = json["message"]?.stringValue, isError { noteError(message) }
      return nil
    }
    guard isError, !line.isEmpty else { return nil }
    let text = String(decoding: line.prefix(Self.lineBytesMax), as: UTF8.self)
    if !Self.isStackFrame(text) { noteError(text) }
    // Such a line reads "OPERATION returned error, retrying after DELAY: REASON".
    guard let marker = text.firstRange(of: "retrying after "),
      let colon = text[marker.upperBound...].firstRange(of: ": ")
    else { return nil }
    return .retry(String(text[colon.upperBound...]))
  }

  /// Returns whether a line is part of a Go stack trace, which would push the reason for an error out of its message.
  private static func isStackFrame(_ line: String) -> Bool {
    let isFunction = !line.contains(" ") && ["github.com/", "main.", "runtime."].contains(where: line.hasPrefix)
    let isSourceLine = line.hasPrefix("\t") && (line.contains(".go:") || line.contains(".s:"))
    return isFunction || isSourceLine
  }

  private mutating func noteError(_ text: String) {
    let oneLine = text.split(whereSeparator: \.isNewline).joined(separator: " ")
    errors = errors.suffix(Self.errorLinesMax - 1) + [oneLine]
  }

  /// Returns the error of a command that has ended, or `nil` if it has succeeded.
  ///
  /// - Parameter accepted: An exit status that counts as success if restic has named the files that it skipped.
  func failure(of command: String, exit: Pidfd.Exit?, accepting accepted: Int32) -> APIError? {
    let hasNamedSkippedFiles = documents.contains { $0["message_type"] == "error" }
    if exit == .code(0) || (exit == .code(accepted) && hasNamedSkippedFiles) { return nil }
    let text = errors.isEmpty ? "it was killed" : errors.joined(separator: " ")
    // restic 0.14 has no separate exit statuses for these causes.
    var cause: APIError.Cause?
    if text.contains("repository is already locked") {
      cause = .locked
    } else if text.contains("Is there a repository") {
      cause = .neverCreated
    } else if text.contains("no space left") {
      cause = .diskFull
    }
    return APIError(.unavailable, "restic \(command): \(text)", cause: cause)
  }
}
