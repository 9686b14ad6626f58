import Glibc
import JSON
import Model
import Substitution
import YAML

/// One file of manifests. Its first document may be a header with `variables` and `include`.
struct ManifestFile {
  /// Far above the size of an apply, since `get` prints statuses and indentation, which are not sent.
  private static let sizeMax = 128 << 20

  var path: String
  var bytes: [UInt8]
  /// Without the header.
  var documents: [YAMLDocument]
  /// Whether its only document is all that it has.
  var isWhole: Bool
  /// Those of its header, with their defaults; `nil`: `$` means nothing in this file.
  var variables: [String: String?]?
  var includes: [YAMLNode] = []

  init(_ path: String, roundsIntegers: Bool) throws(APIError) {
    self.path = path
    bytes = try File.read(path, sizeMax: ManifestFile.sizeMax) ?? []
    do { documents = try ManifestFile.parse(bytes, roundsIntegers: roundsIntegers) } catch {
      let lines = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
      let line = String(decoding: lines.dropFirst(max(0, error.position.line - 1)).first ?? [], as: UTF8.self)
      let advice = line.contains("${") ? "; inside [ ] and { }, a value with ${NAME} needs quotes" : ""
      throw APIError(.invalid, "\(path):\(error)\(advice)")
    }
    isWhole = documents.count == 1
    if let late = documents.dropFirst().first(where: { ManifestFile.header($0) != nil }) {
      throw fault(late.root, "variables and include belong in the first document of a file")
    }
    guard let header = documents.first.flatMap(ManifestFile.header) else { return }
    documents.removeFirst()
    for member in header {
      switch (member.name, member.value.content) {
      case ("variables", _): variables = try declarations(member.value)
      case ("include", .sequence(let items)): includes = items
      case ("include", _): includes = [member.value]
      default:
        throw fault(member.value, "\(member.name.prefix(80)) is not known in a header; accepted: variables, include")
      }
    }
  }

  /// Without empty documents.
  private static func parse(_ bytes: [UInt8], roundsIntegers: Bool) throws(YAMLError) -> [YAMLDocument] {
    // More generous than the daemon, since a short list with merge keys can declare thousands of resources.
    let limits = YAMLLimits(forByteCount: max(bytes.count, 8 << 20), roundsIntegers: roundsIntegers)
    let jsonLimits = JSONLimits(sizeMax: sizeMax, roundsIntegers: roundsIntegers)
    guard let json = try? JSON.parse(bytes, limits: jsonLimits), !json.isNull else {
      return try YAML.parse(bytes, limits: limits).filter { !$0.value.isNull }
    }
    // Only the YAML parser has positions, but it refuses or changes some JSON, such as U+007F and U+0085 in a string.
    if let documents = try? YAML.parse(bytes, limits: limits), documents.map(\.value) == [json] { return documents }
    return [YAMLDocument(root: YAMLNode(json, at: YAMLPosition(line: 1, column: 1)))]
  }

  func fault(_ node: YAMLNode, _ problem: String) -> APIError {
    APIError(.invalid, "\(path):\(node.position): \(problem)")
  }

  /// Formats of the systems have `variables`, too, but never without other members.
  private static func header(_ document: YAMLDocument) -> [YAMLNode.Member]? {
    guard case .mapping(let members) = document.root.content else { return nil }
    let names = Set(members.map(\.name))
    let isHeader = !names.isEmpty && names.isSubset(of: ["variables", "include", "includes", "vars"])
    return isHeader ? members : nil
  }

  private func declarations(_ node: YAMLNode) throws(APIError) -> [String: String?] {
    if node.value.isNull { return [:] }
    guard case .mapping(let members) = node.content else {
      throw fault(
        node, "variables is \(node.value.typeName); accepted: names with their defaults, such as {TAG: latest}")
    }
    var declared: [String: String?] = [:]
    for member in members {
      guard Interpolation.isName(member.name) else {
        throw fault(member.value, "the name of a variable has letters, digits and _, and does not start with a digit")
      }
      switch member.value.value {
      case .null: declared[member.name] = .some(nil)
      case .string(let text) where text.contains("${"):
        throw fault(
          member.value,
          "the default of \(member.name) cannot have variables; write ${\(member.name):-…} where it is used")
      case .string(let text): declared[member.name] = text
      case .integer, .bool: declared[member.name] = member.value.value.text()
      // As a number, the version 1.10 would be 1.1.
      default: throw fault(member.value, "the default of \(member.name) is not text; put it in quotes")
      }
    }
    return declared
  }
}

/// Finds the files of a command, with those that they include, and replaces their variables.
struct ManifestFiles {
  static let depthMax = 16
  static let countMax = 4096

  private struct Entry {
    var file: ManifestFile
    /// Its variables, and those of the files that include it.
    var declared: [String: String?] = [:]
    var depth = -1
  }

  private let variables: Variables
  private let roundsIntegers: Bool
  /// By real path.
  private var entries: [String: Entry] = [:]
  private var order: [String] = []
  private var used: Set<String> = []

