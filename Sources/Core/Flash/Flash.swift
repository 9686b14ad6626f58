public enum FlashError: Error, Sendable, Equatable {
  case outOfRange
  /// The hardware reported an error, or lost power; the operation may have been carried out in part.
  case failed
}

/// NOR flash: erasing sets a sector to 0xFF, and writing only clears bits.
public protocol Flash: AnyObject {
  var size: Int { get }
  var sectorSize: Int { get }
  func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(FlashError)
  /// - Parameter offset: a multiple of 8, as is the number of bytes. Each unit of 8 is written once after an erase.
  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(FlashError)
  func erase(sectorAt offset: Int) throws(FlashError)
}
