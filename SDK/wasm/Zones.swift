import CZones
import JSON
import TimeZones

/// The time zones of the IANA database, as they were on the machine that built the module.
enum Zones {
  /// - Parameter given: rules by name, which take precedence.
  static func use(_ given: [JSON]) {
    TimeZones.lookUp = { name in
      if let rule = given.compactMap({ $0[name]?.stringValue }).first { return Array(rule.utf8) }
      let start = Array(name.utf8) + [0x20]
      let lines = Array(String(cString: aether_zones()).utf8).split(separator: 0x0A)
      return lines.first { $0.starts(with: start) }.map { Array($0.dropFirst(start.count)) }
    }
  }
}
