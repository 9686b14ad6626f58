import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import DeviceUpdates
import Flash
import Update

struct UploadFailure: Error {
  /// As the app transfer service numbers them.
  enum Status: UInt8 { case error = 1, busy, checksum, size, installation, noSpace }

  var status: Status
  var reason: [UInt8]

  init(_ status: Status, _ reason: StaticString) { (self.status, self.reason) = (status, .text(reason)) }
  init(_ error: StorageError) { self.init(error == .noSpace ? .noSpace : .error, error.reason) }

  init(_ code: FailureCode, _ reason: [UInt8]) {
    (status, self.reason) = (code == .noSpace ? .noSpace : .installation, reason)
  }

  /// Returns `nil` unless the outcome is a failure.
  init?(_ outcome: Outcome) {
    guard case .failed(let code, let reason) = outcome else { return nil }
    self.init(code, reason)
  }
}

/// Bytes from the peer, which go to a file. Apps and firmware are then installed from that, since a transfer of the
/// device begins with their SHA-256, and these services do not send one. Firmware that is too large for a file goes
/// directly to its slot.
final class Upload {
  private enum Destination {
    case file(FlashFileWriter)
    case slot(FirmwareUpload)
  }

  /// The service that it belongs to; in the companion service, the type of its frames.
  enum Kind: UInt8 { case companionApp = 1, companionFile, companionFirmware = 4, app, firmware }

  static var stagingName: [UInt8] { .text("sys.upload") }

  let kind: Kind
  let size: Int
  var expectedChecksum: UInt32?
  var expectedDigest: [UInt8]?
  /// Data is written without a response, so the first failure is kept for the end.
  private(set) var failure: UploadFailure?
  private(set) var received = 0

  private let device: Device
  private let arguments: DataItem
  private let destination: Destination
  private var checksum: UInt32 = 0
  private var digest = SHA256()
  /// How much of the file the device has taken; `nil` until its transfer has begun.
  private var installed: Int?
  private var resumeAt: UInt64 = 0
  private var completion: ((UploadFailure?) -> Void)?

  /// - Parameters:
  ///   - arguments: of the transfer that installs it.
  ///   - updates: the part that installs it, if it is firmware.
  init(
    _ kind: Kind, size: Int64, name: [UInt8] = stagingName, arguments: DataItem = .null, on device: Device,
    updates: FirmwareUpdates? = nil
  ) throws(UploadFailure) {
    guard size > 0 || size == 0 && kind == .companionFile, let size = Int32(exactly: size) else {
      throw UploadFailure(.size, "invalid size")
    }
    destination = try Self.makeDestination(name, size: Int(size), files: device.files, updates: updates)
    self.kind = kind
    self.size = Int(size)
    self.arguments = arguments
    self.device = device
  }

  private static func makeDestination(_ name: [UInt8], size: Int, files: FlashFiles, updates: FirmwareUpdates?)
    throws(UploadFailure) -> Destination
  {
    do throws(StorageError) { return .file(try files.create(name, size: size)) } catch {
      guard error == .noSpace, let updates else { throw UploadFailure(error) }
      let firmware = FirmwareUpload(updates, size: size)
      if let failure = UploadFailure(firmware.begin()) { throw failure }
      return .slot(firmware)
    }
  }

  var isInstalling: Bool { completion != nil }
  var percent: UInt8 { size == 0 ? 100 : UInt8(Int64(received) * 100 / Int64(size)) }

  func append(_ bytes: [UInt8]) {
    guard failure == nil, !isInstalling else { return }
    guard bytes.count <= size - received else { return failure = UploadFailure(.size, "more bytes than announced") }
    switch destination {
    case .file(let writer): do { try writer.append(bytes) } catch { failure = UploadFailure(error) }
    case .slot(let firmware): failure = UploadFailure(firmware.write(bytes))
    }
    guard failure == nil else { return }
    received += bytes.count
    checksum = crc32(bytes, continuing: checksum)
    digest.update(bytes)
  }

  /// Checks the bytes, and makes the file appear.
  func commit() throws(UploadFailure) {
    if let failure { throw failure }
    guard received == size else { throw UploadFailure(.size, "fewer bytes than announced") }
    guard checksum == expectedChecksum ?? checksum else { throw UploadFailure(.checksum, "crc32 does not match") }
    guard expectedDigest == nil || expectedDigest == digest.finish() else {
      throw UploadFailure(.checksum, "sha256 does not match")
    }
    guard case .file(let writer) = destination else { return }
    do { try writer.commit() } catch { throw UploadFailure(error) }
  }

  /// - Parameter completion: called by a later ``advance(now:)``.
  func install(completion: @escaping (UploadFailure?) -> Void) throws(UploadFailure) {
    try commit()
    self.completion = completion
  }

  /// Takes one step of the installation.
  ///
  /// - Returns: when to take the next.
  func advance(now: UInt64) -> UInt64? {
    guard isInstalling else { return nil }
    if case .slot(let firmware) = destination {
      if !firmware.isBusy { end(UploadFailure(firmware.verify())) }
      return now
    }
    guard now >= resumeAt else { return resumeAt }
    var (operation, request): (DeviceOperation, DataItem) = (.finishTransfer, [:])
    if let installed, installed < size {
      let data: [UInt8]
      do { data = try device.files.read(Self.stagingName, at: installed, count: 2048) } catch {
        end(UploadFailure(error))
        return now
      }
      (operation, request) = (.continueTransfer, ["offset": .integer(Int64(installed)), "data": .bytes(data)])
    } else if installed == nil {
      let common: DataItem = ["size": .integer(Int64(size)), "sha256": .bytes(digest.finish())]
      (operation, request) = (.beginTransfer, .map((common.members ?? []) + (arguments.members ?? [])))
    }
    // The device answers the operations of transfers at once.
    device.perform(operation, request) { [self, operation] outcome in
      switch outcome {
      case .busy(let retryAfter): resumeAt = now + UInt64(retryAfter)
      case .failed(let code, let reason): end(UploadFailure(code, reason))
      case .done where operation == .finishTransfer: end(nil)
      case .done(let result):
        let offset = Int(clamping: result["offset"].integer ?? 0)
        guard installed.map({ offset == min($0 + 2048, size) }) ?? true else {
          return end(UploadFailure(.busy, "another transfer has taken its place"))
        }
        installed = offset
      }
    }
    return now
  }

  private func end(_ failure: UploadFailure?) {
    try? device.files.delete(Self.stagingName)
    completion.take()?(failure)
  }
}
