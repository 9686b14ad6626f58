import JSON

/// `COPY` or `ADD`.
public struct CopyStep: Sendable, Equatable {
  /// A here-document.
  public struct Text: Sendable, Equatable {
    public var name: String
    public var contents: String
  }

  /// The stage or image; `nil`: the context.
  public var from: String?
  /// Paths there, with wildcards.
  public var sources: [String] = []
  public var remoteSources: [RemoteSource] = []
  public var texts: [Text] = []
  /// Absolute.
  public var destination: String
  /// The destination is written as a folder.
  public var isIntoFolder: Bool
  /// `USER` or `USER:GROUP`
  public var owner: String?
  public var mode: ModeChange?
  /// Archives among `sources`.
  public var unpacks = false
  /// `--parents`
  public var keepsParents = false
  private var excluded: [String] = []

  public init(sources: [String], destination: String, isIntoFolder: Bool) {
    self.sources = sources
    self.destination = destination
    self.isIntoFolder = isIntoFolder
  }

  /// `--exclude`, relative to each source.
  public var exclusions: IgnoreRules { excluded.reduce(into: IgnoreRules()) { $0.add($1) } }

  /// For the key of the cache, besides the files that are copied.
  public var description: JSON {
    [
      "copy": JSON(sources), "texts": JSON(texts.flatMap { [$0.name, $0.contents] }), "excluded": JSON(excluded),
      "to": JSON([destination, owner ?? "", mode?.text ?? ""]),
      "options": .array([.bool(isIntoFolder), .bool(unpacks), .bool(keepsParents)] + remoteSources.map(\.description)),
    ]
  }

  init(_ instruction: Instruction, _ stage: StageState, _ expansion: inout Expansion) throws(ContainerfileError) {
    var words = instruction.list ?? instruction.words
    guard words.count >= 2 else { throw ContainerfileError("write \(instruction.keyword.name) SOURCE… DESTINATION") }
    let last = try expansion.word(words.removeLast())
    let end = last.scalars.split(separator: "/", omittingEmptySubsequences: false).last ?? []
    self.init(sources: [], destination: stage.absolute(last), isIntoFolder: ["", ".", ".."].contains(String(end)))
    unpacks = instruction.keyword == .add
    let markers = Set(instruction.documents.flatMap { $0.marker.split(separator: " ") })
    for word in words where !markers.contains(word[...]) {
      let source = try expansion.word(word)
      if instruction.keyword == .add, let remote = try RemoteSource(source) {
        remoteSources.append(remote)
      } else {
        sources.append(source)
      }
    }
    for document in instruction.documents {
      texts.append(
        Text(name: document.name, contents: document.expands ? try expansion.document(document.text) : document.text))
    }
    for option in instruction.options { try read(option.name, try expansion.word(option.value)) }
  }

  private mutating func read(_ option: String, _ value: String) throws(ContainerfileError) {
    func flag() throws(ContainerfileError) -> Bool {
      guard let flag = Bool(value) else {
        throw ContainerfileError("--\(option) is \(value.quoted); accepted: true, false")
      }
      return flag
    }
    switch option {
    case "from":
      guard !value.isEmpty else { throw ContainerfileError("--from is empty; accepted: a stage or an image") }
      from = value
    case "chown": owner = value.isEmpty ? nil : value
    case "chmod":
      mode = ModeChange(value)
      guard mode != nil else {
        throw ContainerfileError("--chmod is \(value.quoted); accepted: such as 755 or u=rwX,go=rX")
      }
    case "exclude": excluded.append(value)
    case "parents": keepsParents = try flag()
    case "unpack":
      unpacks = try flag()
      for index in remoteSources.indices { remoteSources[index].unpacks = unpacks }
    case "checksum":
      guard !value.isEmpty else { return }
      guard remoteSources.count == 1, sources.isEmpty, texts.isEmpty else {
        throw ContainerfileError("--checksum needs exactly one source, which is a URL or a repository")
      }
      try remoteSources[0].require(checksum: value)
    case "keep-git-dir":
      guard try flag() else { return }
      guard remoteSources.contains(where: { $0.repository != nil }) else {
        throw ContainerfileError("--keep-git-dir needs a repository, whose URL ends with .git")
      }
      for index in remoteSources.indices { remoteSources[index].keepGitFolder() }
    // `--link` asks for another way of caching, not for other files.
    default: _ = try flag()
    }
  }
}

/// The argument of chmod(1): octal, or clauses such as `u=rwX,go-w`.
public struct ModeChange: Sendable, Equatable {
  let text: String

  init?(_ text: String) {
    self.text = text
    if changed(0, isFolder: false) == nil { return nil }
  }

  static func octal(_ text: String) -> UInt32? {
    guard text.first?.isNumber == true else { return nil }
    return UInt32(text, radix: 8).flatMap { $0 <= 0o7777 ? $0 : nil }
  }

  public func apply(to mode: UInt32, isFolder: Bool) -> UInt32 { changed(mode, isFolder: isFolder) ?? mode }

  private func changed(_ mode: UInt32, isFolder: Bool) -> UInt32? {
    if let mode = Self.octal(text) { return mode }
    guard text.utf8.count <= 64 else { return nil }
    let classes: [Character: UInt32] = ["u": 0o4700, "g": 0o2070, "o": 0o1007, "a": 0o7777]
    var mode = mode
    for clause in text.split(separator: ",", omittingEmptySubsequences: false) {
      let who = clause.prefix { classes[$0] != nil }
      let mask = who.isEmpty ? 0o7777 : who.reduce(0) { $0 | (classes[$1] ?? 0) }
      let rights: [Character: UInt32] = [
        "r": 0o444, "w": 0o222, "x": 0o111, "X": isFolder || mode & 0o111 != 0 ? 0o111 : 0, "s": 0o6000, "t": 0o1000,
      ]
      var rest = clause.dropFirst(who.count)
      repeat {
        guard let operation = rest.popFirst(), "+-=".contains(operation) else { return nil }
        let letters = rest.prefix { rights[$0] != nil }
        let bits = letters.reduce(0) { $0 | (rights[$1] ?? 0) } & mask
        mode = operation == "-" ? mode & ~bits : (operation == "=" ? mode & ~mask : mode) | bits
        rest = rest.dropFirst(letters.count)
      } while !rest.isEmpty
    }
    return mode
  }
}

extension Instruction {
  /// The stages and images that it reads, as they are written.
  public var origins: [String] {
    options.compactMap { option in
      guard option.name == "mount" else { return option.name == "from" ? option.value : nil }
      return option.value.split(separator: ",").first { $0.hasPrefix("from=") }.map { String($0.dropFirst(5)) }
    }
  }
}
