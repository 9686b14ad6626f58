extension AppCall {
  /// Returns an argument, or throws if it is outside the range.
  public func int(_ index: Int, in range: ClosedRange<Int32>) throws(Errno) -> Int32 {
    guard range.contains(int(index)) else { throw .invalid }
    return int(index)
  }

  /// Writes bytes to the buffer in arguments `index` and `index + 1`, and returns their number.
  public func answer(_ bytes: [UInt8], in index: Int) throws(Errno) -> Int32 {
    let target = try buffer(index)
    guard bytes.count <= target.count else { throw .messageSize }
    target.fill(with: bytes)
    return Int32(bytes.count)
  }

  /// Moves the first record of a queue to the buffer in arguments 0 and 1, and returns its length, or 0 if there is none.
  /// A record that does not fit stays in the queue.
  public func answer(firstOf queue: inout [[UInt8]]) throws(Errno) -> Int32 {
    guard let record = queue.first else { return 0 }
    let length = try answer(record, in: 0)
    queue.removeFirst()
    return length
  }
}
