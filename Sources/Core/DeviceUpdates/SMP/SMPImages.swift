import DataItems
import DeviceRuntime
import Flash
import Update

/// Group 1: images.
extension SMPGroup {
  static func images(_ updates: FirmwareUpdates) -> SMPGroup {
    let updater = updates.updater
    let upload = SMPUpload(updater)
    func command(_ body: @escaping SMPCommand.Handler) -> SMPCommand.Handler {
      { (request) throws(SMPError) in
        defer { updates.announce() }
        return try body(request)
      }
    }
    return SMPGroup(
      id: 1, name: "img mgmt",
      commands: [
        .read(0) { _ in states(updater) },
        .write(0, command { (request) throws(SMPError) in try setState(request, updates) }),
        .write(1) { (request) throws(SMPError) in
          let isFirst = try request.number("off") == 0
          // Offset 0 would have the client begin again, for ever.
          if !isFirst, let error = updates.isServersTransfer ? .busy : updates.failure { throw SMPError(error) }
          defer { if isFirst || updater.progress == nil { updates.announce() } }
          let answer = try upload.take(request) { (updates.isServersTransfer, updates.failure) = (false, nil) }
          if let release = upload.finished, upload.isUpgrade, release.version <= updater.running.release.version {
            upload.finished = nil
            try? updater.discard()
            throw SMPError(.badState, "the image is not newer than the running one", groupCode: 27)
          }
          return answer
        },
        .write(
          5,
          command { (request) throws(SMPError) in
            guard try request.number("slot", or: 1) == 1 else {
              throw SMPError(.invalid, "only slot 1 can be erased", groupCode: 14)
            }
            do throws(FirmwareError) { try updater.discard() } catch { throw SMPError(error) }
            return [:]
          }),
        slotInfo(updater.slots.layout),
      ])
  }

  static func images(_ recovery: Recovery) -> SMPGroup {
    let (upload, layout) = (SMPUpload(recovery), recovery.slots.layout)
    return SMPGroup(
      id: 1, name: "img mgmt",
      commands: [
        .read(0) { _ in
          var images: [DataItem] = []
          for (number, slot) in [layout.primary, layout.secondary].enumerated() {
            if let image = try? recovery.slots.image(in: slot) { images.append(state(image.release, slot: number)) }
          }
          return ["images": .list(images)]
        },
        .write(1) { (request) throws(SMPError) in try upload.take(request) {} },
        slotInfo(layout),
      ])
  }

  private static func slotInfo(_ layout: FlashLayout) -> SMPCommand {
    .read(6) { _ in
      let slots: [DataItem] = [
        ["slot": .count(0), "size": .count(layout.primary.size)],
        ["slot": .count(1), "size": .count(layout.secondary.size)],
      ]
      return [
        "images": .list([["image": .count(0), "slots": .list(slots), "max_image_size": .count(layout.imageBytesMax)]])
      ]
    }
  }

  private static func state(
    _ release: FirmwareRelease, slot: Int, isActive: Bool = false, isConfirmed: Bool = false, swap: SwapKind? = nil
  ) -> DataItem {
    // mcumgr writes the build as a fourth number.
    let version = release.version.text.map { $0 == UInt8(ascii: "+") ? UInt8(ascii: ".") : $0 }
    return [
      "image": .count(0), "slot": .count(slot), "version": .text(version), "hash": .bytes(release.digest),
      "bootable": .bool(true), "pending": .bool(swap != nil), "confirmed": .bool(isConfirmed),
      "active": .bool(isActive), "permanent": .bool(swap == .permanent),
    ]
  }

  private static func states(_ updater: FirmwareUpdater) -> DataItem {
    let isConfirmed = !updater.isOnTrial && !updater.isLeaving
    var images = [state(updater.running.release, slot: 0, isActive: true, isConfirmed: isConfirmed)]
    if let other = updater.secondary {
      images.append(state(other, slot: 1, isConfirmed: !isConfirmed, swap: try? updater.slots.requestedSwap()))
    }
    return ["images": .list(images), "splitStatus": .count(0)]
  }

  private static func setState(_ request: SMPRequest, _ updates: FirmwareUpdates) throws(SMPError) -> DataItem {
    let updater = updates.updater
    let confirms = request.arguments["confirm"].bool ?? false
    let hash = try request.bytes("hash", or: [])
    let isRunning = hash.isEmpty || hash == updater.running.release.digest
    if isRunning, !confirms { throw SMPError(.badState, "the running image cannot be tested", groupCode: 33) }
    if !isRunning, hash != updater.secondary?.digest {
      throw SMPError(.notFound, "no image has that hash", groupCode: 8)
    }
    do throws(FirmwareError) {
      if isRunning {
        try updates.confirm()
      } else {
        try updates.requestSwap(permanent: confirms, confirmsManually: true)
      }
    } catch {
      throw SMPError(error)
    }
    return states(updater)
  }
}

/// The upload of an image. Each answer tells the client where to go on, so requests may be lost or repeated.
private final class SMPUpload {
  /// The image of the last upload, once it is complete.
  var finished: FirmwareRelease?
  /// Whether the client asks for an older or equal version to be refused.
  private(set) var isUpgrade = false
  private let receiver: any ImageReceiver
  private var size = 0
  private var hasDigest = false

  init(_ receiver: any ImageReceiver) { self.receiver = receiver }

  func take(_ request: SMPRequest, begun: () -> Void) throws(SMPError) -> DataItem {
    let (offset, data) = (try request.number("off"), try request.bytes("data"))
    if offset == 0 {
      // Clients also give the slot here.
      guard try request.number("image", or: 0) <= 1 else { throw SMPError(.invalid, "image must be 0", groupCode: 14) }
      let (size, source) = (try request.number("len"), try request.bytes("sha", or: []))
      do { _ = try receiver.begin(size: size, source: source) } catch { throw SMPError(error) }
      (self.size, hasDigest, finished) = (size, source.count == 32, nil)
      isUpgrade = request.arguments["upgrade"].bool ?? false
      begun()
    }
    do throws(FirmwareError) {
      if offset == receiver.progress?.received, !receiver.hasWork {
        // The last byte waits until a delta has been worked off: the client takes the last offset for success.
        let isLast = data.count == size - offset
        try receiver.write(isLast ? Array(data.dropLast()) : data)
        if isLast, !receiver.hasWork { try receiver.write(Array(data.suffix(1))) }
      }
      if receiver.progress?.received == size { finished = try receiver.finish() }
    } catch {
      throw SMPError(error)
    }
    guard finished != nil else { return ["off": .count(receiver.progress?.received ?? 0)] }
    return hasDigest ? ["off": .count(size), "match": .bool(true)] : ["off": .count(size)]
  }
}

extension SMPError {
  fileprivate init(_ error: FirmwareError) {
    switch error {
    case .flash: self.init(.unknown, error.reason, groupCode: 12)
    case .notAnImage: self.init(.invalid, error.reason, groupCode: 23)
    case .tooLarge: self.init(.invalid, error.reason, groupCode: 30)
    case .malformed, .wrongDigest, .malformedDelta, .corruptTransfer: self.init(.corrupt, error.reason)
    case .wrongLength, .wrongBase: self.init(.invalid, error.reason)
    case .unsupported, .wrongBoard: self.init(.unsupported, error.reason)
    case .notTrusted, .noKeys, .tooOld: self.init(.denied, error.reason)
    case .busy: self.init(.busy, error.reason)
    case .onTrial, .notOnTrial, .noPreviousImage, .nothingReady, .notReceiving: self.init(.badState, error.reason)
    }
  }
}
