import Dispatch
import Synchronization

/// Carries bytes from one thread to another through a few buffers, so that a slow reader holds up the writer.
///
/// Unchecked: a buffer and its count belong to the writer from a signal of `free` until the signal of `filled` that
/// follows, and then to the reader; each index is used by one side only.
final class BytePipe: @unchecked Sendable {
  /// Large enough that a switch between threads costs little, small enough for the cache of a processor.
  static let bufferSize = 256 << 10
  private static let bufferCount = 4

  private struct Buffer {
    let memory: UnsafeMutableRawBufferPointer
    var count = 0
  }

  private let buffers: UnsafeMutableBufferPointer<Buffer>
  private let free = DispatchSemaphore(value: 0)
  private let filled = DispatchSemaphore(value: 0)
  private let isAbandoned = Atomic(false)
  private var writeIndex = 0
  private var readIndex = 0
  private var isReading = false
  private var isAtEnd = false

  init() {
    buffers = .allocate(capacity: Self.bufferCount)
    for index in buffers.indices {
      let memory = UnsafeMutableRawBufferPointer.allocate(byteCount: Self.bufferSize, alignment: 4096)
      buffers.initializeElement(at: index, to: Buffer(memory: memory))
      free.signal()
    }
  }

  deinit {
    for buffer in buffers { buffer.memory.deallocate() }
    buffers.deallocate()
  }

  // MARK: Writer

  /// The next buffer to fill, once there is one; `nil` when the reader has given up.
  func nextFree() -> UnsafeMutableRawBufferPointer? {
    if isAbandoned.load(ordering: .acquiring) { return nil }
    free.wait()
    return isAbandoned.load(ordering: .acquiring) ? nil : buffers[writeIndex].memory
  }

  /// Passes on the first `count` bytes of the buffer; none: the end.
  func pass(_ count: Int) {
    buffers[writeIndex].count = count
    writeIndex = (writeIndex + 1) % buffers.count
    filled.signal()
  }

  // MARK: Reader

  /// The next bytes, valid until the following call; `nil` at the end.
  func read() -> UnsafeRawBufferPointer? {
    if isAtEnd { return nil }
    if isReading {
      readIndex = (readIndex + 1) % buffers.count
      free.signal()
    }
    filled.wait()
    isReading = true
    let buffer = buffers[readIndex]
    isAtEnd = buffer.count == 0
    return isAtEnd ? nil : UnsafeRawBufferPointer(rebasing: buffer.memory[..<buffer.count])
  }

  /// Lets the writer fail instead of waiting for a reader that does not come back.
  func abandon() {
    isAbandoned.store(true, ordering: .releasing)
    free.signal()
  }
}
