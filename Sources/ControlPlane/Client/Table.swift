import CommonSchema
import JSON
import Model

/// A table with aligned columns.
public struct Table {
  private var rows: [[String]]

  public init(_ titles: [String]) { rows = [titles] }

  public mutating func add(_ cells: [String]) { rows.append(cells.map { $0.isEmpty ? "-" : $0 }) }

  public var text: String { text(hasTitles: true) }

  var widths: [Int] { rows[0].indices.map { column in rows.map { $0[column].terminalWidth }.max() ?? 0 } }

  /// - Parameter earlier: the widths of rows that were printed before, so that these line up with them.
  public func text(hasTitles: Bool, below earlier: [Int] = []) -> String {
    let columns = rows[0].count
    let widths = earlier.count == columns ? zip(widths, earlier).map { max($0, $1) } : widths
    return rows.dropFirst(hasTitles ? 0 : 1).map { row in
      row.enumerated().map { column, cell in
        column == columns - 1 ? cell : cell + String(repeating: " ", count: widths[column] - cell.terminalWidth + 2)
      }.joined() + "\n"
    }.joined()
  }
}

extension KindDescription {
  /// - Parameter hasKind: whether names are printed as KIND/NAME.
  public func table(_ items: [JSON], isWide: Bool, hasKind: Bool, now: Timestamp) -> Table {
    var columns = columns.filter { isWide || !$0.isWide }
    if items.contains(where: { V1.Resource($0).metadata.labels[Metadata.nodeLabel] != nil }) {
      let place = columns.firstIndex { $0.format == .age } ?? columns.count
      columns.insert(PrinterColumn("NODE", "metadata.labels.\(Metadata.nodeLabel)"), at: place)
    }
    var table = Table(columns.map(\.title))
    for item in items {
      table.add(
        columns.map { ($0.path == "metadata.name" && hasKind ? "\(singular)/" : "") + $0.cell(of: item, now: now) })
    }
    return table
  }
}

extension PrinterColumn {
  /// The text of the column for a resource in its JSON form.
  public func cell(of resource: JSON, now: Timestamp) -> String {
    var value: JSON? = resource
    for part in path.split(separator: ".") { value = value?[String(part)] }
    guard let value, !value.isNull else { return "-" }
    switch format {
    case .age: return Timestamp(value.stringValue ?? "").map { Readable.age(now - $0) } ?? "-"
    case .bytes: return value.integerValue.map(Readable.bytes) ?? "-"
    case .cpu: return value.integerValue.map(Readable.cpu) ?? "-"
    case .integer: return value.integerValue.map { String($0) } ?? "-"
    case .list:
      return value.arrayValue?.map { Readable.line($0.stringValue ?? $0.text()) }.joined(separator: " ") ?? "-"
    case .text: return Readable.line(value.stringValue ?? value.text())
    }
  }
}

/// Amounts in human-readable form.
public enum Readable {
  public static func bytes(_ count: Int64) -> String {
    let units = ["", "Ki", "Mi", "Gi", "Ti"]
    var amount = Double(count)
    var unit = 0
    // A value that would be rounded up to 1024 is printed in the next unit.
    while amount >= 1023.5, unit < units.count - 1 {
      amount /= 1024
      unit += 1
    }
    return unit > 0 && amount < 10 ? tenths(amount) + units[unit] : "\(Int(amount.rounded()))\(units[unit])"
  }

  /// CPU time as thousandths of a core, `12m`, or cores, `1.5`.
  public static func cpu(_ millicores: Int64) -> String {
    millicores < 1000 ? "\(millicores)m" : tenths(Double(millicores) / 1000)
  }

  private static func tenths(_ number: Double) -> String {
    let scaled = Int((number * 10).rounded())
    return scaled % 10 == 0 ? "\(scaled / 10)" : "\(scaled / 10).\(scaled % 10)"
  }

  /// A duration in its two largest units: `3d4h`, `5m12s`, `40s`.
  public static func age(_ duration: Duration) -> String {
    let seconds = max(0, duration.components.seconds)
    let units: [(Int64, String)] = [(86_400, "d"), (3600, "h"), (60, "m"), (1, "s")]
    guard let first = units.firstIndex(where: { seconds >= $0.0 }) else { return "0s" }
    let (size, name) = units[first]
    let rest = seconds % size
    guard first + 1 < units.count, seconds / size < 10, rest / units[first + 1].0 > 0 else {
      return "\(seconds / size)\(name)"
    }
    return "\(seconds / size)\(name)\(rest / units[first + 1].0)\(units[first + 1].1)"
  }

  /// The text on one line, without the characters that ``plain(_:)`` removes.
  public static func whole(_ text: String) -> String { plain(text.replacing("\n", with: "\\n")) }

  /// The text on one line, truncated when it is long.
  public static func line(_ text: String) -> String {
    let result = whole(text)
    return result.count > 120 ? String(result.prefix(119)) + "…" : result
  }

  /// Removes control characters except newlines, and bidirectional formatting characters, so that untrusted text cannot
  /// move the cursor or disguise itself as other text.
  public static func plain(_ text: String) -> String {
    var result = String.UnicodeScalarView()
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\n": result.append(scalar)
      case "\t": result.append(" ")
      default: if !isHidden(scalar) { result.append(scalar) }
      }
    }
    return String(result)
  }

  /// Control characters and bidirectional formatting characters.
  public static func isHidden(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar {
    case "\u{202A}"..."\u{202E}", "\u{2066}"..."\u{2069}", "\u{200E}", "\u{200F}", "\u{061C}": true
    default: scalar.properties.generalCategory == .control
    }
  }
}
