import Automata
import AutomatonFiles
import AutomatonRuns
import AutomatonTools
import Bytes
import JSON

/// A request, or a source within one. Members that are null count as missing; those of a wrong type are refused.
struct Request {
  let json: JSON

  init(_ json: JSON) { self.json = json }

  subscript(name: String) -> JSON? { json[name].flatMap { $0.isNull ? nil : $0 } }

  func refusal(_ name: String, _ accepted: String) -> Refusal {
    Refusal("\"\(name)\" is \(self[name].map { String($0.text().prefix(60)) } ?? "missing"); accepted: \(accepted)")
  }

  // MARK: Members

  private func member<Value>(_ name: String, _ accepted: String, _ read: (JSON) -> Value?) throws(Refusal) -> Value? {
    guard let given = self[name] else { return nil }
    guard let value = read(given) else { throw refusal(name, accepted) }
    return value
  }

  func string(_ name: String) throws(Refusal) -> String? { try member(name, "text") { $0.stringValue } }
  func flag(_ name: String) throws(Refusal) -> Bool? { try member(name, "true, false") { $0.boolValue } }

  func integer(_ name: String, _ range: ClosedRange<Int64>) throws(Refusal) -> Int64? {
    try member(name, "\(range.lowerBound) to \(range.upperBound)") {
      $0.integerValue.flatMap { range.contains($0) ? $0 : nil }
    }
  }

  func choice(_ name: String, _ words: [String]) throws(Refusal) -> String? {
    try member(name, words.joined(separator: ", ")) { $0.stringValue.flatMap { words.contains($0) ? $0 : nil } }
  }

  func strings(_ name: String) throws(Refusal) -> [String] {
    try member(name, "a list of texts") { given in
      given.arrayValue.flatMap { $0.allSatisfy { $0.stringValue != nil } ? Optional(given).words : nil }
    } ?? []
  }

  /// The members of an object as `NAME=VALUE`.
  func pairs(_ name: String) throws(Refusal) -> [String] {
    let members = try member(name, "an object") { $0.objectValue?.members } ?? []
    return members.map { "\($0.name)=\($0.value.stringValue ?? $0.value.text())" }
  }

  private static let content = "text, or {\"base64\": TEXT}"

  private static func bytes(_ given: JSON) -> [UInt8]? {
    given.stringValue.map { Array($0.utf8) } ?? given["base64"]?.stringValue.flatMap { try? Base64.decode($0) }
  }

  func bytes(_ name: String) throws(Refusal) -> [UInt8] {
    guard let bytes = self[name].flatMap(Request.bytes) else { throw refusal(name, Request.content) }
    return bytes
  }

  /// The zones of the request and of the sources in it.
  var zones: [JSON] { ([json] + (json.objectValue?.members.map { $0.value } ?? [])).compactMap { $0["zones"] } }

  // MARK: The source

  func source(_ name: String) throws(Refusal) -> Request {
    guard let source = self[name], source.objectValue != nil else { throw refusal(name, "an object with \"text\"") }
    return Request(source)
  }

  func path() throws(Refusal) -> String { try string("file") ?? "automaton.yaml" }

  private func files() throws(Refusal) -> [String: [UInt8]] {
    var files: [String: [UInt8]] = [:]
    for file in try member("files", "an object of contents by path", { $0.objectValue?.members }) ?? [] {
      guard let bytes = Request.bytes(file.value) else {
        throw Refusal("the file \"\(file.name)\" is \(file.value.typeName); accepted: \(Request.content)")
      }
      files[FileAccess.normal(file.name)] = bytes
    }
    return files
  }

  func access() throws(Refusal) -> FileAccess {
    FileAccess.memory(try files()).below(FileAccess.folder(of: try path()))
  }

  func reader() throws(Refusal) -> FileReader {
    let files = try files()
    return { path, _ throws(Refusal) in
      guard let bytes = files[FileAccess.normal(path)] else { throw Refusal("\(path) is not among \"files\"") }
      return bytes
    }
  }

  func conversion() throws(Refusal) -> Conversion {
    let (bytes, path, id, access) = (try bytes("text"), try path(), try string("id"), try access())
    do { return try Conversion(bytes, path, id: id, access: access) } catch { throw Refusal(error) }
  }

  /// The file; with `id`, only that automaton of a project.
  func documents() throws(Refusal) -> AutomatonDocuments {
    var bytes = try bytes("text")
    if self["id"] != nil, AutomatonForm(of: bytes) == .project {
      bytes = ModelCodec.encode(try conversion().loaded.automaton)
    }
    return AutomatonDocuments(bytes, try path(), access: try access())
  }

  func automaton() throws(Refusal) -> Automaton {
    let documents = try documents()
    do { return try documents.automaton() } catch { throw Refusal(error) }
  }

  func subject() throws(Refusal) -> RunSubject { try documents().subject() }

  /// The subject with the options of `aether automaton run`.
  func plan() throws(Refusal) -> RunPlan {
    var given = ["input": try strings("input"), "inputs": try strings("inputs"), "map": try pairs("map")]
    for name in ["seed", "ticks", "for", "tick", "faults", "start", "epoch", "instructions"] {
      given[name] = self[name].map { [$0.stringValue ?? $0.text()] }
    }
    given["semantics"] = try choice("semantics", ["strict", "compat"]).map { [$0] }
    let now = try integer("now", 0...TimeText.millisecondsMax)
    if now == nil, self["start"] == "now" {
      throw refusal("now", "milliseconds since 1970, as the module has no clock")
    }
    return try RunPlan(try subject(), given, now: now ?? 0, read: try reader())
  }
}
