import DataItems

/// What clients of CoAP post, as the members of the report `metrics`.
enum Readings {
  static let countMax = 64

  /// - Parameters:
  ///   - item: an object of numbers, a SenML pack (RFC 8428), or one number.
  ///   - name: for a single number, and the beginning of other names.
  /// - Returns: `nil` if it has no numbers, or too many.
  static func of(_ item: DataItem, name: String?) -> [DataItem.Member]? {
    var readings: [DataItem.Member] = []
    let start = Array((name ?? "").utf8)
    if let records = item.list {
      collect(senML: records, into: &readings)
    } else {
      collect(item, as: start.isEmpty && item.members == nil ? Array("value".utf8) : start, into: &readings)
    }
    guard (1...countMax).contains(readings.count), readings.allSatisfy({ (1...128).contains($0.name.count) }) else {
      return nil
    }
    return readings
  }

  /// `21.5`, or `NAME=NUMBER` separated by spaces, commas or lines.
  static func item(text: [UInt8]) -> DataItem? {
    let words = String(decoding: text, as: UTF8.self).split { $0.isWhitespace || $0 == "," }
    if words.count == 1, let number = Double(words[0]) { return .number(number) }
    var members: [DataItem.Member] = []
    for word in words {
      let parts = word.split(separator: "=")
      guard parts.count == 2, let number = Double(parts[1]) else { return nil }
      members.append(.init(Array(parts[0].utf8), .number(number)))
    }
    return .map(members)
  }

  private static func collect(_ item: DataItem, as name: [UInt8], into readings: inout [DataItem.Member]) {
    for member in item.members ?? [] {
      collect(member.value, as: name.isEmpty ? member.name : name + [UInt8(ascii: ".")] + member.name, into: &readings)
    }
    guard let number = item.number ?? item.bool.map({ $0 ? 1 : 0 }), number.isFinite, readings.count <= countMax else {
      return
    }
    readings.removeAll { $0.name == name }
    readings.append(.init(name, .number(number)))
  }

  /// In CBOR, the names of fields are numbers (section 6). Of several values of one name, the last is kept.
  private static func collect(senML records: [DataItem], into readings: inout [DataItem.Member]) {
    var (baseName, baseValue): ([UInt8], Double) = ([], 0)
    for record in records {
      baseName = record["bn"].text ?? record["-2"].text ?? baseName
      baseValue = record["bv"].number ?? record["-5"].number ?? baseValue
      let flag = (record["vb"].bool ?? record["4"].bool).map(DataItem.bool)
      let number = (record["v"].number ?? record["2"].number).map { DataItem.number(baseValue + $0) }
      // A base name such as urn:dev:ow:10e2073a: names the device, which the path has done.
      let name = baseName + (record["n"].text ?? record["0"].text ?? [])
      let last = name.split(separator: UInt8(ascii: ":")).last.map(Array.init) ?? []
      collect(number ?? flag ?? .null, as: last, into: &readings)
    }
  }
}
