import JSON
import Node

/// Names on which a node and its guests agree.
public enum InGuest {
  public static let cell = "work"
  /// The label that tells the runs of a process apart.
  public static let run = "run"
  public static let identity = "/run/identity"
  /// Has these files of /etc.
  public static let etc = "/run/etc"
  public static let etcFiles = ["hostname", "hosts", "resolv.conf"]
  /// Of a guest's message, which takes many times as much when it is decoded.
  public static let messageBytesMax = 4 << 20
}

extension Wire.ProcessRequest {
  public init(_ process: ProcessConfiguration, in container: String) {
    self.init(
      configuration: process.json.bytes(), secrets: process.secrets, inherited: UInt32(process.inherited.rawValue),
      container: container)
    if case .bytes(let bytes) = process.input { input = bytes }
  }

  public func process() throws(NodeError) -> ProcessConfiguration {
    guard var process = ProcessConfiguration(bytes: configuration) else {
      throw .invalid(field: "configuration", message: "cannot be read")
    }
    process.secrets = secrets
    process.inherited = .init(rawValue: UInt8(truncatingIfNeeded: inherited))
    if let input { process.input = .bytes(input) }
    return process
  }
}

extension Wire.ProcessReport {
  public init(_ status: ProcessStatus) {
    self.init(
      id: status.configuration.id, run: status.configuration.labels[InGuest.run] ?? "", pid: status.innerPid,
      exit: status.state.exitReason.map { Wire.Exit($0) }, droppedBytes: status.logBytesDropped)
  }
}

extension Wire.Exit {
  public init(_ exit: ExitReason) {
    self.init()
    reason =
      switch exit {
      case .code(let code): .code(code)
      case .signal(let signal): .signal(signal)
      case .outOfMemory(.process(let bytes)): .processMemory(bytes)
      case .outOfMemory(.cell(let bytes)): .cellMemory(bytes)
      case .outOfMemory(.node): .machineMemory(.init())
      case .startFailed, .cellLost: nil
      }
  }

  public var exitReason: ExitReason {
    switch reason {
    case .code(let code): .code(code & 0xff)
    case .signal(let signal): .signal(signal & 0x7f)
    case .processMemory(let bytes): .outOfMemory(.process(bytes: bytes))
    case .cellMemory(let bytes): .outOfMemory(.cell(bytes: bytes))
    case .machineMemory: .outOfMemory(.node)
    case nil: .cellLost
    }
  }
}

extension Wire.Failure {
  public init(_ error: NodeError) {
    self.init(code: error.code, text: error.description)
    switch error {
    case .invalid(let field, let message), .unavailable(let field, let message): (subject, text) = (field, message)
    case .failed(let step, let object, let errno): (subject, text, number) = (object, step, errno)
    case .processExists(let id), .noSuchProcess(let id): subject = id
    default: break
    }
  }

  public var error: NodeError {
    let (subject, text) = (subject.utf8.printable(300), text.utf8.printable(1000))
    return switch code {
    case "invalid": .invalid(field: subject, message: text)
    case "unavailable": .unavailable(feature: subject, reason: text)
    case "failed": .failed(step: text, subject: subject, errno: number)
    case "exists": .processExists(subject)
    case "notFound": .noSuchProcess(subject)
    default: .supervisor(text)
    }
  }
}

extension Collection<UInt8> {
  /// The start of a guest's text, without control characters.
  public func printable(_ limit: Int) -> String {
    String(decoding: prefix(limit).map { Swift.max($0, 32) }, as: UTF8.self)
  }
}
