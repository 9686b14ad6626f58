/// A mistake in a Containerfile or in a list of ignored files.
public struct ContainerfileError: Error, Sendable, Equatable {
  public var message: String
  /// From 1; `nil`: the whole file.
  public var line: Int?

  public init(_ message: String, line: Int? = nil) {
    self.message = message
    self.line = line
  }

  public func description(in file: String) -> String { "\(file)\(line.map { ":\($0)" } ?? ""): \(message)" }
}

/// A Containerfile or Dockerfile, divided into stages (https://docs.docker.com/reference/dockerfile/). Variables are
/// not expanded yet.
public struct Containerfile: Sendable, Equatable {
  public struct Stage: Sendable, Equatable {
    public var from: Instruction
    /// The image or earlier stage.
    public var base: String
    /// In lower case.
    public var name: String?
    public var instructions: [Instruction] = []
  }

  public static let bytesMax = 1 << 20
  static let instructionsMax = 2000

  /// Continues lines, and takes the meaning from the next character: `\` or a backtick.
  public let escape: Unicode.Scalar
  /// The `ARG` before the first stage.
  public private(set) var arguments: [Instruction] = []
  public private(set) var stages: [Stage] = []

  public init(_ text: String) throws(ContainerfileError) {
    guard text.utf8.count <= Self.bytesMax else { throw Self.tooLarge }
    var reader = try InstructionReader(text)
    escape = reader.escape
    var count = 0
    while let instruction = try reader.next() {
      count += 1
      guard count <= Self.instructionsMax else {
        throw instruction.error("there are more than \(Self.instructionsMax) instructions")
      }
      if instruction.keyword == .from {
        try addStage(instruction)
      } else if !stages.isEmpty {
        stages[stages.count - 1].instructions.append(instruction)
      } else if instruction.keyword == .arg {
        arguments.append(instruction)
      } else {
        throw instruction.error("only ARG may come before the first FROM")
      }
    }
    guard !stages.isEmpty else { throw ContainerfileError("there is no FROM") }
  }

  private mutating func addStage(_ from: Instruction) throws(ContainerfileError) {
    let words = from.words
    guard words.count == 1 || (words.count == 3 && words[1].lowercased() == "as") else {
      throw from.error("write FROM IMAGE, or FROM IMAGE AS NAME; a comment needs a line of its own")
    }
    let name = words.count == 3 ? words[2].lowercased() : nil
    if let name {
      guard name.first?.isLetter == true, name.allSatisfy({ $0.isLetter || $0.isNumber || "-_.".contains($0) }) else {
        throw from.error("the name of a stage starts with a letter, and has letters, digits and - _ .")
      }
      if let other = stages.first(where: { $0.name == name }) {
        throw from.error("the stage in line \(other.from.line) is named \(name), too")
      }
    }
    stages.append(Stage(from: from, base: words[0], name: name))
  }

  /// The position of the stage with that name.
  public func stage(named name: String) -> Int? { stages.firstIndex { $0.name == name.lowercased() } }

  private static let tooLarge = ContainerfileError("it is larger than \(bytesMax >> 20) MiB")

  /// Decodes a file: UTF-8, or UTF-16 as Windows PowerShell writes it. What is not valid UTF-8 is replaced, and then
  /// accepted in comments only.
  public static func text(of bytes: [UInt8]) throws(ContainerfileError) -> String {
    guard bytes.count <= bytesMax else { throw tooLarge }
    let isLittleEndian = bytes.starts(with: [0xFF, 0xFE])
    guard isLittleEndian || bytes.starts(with: [0xFE, 0xFF]) else { return String(decoding: bytes, as: UTF8.self) }
    let units = stride(from: 2, to: bytes.count - 1, by: 2).map { index in
      UInt16(bytes[isLittleEndian ? index + 1 : index]) << 8 | UInt16(bytes[isLittleEndian ? index : index + 1])
    }
    return String(decoding: units, as: UTF16.self)
  }
}

/// Text as code points: a `Character` would join a quote or a slash with an accent that follows it.
typealias Scalars = ArraySlice<Unicode.Scalar>

extension String {
  init(_ scalars: Scalars) { self.init(UnicodeScalarView(scalars)) }

  var scalars: Scalars { Array(unicodeScalars)[...] }

  /// Without a byte order mark, and without the ends of lines, be they LF or CRLF.
  var lines: [Scalars] {
    scalars.drop { $0 == "\u{FEFF}" }.split(separator: "\n", omittingEmptySubsequences: false)
      .map { $0.last == "\r" ? $0.dropLast() : $0 }
  }

  /// What comes before the first `separator`, and what follows it.
  func divided(at separator: Unicode.Scalar) -> (name: String, value: String?) {
    let all = scalars
    guard let index = all.firstIndex(of: separator) else { return (self, nil) }
    return (String(all[..<index]), String(all[(index + 1)...]))
  }

  /// For messages.
  var quoted: String { "\"\(String(scalars.prefix(80)))\"" }
}

extension Unicode.Scalar {
  var isBlank: Bool { self == " " || ("\t"..."\r").contains(self) }
  var isDigit: Bool { ("0"..."9").contains(self) }
  var isInName: Bool { self == "_" || isDigit || properties.isAlphabetic }
}

extension Scalars {
  var trimmed: Scalars {
    var rest = drop(while: \.isBlank)
    while rest.last?.isBlank == true { rest.removeLast() }
    return rest
  }
}