  /// Each file once, after those that it includes.
  static func read(_ paths: [String], _ variables: Variables, roundsIntegers: Bool) throws(APIError) -> [ManifestFile] {
    var reader = ManifestFiles(variables: variables, roundsIntegers: roundsIntegers)
    for path in paths {
      for file in try files(in: path) { try reader.visit(file, inherited: [:], chain: []) }
    }
    var files: [ManifestFile] = []
    for case var entry? in reader.order.map({ reader.entries[$0] }) {
      for index in entry.file.documents.indices {
        entry.file.documents[index].root = try reader.interpolated(entry.file.documents[index].root, of: entry)
      }
      files.append(entry.file)
    }
    if variables.filed != nil || !variables.given.isEmpty, files.allSatisfy({ $0.variables == nil }) {
      throw APIError(
        .invalid, "no file declares variables; a file that does begins with the lines \"variables:\" and \"---\"")
    }
    let known = reader.used.union(files.flatMap { ($0.variables ?? [:]).keys })
    if let name = variables.given.keys.filter({ !known.contains($0) }).min() {
      throw APIError(
        .invalid, "--var \(name): no file has this variable; accepted: \(known.sorted().joined(separator: ", "))")
    }
    return files
  }

  private mutating func interpolated(_ node: YAMLNode, of entry: Entry) throws(APIError) -> YAMLNode {
    guard entry.file.variables != nil else {
      let text = entry.declared.isEmpty ? "" : node.value.text()
      if let name = entry.declared.keys.sorted().first(where: { text.contains("${\($0)}") }) {
        Output.error(
          "\(entry.file.path): ${\(name)} stays as it is, since this file does not begin with \"variables:\"")
      }
      return node
    }
    var names: Set<String> = []
    let result = try node.interpolated(in: entry.file.path) { [variables] name in
      names.insert(name)
      return variables.value(name, declared: entry.declared)
    }
    used.formUnion(names)
    return result
  }

  /// - Parameter chain: the files that include it, the outermost first.
  private mutating func visit(_ path: String, inherited: [String: String?], chain: [String]) throws(APIError) {
    let real = ManifestFiles.real(path)
    var entry =
      if let known = entries[real] { known } else {
        Entry(file: try ManifestFile(path, roundsIntegers: roundsIntegers))
      }
    // A file that is named, such as by its folder, and included as well gets the variables of the including file.
    guard chain.count > entry.depth else { return }
    let isNew = entry.depth < 0
    entry.depth = chain.count
    entry.declared = (entry.file.variables ?? [:]).merging(inherited) { own, outer in outer ?? own }
    entries[real] = entry
    for node in entry.file.includes {
      guard let name = try interpolated(node, of: entry).value.stringValue, !name.isEmpty, !name.utf8.contains(0) else {
        throw entry.file.fault(node, "include is not a path; accepted: files and folders, relative to this file")
      }
      let folder = String(path.reversed().drop { $0 != "/" }.reversed())
      let target = name.hasPrefix("/") ? name : folder.isEmpty && name == "-" ? "./-" : folder + name
      guard access(target, R_OK) == 0 else {
        throw entry.file.fault(node, "\(target) cannot be included: \(String(cString: strerror(errno)))")
      }
      let chain = chain + [path]
      // A folder may be the file's own.
      for file in try ManifestFiles.files(in: target) where file == target || ManifestFiles.real(file) != real {
        guard !chain.map(ManifestFiles.real).contains(ManifestFiles.real(file)) else {
          throw entry.file.fault(node, "the includes form a cycle: \((chain + [file]).joined(separator: " -> "))")
        }
        guard chain.count <= Self.depthMax, entries.count < Self.countMax else {
          throw entry.file.fault(node, "too many includes; accepted: \(Self.countMax) files, \(Self.depthMax) deep")
        }
        try visit(file, inherited: entry.declared, chain: chain)
      }
    }
    if isNew { order.append(real) }
  }

  private static func real(_ path: String) -> String {
    guard path != "-", let resolved = realpath(path, nil) else { return path }
    defer { free(resolved) }
    return String(cString: resolved)
  }

  private static func files(in path: String) throws(APIError) -> [String] {
    var status = stat()
    guard path != "-", stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFDIR else { return [path] }
    guard let folder = opendir(path) else { throw APIError(.invalid, "\(path): \(String(cString: strerror(errno)))") }
    defer { closedir(folder) }
    var names: [String] = []
    while let entry = readdir(folder) {
      let name = withUnsafeBytes(of: entry.pointee.d_name) { bytes in
        String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
      }
      // Lock files of Emacs, and what macOS writes beside files on foreign disks.
      if name.hasPrefix(".#") || name.hasPrefix("._") { continue }
      if name.hasSuffix(".yaml") || name.hasSuffix(".yml") || name.hasSuffix(".json") { names.append(name) }
    }
    return names.sorted().map { "\(path)/\($0)" }
  }
}
