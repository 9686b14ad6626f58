import Calendar

/// Readings in CSV: a column for each input, or columns for name and value.
extension Readings {
  /// Rows above the header, such as titles.
  private static let preambleMax = 20

  mutating func readTable(_ bytes: [UInt8]) throws(Problem) {
    guard case (var rows, let header)? = Readings.header(bytes) else {
      throw Problem(
        line: 0,
        problem: "has no header with a column for the time; accepted: \(Readings.timeNames.joined(separator: ", "))")
    }
    let plain = header.map { Readings.plain($0[...]) }
    func column(_ names: [String]) -> Int? { names.lazy.compactMap { plain.firstIndex(of: $0) }.first }
    let time = column(Readings.timeNames) ?? 0
    let date = plain[time] == "time" ? plain.firstIndex(of: "date") : nil
    let long = column(Readings.nameNames).flatMap { name in column(Readings.valueNames).map { (name: name, value: $0) }
    }
    var columns: [(column: Int, place: Int)] = []
    for index in header.indices where long == nil && index != time && index != date {
      let place = try place(of: header[index], line: rows.line)
      guard isUsed(place) else { continue }
      guard !columns.contains(where: { $0.place == place }) else {
        throw Problem(line: rows.line, problem: "has two columns \(header[index])")
      }
      columns.append((index, place))
    }
    let hasDecimalCommas = rows.separator != UInt8(ascii: ",")
    while var cells = try rows.next() {
      if cells.allSatisfy({ $0.isEmpty }) || cells[0].first == UInt8(ascii: "#") { continue }
      if cells.count > header.count, !cells[header.count...].allSatisfy({ $0.isEmpty }) {
        throw Problem(line: rows.line, problem: "has \(cells.count) values, but the header has \(header.count) columns")
      }
      while cells.count < header.count { cells.append([]) }
      // Files that were joined repeat the header.
      if cells[time].elementsEqual(header[time].utf8) { continue }
      if let long {
        columns = [(long.value, try place(of: String(decoding: cells[long.name], as: UTF8.self), line: rows.line))]
        guard isUsed(columns[0].place) else { continue }
        if cells[long.value].isEmpty, cells[long.name].last == UInt8(ascii: "!") { cells[long.value] = [0x31] }
      }
      // Columns that lead to no input tell it too.
      if hasDecimalCommas, !hasCommas { hasCommas = cells.contains(where: Self.hasDecimalComma) }
      let moment = try moment(date.map { cells[$0] + [0x20] + cells[time] } ?? cells[time], line: rows.line)
      for (column, place) in columns {
        try add(cells[column], to: place, at: moment, line: rows.line, hasDecimalCommas: hasDecimalCommas)
      }
    }
  }

  private static func hasDecimalComma(_ cell: ArraySlice<UInt8>) -> Bool {
    let parts = cell.drop { $0 == UInt8(ascii: "-") }.split(
      separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
    return parts.count == 2 && parts.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0.isDigit } }
  }

  /// The first row that names a time and something else, with whichever separator gives one.
  private static func header(_ bytes: [UInt8]) -> (rows: CSVRows, names: [String])? {
    for separator in ",;\t|".utf8 {
      var rows = CSVRows(bytes, separator: separator)
      for _ in 0...preambleMax {
        guard let cells = try? rows.next() else { break }
        let names = cells.map { String(decoding: $0, as: UTF8.self) }
        guard names.count(where: { !$0.isEmpty }) > 1, names.contains(where: { timeNames.contains(plain($0[...])) }),
          !cells.contains(where: { TimeText.instant($0, zone: .utc) != nil })
        else { continue }
        return (rows, names)
      }
    }
    return nil
  }
}

/// The rows of a CSV file (RFC 4180), with any line ends. Spaces around cells are dropped.
private struct CSVRows {
  private let bytes: [UInt8]
  let separator: UInt8
  private var index = 0
  private var nextLine = 1
  /// The line at which the last row began.
  private(set) var line = 0

  private static let quote = UInt8(ascii: "\"")

  init(_ bytes: [UInt8], separator: UInt8) {
    self.bytes = bytes
    self.separator = separator
  }

  mutating func next() throws(Readings.Problem) -> [ArraySlice<UInt8>]? {
    guard index < bytes.count else { return nil }
    line = nextLine
    var cells: [ArraySlice<UInt8>] = []
    while true {
      while index < bytes.count, bytes[index] == 0x20 { index += 1 }
      let quoted = index < bytes.count && bytes[index] == CSVRows.quote ? try quotedCell() : nil
      let start = index
      while index < bytes.count, bytes[index] != separator, bytes[index] != 10, bytes[index] != 13 { index += 1 }
      let rest = CSVRows.trimmed(bytes[start..<index])
      cells.append(quoted.map { CSVRows.trimmed($0 + rest) } ?? rest)
      index += 1
      if index <= bytes.count, bytes[index - 1] == separator { continue }
      if index < bytes.count, bytes[index - 1] == 13, bytes[index] == 10 { index += 1 }
      nextLine += 1
      return cells
    }
  }

  private static func trimmed(_ cell: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var (start, end) = (cell.startIndex, cell.endIndex)
    while start < end, cell[start] <= 0x20 { start += 1 }
    while start < end, cell[end - 1] <= 0x20 { end -= 1 }
    return cell[start..<end]
  }

  private mutating func quotedCell() throws(Readings.Problem) -> ArraySlice<UInt8> {
    var cell: ArraySlice<UInt8> = []
    index += 1
    while index < bytes.count {
      let byte = bytes[index]
      index += 1
      if byte == CSVRows.quote {
        guard index < bytes.count, bytes[index] == CSVRows.quote else { return cell }
        index += 1
      }
      if byte == 10 { nextLine += 1 }
      cell.append(byte)
    }
    throw Readings.Problem(line: line, problem: "a quotation mark is not closed")
  }
}
