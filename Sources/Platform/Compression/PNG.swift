/// Encodes RGB565 pixels as PNG (ISO 15948) with 8 bits per channel and one data chunk.
public enum PNG {
  public static func encode(_ pixels: [UInt16], width: Int, height: Int) -> [UInt8] {
    var rows: [UInt8] = []
    rows.reserveCapacity(height * (1 + width * 3))
    for row in 0..<height {
      // No filter: neighbouring pixels are mostly equal, which deflate handles well.
      rows.append(0)
      for pixel in pixels[row * width..<(row + 1) * width] {
        let red = UInt8(pixel >> 11)
        let green = UInt8(pixel >> 5 & 63)
        let blue = UInt8(pixel & 31)
        rows.append(red << 3 | red >> 2)
        rows.append(green << 2 | green >> 4)
        rows.append(blue << 3 | blue >> 2)
      }
    }
    var png: [UInt8] = [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A]
    // Bit depth 8, colour type 2 (RGB), and the default compression, filter and interlace methods.
    append("IHDR", bigEndian(UInt32(width)) + bigEndian(UInt32(height)) + [8, 2, 0, 0, 0], to: &png)
    append("IDAT", Compression.pack(rows, as: .zlib), to: &png)
    append("IEND", [], to: &png)
    return png
  }

  private static func append(_ type: String, _ data: [UInt8], to png: inout [UInt8]) {
    let checked = Array(type.utf8) + data
    png += bigEndian(UInt32(data.count)) + checked + bigEndian(Compression.crc32(checked))
  }

  private static func bigEndian(_ number: UInt32) -> [UInt8] {
    [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) }
  }
}
