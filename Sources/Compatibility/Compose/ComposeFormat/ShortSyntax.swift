import DockerSyntax
import JSON

/// The short syntax of fields, each turned into the long one. What is long already stays as it is.
public enum ShortSyntax {
  /// `[NAME=VALUE, NAME]`; of equal names the last counts.
  @Sendable static func pairs(_ value: Value) throws(Fault) -> Value {
    guard value.isList else { return value }
    var (members, positions) = ([Value.Member](), [String: Int]())
    for item in value.items {
      guard let text = item.written else {
        throw Fault("has an item in line \(item.place.line) that is not text; write \"- NAME=VALUE\", or no dashes")
      }
      let parts = text.unicodeScalars.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let member = (String(parts[0]), item.made(parts.count > 1 ? .string(String(parts[1])) : .null))
      if let position = positions[member.0] {
        members[position] = member
      } else {
        positions[member.0] = members.count
        members.append(member)
      }
    }
    return value.with(.map(members))
  }

  /// `[db, cache]`
  @Sendable static func names(_ value: Value) throws(Fault) -> Value {
    guard value.isList else { return value }
    guard value.items.allSatisfy({ $0.written != nil }) else {
      throw Fault("mixes a list and a mapping; write names after dashes, or NAME: with fields and no dashes")
    }
    var seen = Set<String>()
    return value.with(
      .map(value.items.map { ($0.written ?? "", $0.made(.null)) }.filter { seen.insert($0.0).inserted }))
  }

  /// `NAME:ADDRESS`, `NAME=ADDRESS` and mappings all become `NAME=ADDRESS`.
  @Sendable static func hosts(_ value: Value) throws(Fault) -> Value {
    guard value.scalar == nil else { return value }
    func entry(_ name: Substring, _ address: Substring, _ item: Value) -> Value {
      item.made(.string("\(name)=\(address.filter { $0 != "[" && $0 != "]" })"))
    }
    var all = value.members.flatMap { name, addresses in
      (addresses.isList ? addresses.items : [addresses]).map { entry(name[...], ($0.written ?? "")[...], $0) }
    }
    for item in value.items {
      let text = item.written ?? ""
      guard let host = DockerSyntax.host(text) else { throw Fault(text, accepted: "NAME=ADDRESS") }
      all.append(item.made(.string("\(host.name)=\(host.address)")))
    }
    return value.with(.list(all))
  }

  /// `external: {name: NAME}`
  @Sendable static func external(_ value: Value) throws(Fault) -> Value {
    guard let external = value["external"], external.isMap else { return value }
    var long = value
    (long["name"], long["external"]) = (external["name"] ?? value["name"], external.made(true))
    return long
  }

  /// `SOURCE[:TARGET][:PERMISSIONS]`
  @Sendable static func device(_ value: Value) throws(Fault) -> Value {
    guard let text = value.written else { return value }
    guard let device = DockerSyntax.device(text) else { throw Fault(text, accepted: "SOURCE:TARGET:rwm") }
    return value.made([
      "source": .string(device.source), "target": .string(device.target), "permissions": .string(device.permissions),
    ])
  }

  /// `[SOURCE:]TARGET[:OPTIONS]`
  @Sendable static func mount(_ value: Value) throws(Fault) -> Value {
    guard let text = value.written else { return value }
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard parts.count <= 3, !parts.contains("") else {
      throw Fault(text, accepted: "SOURCE:TARGET or SOURCE:TARGET:ro; is a variable in it not set?")
    }
    if parts.count == 1 { return value.made(["type": "volume", "target": .string(text)]) }
    let isBind = ["/", ".", "~"].contains(where: parts[0].hasPrefix)
    var long: JSONObject = [
      "type": isBind ? "bind" : "volume", "source": .string(parts[0]), "target": .string(parts[1]),
    ]
    var bind: JSONObject = isBind ? ["create_host_path": true] : [:]
    for option in parts.dropFirst(2).flatMap({ $0.split(separator: ",") }).map(String.init) {
      switch option {
      case "ro", "rw": long["read_only"] = .bool(option == "ro")
      case "nocopy": long["volume"] = ["nocopy": true]
      case "z", "Z": bind["selinux"] = .string(option)
      case "private", "rprivate", "shared", "rshared", "slave", "rslave": bind["propagation"] = .string(option)
      case "cached", "delegated", "consistent": long["consistency"] = .string(option)
      default: throw Fault(text, accepted: "options such as ro, rw, z or nocopy after the target")
      }
    }
    if !bind.isEmpty { long["bind"] = .object(bind) }
    return value.made(.object(long))
  }

  /// `80` or `8000-8010`
  public static func range(_ text: some StringProtocol) -> ClosedRange<UInt16>? {
    let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) }
    guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1], first <= last else { return nil }
    return first...last
  }

  /// Of one service, with its ranges counted out.
  private static let portCountMax = 20_000

  /// `[[ADDRESS:][PUBLISHED]:]TARGET[/PROTOCOL]`; a range gives an item for each port. What cannot be read is left as
  /// text, so that it is reported in its own place.
  @Sendable static func ports(_ value: Value) throws(Fault) -> Value {
    guard value.isList else { return value }
    var all: [Value] = []
    for item in value.items {
      all += item.written.flatMap(ports).map { $0.map(item.made) } ?? [item]
      guard all.count <= portCountMax else {
        throw Fault("has more than \(portCountMax) ports; write network_mode: host instead")
      }
    }
    return value.with(.list(all))
  }

  @Sendable static func refusingShortPort(_ value: Value) throws(Fault) -> Value {
    guard value["target"] == nil else { return value }
    throw Fault(value.written ?? "…", accepted: "\"8080:80\", \"127.0.0.1:8080:80\", \"53:53/udp\" or \"80\"")
  }

  private static func ports(_ text: String) -> [JSON]? {
    let halves = text.lowercased().split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let parts = halves[0].split(separator: ":", omittingEmptySubsequences: false)
    let outer = parts.dropLast().last ?? ""
    let (published, transport) = (range(outer), halves.count > 1 ? String(halves[1]) : "tcp")
    guard let targets = range(parts[parts.count - 1]), targets.lowerBound > 0, outer.isEmpty || published != nil,
      targets.count == 1 || published?.count ?? targets.count == targets.count,
      ["tcp", "udp", "sctp"].contains(transport)
    else { return nil }
    let address = parts.dropLast(2).joined(separator: ":").filter { $0 != "[" && $0 != "]" }
    return targets.prefix(portCountMax + 1).enumerated().map { index, target in
      var long: JSONObject = ["target": .integer(Int64(target)), "protocol": .string(transport)]
      if let published {
        long["published"] = .string(targets.count == 1 ? String(outer) : String(Int(published.lowerBound) + index))
      }
      if !address.isEmpty { long["host_ip"] = .string(address) }
      return .object(long)
    }
  }
}
