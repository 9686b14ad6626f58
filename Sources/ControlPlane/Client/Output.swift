import Arguments
import CommonSchema
import Glibc
import JSON
import Model
import System
import YAML

/// Output formats of results.
public enum OutputForm: String, CaseIterable {
  case table, wide, json, yaml, name

  public static let option = Option.value(
    "output", "o", "FORMAT", "Output format", default: "table", choices: OutputForm.allCases.map(\.rawValue))

  public init(_ arguments: ParsedArguments) {
    self = arguments.value("output").flatMap(OutputForm.init(rawValue:)) ?? .table
  }
}

/// The output could not be written.
public enum OutputFailure: Error, Equatable {
  /// The reader closed the pipe, as `head` does when it has enough.
  case readerGone
  /// errno of write(2), such as that of a full disk.
  case system(Int32)

  /// The exit status of a program killed by SIGPIPE, so that scripts see the usual behaviour.
  public static let readerGoneStatus: Int32 = 128 + SIGPIPE
}

public enum Output {
  /// Prints text. On a terminal, control characters are removed, wherever the text comes from.
  public static func write(_ text: String, to descriptor: Int32 = STDOUT_FILENO) throws(OutputFailure) {
    var plain = PlainStream()
    let bytes = Array(text.utf8)
    try write(isatty(descriptor) == 1 ? plain.plain(bytes) + plain.end() : bytes, to: descriptor)
  }

  /// Prints the lines of a stream as they arrive.
  ///
  /// - Parameter filter: `nil`: unfiltered.
  public static func write<Pieces: AsyncSequence<[UInt8], Failure>, Failure: Error>(
    _ pieces: Pieces, _ filter: PlainStream?
  ) async throws {
    var filter = filter
    for try await piece in pieces { try write(filter?.plain(piece) ?? piece) }
    if let rest = filter?.end(), !rest.isEmpty { try write(rest) }
  }

  /// Writes raw bytes.
  public static func write(_ bytes: [UInt8], to descriptor: Int32 = STDOUT_FILENO) throws(OutputFailure) {
    var offset = 0
    while offset < bytes.count {
      let count = bytes.withUnsafeBytes {
        Glibc.write(descriptor, $0.baseAddress?.advanced(by: offset), $0.count - offset)
      }
      if count > 0 {
        offset += count
        continue
      }
      switch errno {
      case EINTR: continue
      case EAGAIN:
        var ready = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        poll(&ready, 1, 1000)
      case EPIPE: throw .readerGone
      case let code: throw .system(code)
      }
    }
  }

  /// Ends the program as soon as the reader of its output has gone, even if there is nothing to print: for commands that
  /// wait for new lines, as in `aether logs -f X | grep -q ready`.
  public static func endWithReader() {
    try? Thread.start(name: "output-reader") {
      // Without wanted events, poll(2) returns only for errors: the other end of a pipe or socket is closed.
      var output = pollfd(fd: STDOUT_FILENO, events: 0, revents: 0)
      while poll(&output, 1, -1) < 0, errno == EINTR {}
      if output.revents & Int16(POLLERR) != 0 { exitProcess(OutputFailure.readerGoneStatus) }
    }
  }

  /// Prints a message on standard error. A failure to print it is ignored.
  public static func error(_ text: String) {
    try? write(Array("aether: \(Readable.plain(text))\n".utf8), to: STDERR_FILENO)
  }

  /// Prints resources in the selected format.
  ///
  /// - Parameter asList: whether JSON shows a list even for one resource.
  public static func resources(
    _ items: [JSON], _ kind: KindDescription, _ form: OutputForm, asList: Bool = true
  ) throws(OutputFailure) {
    if items.isEmpty, form == .table || form == .wide {
      error("no \(kind.plural)")
    } else {
      try write(form.text(of: items, kind, asList: asList, now: .now()))
    }
  }
}

extension OutputForm {
  /// Formats resources.
  ///
  /// - Parameter asList: whether JSON shows a list even for one resource.
  public func text(of items: [JSON], _ kind: KindDescription, asList: Bool, now: Timestamp) -> String {
    switch self {
    case .json:
      let value: JSON = !asList && items.count == 1 ? items[0] : ["items": .array(items)]
      return value.text(.pretty) + "\n"
    case .yaml: return YAML.text(documents: items)
    case .name:
      return items.map { "\(kind.singular) \(V1.Resource($0).metadata.name)\n" }.joined()
    case .table, .wide: return kind.table(items, isWide: self == .wide, hasKind: false, now: now).text
    }
  }
}
