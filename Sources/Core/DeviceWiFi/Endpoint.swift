import DeviceRuntime

/// An IPv4 address and a port. The highest byte of the address is the first of the dotted form.
public struct Endpoint: Equatable {
  public var address: UInt32
  public var port: UInt16

  public init(address: UInt32, port: UInt16) {
    self.address = address
    self.port = port
  }
}

extension UInt32 {
  /// Parses an IPv4 address in dotted form.
  init?(dotted text: [UInt8]) {
    let octets = text.pieces { $0 == UInt8(ascii: ".") }
    guard octets.count == 4 else { return nil }
    self = 0
    for octet in octets {
      guard let number = octet.decimal, number <= 255 else { return nil }
      self = self << 8 | UInt32(number)
    }
  }

  /// This IPv4 address in dotted form.
  public var dotted: [UInt8] {
    .text("%.%.%.%", .digits(self >> 24), .digits(self >> 16 & 255), .digits(self >> 8 & 255), .digits(self & 255))
  }
}
