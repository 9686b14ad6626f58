import JSON

/// The versions of Kubernetes' protocol for exec and attach. Version 3 adds the terminal's size, 4 the exit code, and 5
/// the end of input in a WebSocket.
struct CommandProtocol {
  static let version5 = "v5.channel.k8s.io"
  /// Preferred first.
  static let overSPDY = ["v4.channel.k8s.io", "v3.channel.k8s.io", "v2.channel.k8s.io", "channel.k8s.io"]
  static let overWebSocket = [
    version5, "v4.channel.k8s.io", "v4.base64.channel.k8s.io", "channel.k8s.io", "base64.channel.k8s.io",
  ]

  enum Outcome {
    case exited(Int64)
    case failed(String)
  }

  let version: Int

  init(_ name: String?) { version = name.flatMap { Int($0.prefix(2).dropFirst()) } ?? 1 }

  /// The content of the error stream: a `Status` of Kubernetes, or before version 4 only the text of a failure.
  func report(_ outcome: Outcome) -> [UInt8] {
    let status: JSON =
      switch outcome {
      case .exited(0): ["metadata": [:], "status": "Success"]
      case .exited(let code):
        [
          "metadata": [:], "status": "Failure", "reason": "NonZeroExitCode",
          "message": .string("command terminated with non-zero exit code: \(code)"),
          "details": ["causes": [["reason": "ExitCode", "message": .string("\(code)")]]],
        ]
      case .failed(let reason):
        ["metadata": [:], "status": "Failure", "reason": "InternalError", "message": .string(reason), "code": 500]
      }
    return version >= 4 ? status.bytes() : Array((status["message"]?.stringValue ?? "").utf8)
  }
}

/// Finds the sizes in the resize stream, a sequence of objects such as `{"Width":80,"Height":24}`.
struct TerminalSizes {
  private static let objectBytesMax = 256

  private var object: [UInt8] = []

  /// - Returns: the last size that these bytes complete. What is not a size is skipped.
  mutating func take(_ bytes: [UInt8]) -> (columns: UInt16, rows: UInt16)? {
    var last: (UInt16, UInt16)?
    for byte in bytes {
      if byte == UInt8(ascii: "{") { object = [] }
      if object.count < Self.objectBytesMax { object.append(byte) }
      guard byte == UInt8(ascii: "}"), let size = try? JSON.parse(exchange(&object, with: [])) else { continue }
      // Go's decoder ignores case, and clients rely on that.
      func number(_ name: String) -> UInt16? {
        (size[name] ?? size[name.lowercased()])?.integerValue.flatMap { UInt16(exactly: $0) }
      }
      if let columns = number("Width"), let rows = number("Height") { last = (columns, rows) }
    }
    return last
  }
}
