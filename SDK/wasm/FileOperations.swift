// Checking and converting files.
import Automata
import AutomatonAnalysis
import AutomatonFiles
import AutomatonRuns
import AutomatonTools
import Bytes
import JSON
import Statecharts

func check(_ request: Request) throws(Refusal) -> JSON {
  let profile = try request.choice("profile", TargetProfile.all.map { $0.name })
  let options = LoadOptions(
    strictUnits: try request.flag("strictUnits") ?? false,
    profile: profile.flatMap { TargetProfile.named(Array($0.utf8)) })
  let documents = AutomatonDocuments(try request.bytes("text"), try request.path(), access: try request.access())
  let report = AutomatonReport(documents, options: options, lints: try request.flag("lint") ?? true)
  return report.json.with(["contents": .string(report.contents)])
}

func compile(_ request: Request) throws(Refusal) -> JSON {
  let format = try request.choice("format", ["bytecode", "yaml", "model"])
  let artifact = try request.conversion().artifact(format: format, strips: try request.flag("strip") ?? false)
  return .string(Base64.encode(artifact))
}

func decompile(_ request: Request) throws(Refusal) -> JSON {
  let conversion = try request.conversion()
  let bytes: [UInt8]
  do { bytes = try conversion.decompiled() } catch { throw Refusal(error) }
  return .string(text(of: bytes))
}

/// An artifact keeps a document in the encoding that it had.
private func text(of bytes: [UInt8]) -> String {
  let isLittle = bytes.starts(with: [0xFF, 0xFE])
  guard isLittle || bytes.starts(with: [0xFE, 0xFF]) else { return String(decoding: bytes, as: UTF8.self) }
  let units = stride(from: 2, to: bytes.count - 1, by: 2).map { at in
    UInt16(bytes[isLittle ? at : at + 1]) | UInt16(bytes[isLittle ? at + 1 : at]) << 8
  }
  return String(decoding: units, as: UTF16.self)
}

func convert(_ request: Request) throws(Refusal) -> JSON {
  let formats = ["yaml", "folder", "project", "json", "model", "device", "device-names", "svg", "dot"]
  let format = try request.choice("format", formats) ?? "yaml"
  let name = ResourceNames.baseName(try request.path()) + "." + (format == "project" ? "aeth" : format)
  var (files, notes): ([WrittenFile], [String]) = ([], [])
  if format == "svg" || format == "dot" {
    let documents = try request.documents()
    let picture: AutomatonPicture
    do { picture = try AutomatonSource(documents).picture() } catch { throw Refusal(error) }
    files = [WrittenFile(path: name, bytes: Array((format == "dot" ? picture.dot : picture.svg).utf8))]
  } else {
    let (conversion, project, id) = (try request.conversion(), try project(request), try request.string("projectId"))
    do throws(UnwritableModel) {
      switch format {
      case "folder": files = try conversion.folder()
      case "project": files = [WrittenFile(path: name, bytes: try conversion.project(project, id: id))]
      default: files = [WrittenFile(path: name, bytes: try conversion.file(format: format))]
      }
    } catch {
      throw Refusal(error)
    }
    notes = conversion.notes(format: format)
  }
  return [
    "files": .array(files.map { ["path": .string($0.path), "base64": .string(Base64.encode($0.bytes))] }),
    "notes": .array(notes.map { .string($0) }),
  ]
}

private func project(_ request: Request) throws(Refusal) -> ProjectFile? {
  guard request["project"] != nil else { return nil }
  let bytes = try request.bytes("project")
  do { return try ProjectFile(reading: bytes, file: "project") } catch { throw Refusal(error) }
}

func change(_ request: Request) throws(Refusal) -> JSON {
  let (old, new) = (try request.source("before").automaton(), try request.source("after").automaton())
  let rule = try request.choice("onChange", ["keep", "restart", "reset"]) ?? "keep"
  let (leaves, hasEnded) = (try request.strings("states"), try request.flag("ended") ?? false)
  let isSame = ModelCodec.hash(old.withoutNotes()) == ModelCodec.hash(new.withoutNotes())
  let parts = isSame ? [] : EditNotice(old: old, new: new, leaves: leaves, hasEnded: hasEnded).parts(onChange: rule)
  return ["same": .bool(isSame), "parts": .array(parts.map { .string($0) })]
}

func schema(_ request: Request) throws(Refusal) -> JSON {
  try request.choice("kind", ["automaton", "composition"]) == "composition"
    ? FileSchema.composition : FileSchema.automaton
}

func analyze(_ request: Request) throws(Refusal) -> JSON {
  let documents = try request.documents()
  var network = AnalyzedNetwork()
  do { network.add(try AutomatonSource(documents)) } catch { throw Refusal(error) }
  try network.adjust(
    wires: try request.strings("wires"), resources: try request.pairs("resources"),
    capacities: try request.pairs("capacities"))
  let options = NetworkAnalysis.Options(
    markingsMax: Int(try request.integer("maxMarkings", 1...10_000_000) ?? 100_000),
    invariants: try request.strings("invariants"), goals: try request.strings("goals"))
  let analysis: NetworkAnalysis
  do { analysis = try NetworkAnalysis(network, options) } catch { throw Refusal(error.description) }
  return analysis.json.with(["net": analysis.netJSON, "paths": analysis.pathsJSON])
}

func statechart(_ request: Request) throws(Refusal) -> JSON {
  let (bytes, path) = (try request.bytes("text"), try request.path())
  do {
    guard let chart = try ImportedStatechart.read(bytes, path: path) else { return .null }
    return ["text": .string(chart.text), "notes": .array(chart.notes.map { .string($0) })]
  } catch { throw Refusal(text: error.text) }
}
