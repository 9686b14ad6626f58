import Bytes

/// MessagePack, without its extension types.
public enum MessagePack {
  public static func encode(_ item: DataItem) -> [UInt8] {
    var writer = ByteWriter()
    write(item, to: &writer)
    return writer.bytes
  }

  public static func decode(_ bytes: [UInt8], limits: ItemLimits = ItemLimits()) throws(ItemError) -> DataItem {
    var reader = ItemReader(bytes: bytes, left: limits)
    let item = try read(&reader)
    try reader.requireEnd()
    return item
  }

  private static func write(_ item: DataItem, to writer: inout ByteWriter) {
    switch item {
    case .null: writer.put(0xC0 as UInt8)
    case .bool(let value): writer.put(value ? 0xC3 : 0xC2 as UInt8)
    case .integer(let value) where (-32..<128).contains(value): writer.put(UInt8(truncatingIfNeeded: value))
    case .integer(let value):
      let size = size(of: value < 0 ? UInt64(~value) << 1 : UInt64(value))
      writer.put((value < 0 ? 0xD0 : 0xCC) + size, UInt64(bitPattern: value), width: 1 << Int(size))
    case .number(let value): writer.put(0xCB, value.bitPattern, width: 8)
    case .bytes(let bytes):
      length(bytes.count, head: 0xC4, leastSize: 0, to: &writer)
      writer.put(raw: bytes)
    case .text(let text):
      text.count < 32 ? writer.put(0xA0 | UInt8(text.count)) : length(text.count, head: 0xD9, leastSize: 0, to: &writer)
      writer.put(raw: text)
    case .list(let items):
      items.count < 16
        ? writer.put(0x90 | UInt8(items.count)) : length(items.count, head: 0xDC, leastSize: 1, to: &writer)
      for item in items { write(item, to: &writer) }
    case .map(let members):
      members.count < 16
        ? writer.put(0x80 | UInt8(members.count)) : length(members.count, head: 0xDE, leastSize: 1, to: &writer)
      for member in members {
        write(.text(member.name), to: &writer)
        write(member.value, to: &writer)
      }
    }
  }

  /// The binary logarithm of the number of bytes that the value needs.
  private static func size(of value: UInt64) -> UInt8 {
    value <= 0xFF ? 0 : value <= 0xFFFF ? 1 : value <= 0xFFFF_FFFF ? 2 : 3
  }

  private static func length(_ count: Int, head: UInt8, leastSize: UInt8, to writer: inout ByteWriter) {
    let size = max(leastSize, size(of: UInt64(count)))
    writer.put(head + size - leastSize, UInt64(count), width: 1 << Int(size))
  }

  private static func read(_ reader: inout ItemReader) throws(ItemError) -> DataItem {
    try reader.countItem()
    let head = try reader.byte()
    switch head {
    case 0x00..<0x80, 0xE0...0xFF: return .integer(Int64(Int8(bitPattern: head)))
    case 0x80..<0x90: return try map(UInt64(head & 15), &reader)
    case 0x90..<0xA0: return try list(UInt64(head & 15), &reader)
    case 0xA0..<0xC0: return .text(try reader.take(UInt64(head & 31)))
    case 0xC0: return .null
    case 0xC2, 0xC3: return .bool(head == 0xC3)
    case 0xC4...0xC6: return .bytes(try reader.take(reader.number(width: 1 << Int(head - 0xC4))))
    case 0xCA: return .number(Double(Float(bitPattern: UInt32(try reader.number(width: 4)))))
    case 0xCB: return .number(Double(bitPattern: try reader.number(width: 8)))
    case 0xCC...0xCF: return DataItem(unsigned: try reader.number(width: 1 << Int(head - 0xCC)))
    case 0xD0...0xD3:
      let width = 1 << Int(head - 0xD0)
      let unused = 64 - 8 * width
      return .integer(Int64(bitPattern: try reader.number(width: width) << unused) >> unused)
    case 0xD9...0xDB: return .text(try reader.take(reader.number(width: 1 << Int(head - 0xD9))))
    case 0xDC, 0xDD: return try list(reader.number(width: 2 << Int(head - 0xDC)), &reader)
    case 0xDE, 0xDF: return try map(reader.number(width: 2 << Int(head - 0xDE)), &reader)
    default: throw reader.malformed
    }
  }

  private static func list(_ count: UInt64, _ reader: inout ItemReader) throws(ItemError) -> DataItem {
    try reader.enter()
    defer { reader.leave() }
    var items: [DataItem] = []
    for _ in 0..<count { items.append(try read(&reader)) }
    return .list(items)
  }

  private static func map(_ count: UInt64, _ reader: inout ItemReader) throws(ItemError) -> DataItem {
    try reader.enter()
    defer { reader.leave() }
    var members: [DataItem.Member] = []
    for _ in 0..<count {
      guard let name = try read(&reader).text else { throw reader.malformed }
      members.append(DataItem.Member(name, try read(&reader)))
    }
    return .map(members)
  }
}
