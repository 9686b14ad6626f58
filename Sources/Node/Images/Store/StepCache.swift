import JSON
import Model
import Records

/// What a step of a build has made.
public struct BuiltLayer: Sendable, Equatable {
  /// The digits of its SHA-256; `nil`: the step changed no file.
  public var name: String?
  public var createdAt: Timestamp
}

/// The results of the steps of earlier builds, each for its owner only. A value without I/O.
struct StepCache: Sendable, Equatable {
  private struct Entry: Equatable {
    var layer: BuiltLayer
    var usedAt: Timestamp
  }

  private static let ownerCountMax = 2000
  /// A quarter of the index.
  private static let countMax = 10_000

  /// By owner and key.
  private var entries: [ExactString: [String: Entry]] = [:]

  var layers: [String] { entries.values.flatMap(\.values).compactMap(\.layer.name) }

  func layers(of owner: ExactString) -> [String] { entries[owner]?.values.compactMap(\.layer.name) ?? [] }

  func layer(_ key: String, owner: ExactString) -> BuiltLayer? { entries[owner]?[key]?.layer }

  /// - Returns: whether it had any.
  mutating func forget(_ owner: ExactString) -> Bool { entries.removeValue(forKey: owner)?.isEmpty == false }

  /// Adds or renews entries, then drops those that were not used for the longest time.
  mutating func use(
    _ used: [String: BuiltLayer], owner: ExactString, at now: Timestamp, bytesMax: Int,
    _ known: (String) -> ImageCatalog.Layer?
  ) {
    for (key, layer) in used { entries[owner, default: [:]][key] = Entry(layer: layer, usedAt: now) }
    var (kept, counted, bytes) = ([String: Entry](), Set<String>(), 0)
    // A step is of no use without those before it.
    let latestFirst = (entries[owner] ?? [:]).sorted {
      ($0.value.usedAt, $1.value.layer.createdAt) > ($1.value.usedAt, $0.value.layer.createdAt)
    }
    for (key, entry) in latestFirst.prefix(Self.ownerCountMax) {
      if let name = entry.layer.name, counted.insert(name).inserted { bytes += known(name)?.byteCount ?? 0 }
      guard bytes <= bytesMax else { break }
      kept[key] = entry
    }
    entries[owner] = kept
    let all = entries.flatMap { owner, entries in entries.map { (owner: owner, key: $0, usedAt: $1.usedAt) } }
    guard all.count > Self.countMax else { return }
    for old in all.sorted(by: { $0.usedAt > $1.usedAt }).dropFirst(Self.countMax) { entries[old.owner]?[old.key] = nil }
  }

  var json: JSON {
    .array(
      entries.flatMap { owner, entries in
        entries.map { key, entry -> JSON in
          [
            "owner": .string(owner.text), "key": .string(key), "layer": .string(entry.layer.name ?? ""),
            "createdAt": .integer(entry.layer.createdAt.milliseconds), "usedAt": .integer(entry.usedAt.milliseconds),
          ]
        }
      })
  }
}

extension StepCache {
  /// - Parameter known: entries with other layers are forgotten.
  init(_ index: RecordReader, _ known: (String) -> ImageCatalog.Layer?) throws(RecordError) {
    for entry in index.has("steps") ? try index.readers("steps", countMax: Self.countMax) : [] {
      let name = try entry.text("layer")
      guard name.isEmpty || known(name) != nil else { continue }
      entries[ExactString(try entry.text("owner")), default: [:]][try entry.text("key")] = Entry(
        layer: BuiltLayer(
          name: name.isEmpty ? nil : name, createdAt: Timestamp(milliseconds: try entry.integer("createdAt"))),
        usedAt: Timestamp(milliseconds: try entry.integer("usedAt")))
    }
  }
}
