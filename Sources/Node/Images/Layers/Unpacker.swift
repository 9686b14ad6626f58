import Confinement
import Glibc
import System

/// The daemon's side of an ``UnpackJob``. All calls block.
struct Unpacker: Sendable {
  private let child: Child
  private let input: Confinement.Descriptor
  private let folder: String?
  private let answer: Channel.Pending<UnpackJob.Answer>

  /// Starts an unpacker process.
  ///
  /// - Parameter id: The ID of the import that the unpacker works for.
  init(_ kind: UnpackJob.Kind, into folder: String?, _ store: StoreReader, _ id: Int) throws(ImageError) {
    let childInput: Confinement.Descriptor
    do throws(SystemError) {
      (input, childInput) = try Confinement.Descriptor.pair()
      child = try Child(.unpacker, writable: folder.map { [$0] } ?? [])
      try child.listen { (question: UnpackJob.Question, call) in
        switch question {
        case .isKnown(let layer): call.answer(store.state.withLock { $0.keepOwn(layer, id) })
        case .reserve(let bytes):
          call.run {
            try await Outcome<Bool, ImageError> {
              try await store.reserve(Int(bytes), id)
              return true
            }
          }
        }
      }
    } catch { throw ImageError(error) }
    setsockopt(input.raw, SOL_SOCKET, SO_SNDBUF, [Int32(1 << 20)], 4)
    self.folder = folder
    let job = UnpackJob(kind: kind, input: childInput, folder: folder, isMetered: store.isMetered(id))
    answer = child.channel.begin(job, for: UnpackJob.Answer.self)
  }

  /// Sends a piece of the archive. Returns `false` if the unpacker needs no more input.
  @discardableResult
  func write(_ bytes: UnsafeRawBufferPointer) throws(ImageError) -> Bool {
    if input.write(bytes) { return true }
    _ = try result()
    return false
  }

  /// Sends the contents of a file.
  ///
  /// - Parameter shouldContinue: Receives the size of each piece, and returns `false` to cancel.
  func write(file: borrowing FileDescriptor, while shouldContinue: (Int) -> Bool) throws(ImageError) {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: BytePipe.bufferSize, alignment: 4096)
    defer { buffer.deallocate() }
    while true {
      let count = read(file.raw, buffer.baseAddress, buffer.count)
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw ImageError(SystemError("read", errno: errno)) }
      guard shouldContinue(count) else { throw .cancelled }
      guard count > 0, try write(UnsafeRawBufferPointer(rebasing: buffer[..<count])) else { return }
    }
  }

  /// Waits for the unpacker's answer, which is not validated yet.
  private func result() throws(ImageError) -> LoadedArchive {
    let outcome: UnpackJob.Answer
    do { outcome = try answer.wait() } catch { throw ImageError(.unavailable, "unpacking failed: \(error)") }
    return try outcome.get()
  }

  /// Closes the input, waits for the result, ends the process, and validates the result.
  func finish() throws(ImageError) -> LoadedArchive {
    shutdown(input.raw, Int32(SHUT_WR))
    let loaded = try result()
    end()
    try loaded.validateAndFinish(in: folder)
    return loaded
  }

  /// Kills the unpacker and waits for it to exit. Its folder can then be deleted.
  func end() {
    shutdown(input.raw, Int32(SHUT_RDWR))
    child.killAndWait()
  }
}

/// Lets asynchronous code feed an ``Unpacker``. It runs on a queue of its own, where blocking is allowed.
actor StreamFeeder {
  private let unpacker: Unpacker
  private nonisolated let executor = QueueExecutor("aether.image-stream")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  private init(_ unpacker: Unpacker) { self.unpacker = unpacker }

  /// Calls `feed` to send the input, and returns the result, which has at least one layer or image. The unpacker has
  /// exited when this returns or throws.
  static func run(_ unpacker: Unpacker, feed: (StreamFeeder) async throws(ImageError) -> Void)
    async throws(ImageError) -> LoadedArchive
  {
    let feeder = StreamFeeder(unpacker)
    do throws(ImageError) {
      try await feed(feeder)
      let loaded = try await feeder.finish()
      guard loaded.layers.count + loaded.images.count > 0 else { throw LoadedArchive.invalidResult }
      return loaded
    } catch {
      await feeder.cancel()
      throw error
    }
  }

  func write(_ bytes: ArraySlice<UInt8>) throws(ImageError) {
    _ = try bytes.withUnsafeBufferPointer { bytes throws(ImageError) in
      try unpacker.write(UnsafeRawBufferPointer(bytes))
    }
  }

  func write(file path: String, _ tally: ProgressTally) throws(ImageError) {
    try unpacker.write(file: withDisk { () throws(SystemError) in try FileDescriptor.open(path) }) { count in
      tally.add(count)
      return true
    }
  }

  private func finish() throws(ImageError) -> LoadedArchive { try unpacker.finish() }
  private func cancel() { unpacker.end() }
}
