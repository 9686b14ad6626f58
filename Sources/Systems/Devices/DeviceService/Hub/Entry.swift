import Async
import Bytes
import Control
import DataItems
import DeviceModel
import DeviceProtocol
import DevicesSchema
import JSON
import Model
import Net

/// One device. Times without a type are milliseconds of the loop's clock.
final class Entry: @unchecked Sendable {
  // Sendable: confined to the hub, like the other classes of this file.

  let key: ResourceKey
  var spec: DeviceSpec
  var observation: DeviceObservation
  /// It came to exist by connecting without a key.
  var isSelfRegistered = false
  /// It polls another service, which has authenticated it.
  var isPolled: Bool
  var credential: Credential? { didSet { keyInUse.update { $0 = credential?.key } } }
  /// For those who wait for the device to use a new key.
  let keyInUse = Monitor<[UInt8]?>(nil)
  /// What its connection presented when it last came online, for those who wait for it to use a new certificate.
  let proofInUse = Monitor<LinkProof?>(nil)
  /// The open connections that have presented its token or certificate.
  var provenLinks: Set<Link> = []
  var commands: [QueuedCommand] = []
  /// The stored commands that cannot be decoded. They are written back unchanged, and are not carried out.
  var unreadableCommands: [JSON] = []
  /// The session that is open.
  var peer: Peer?
  /// Sessions of version 2, also those that are beginning or may be resumed; oldest first.
  var sessions: [Peer] = []
  var lastSeen: Timestamp?
  var messages = TokenBucket()
  var hellos = TokenBucket()
  var openings = TokenBucket()
  var reports = TokenBucket()
  /// The instance whose open session another one has ended.
  var displaced: UInt64?
  var isReportDue = false
  var isTransferring = false
  /// The instance that has agreed to reboot, and since when.
  var rebooting: (instance: UInt64, at: Timestamp)?
  var upkeep = Upkeep()

  var uid: WorkloadID { observation.workload }

  init(_ resource: Resource, _ spec: DeviceSpec) {
    key = resource.key
    self.spec = spec
    isPolled = Typed<V1.Device>(expecting: resource).status.transport == .ddi
    observation = DeviceObservation(workload: resource.metadata.uid)
  }
}

/// What is stored about a device that authenticates, besides its resource.
struct Credential: Sendable, Equatable {
  /// `nil` until its enrolment is finished.
  var key: [UInt8]?
  var issuedAt: Timestamp?
  /// When its last enrolment was finished. Unlike `issuedAt`, a rotation of the key does not change it.
  var enrolledAt: Timestamp?
  /// Given to the device, and valid too. The first session with it makes it the only key.
  var next: [UInt8]?
  /// Who got `next` for a token: a digest of the id of its hardware, or else its instance.
  var claimant: UInt64?
  /// The id of the token that it has used.
  var token: String?
  /// Names of `spec.settings` that the device may have got.
  var provisioned: [String] = []
  /// The token or certificate that its connections must present.
  var proof: LinkProof?
  /// Issued, and valid too. The first session with it makes it the only one.
  var nextProof: LinkProof?

  var keys: [[UInt8]] { [key, next].compactMap(\.self) }

  func accepts(_ presented: LinkProof) -> Bool { presented == proof || presented == nextProof }

  init() {}

  init(stored: JSON) {
    key = stored["key"]?.stringValue.flatMap { try? Hex.decode($0) }
    next = stored["next"]?.stringValue.flatMap { try? Hex.decode($0) }
    (issuedAt, claimant) = (Timestamp(stored["issuedAt"].text), UInt64(stored["claimant"].text))
    (token, provisioned) = (stored["token"]?.stringValue, stored["provisioned"].words)
    enrolledAt = Timestamp(stored["enrolledAt"].text)
    proof = stored["proof"].flatMap(LinkProof.init(stored:))
    nextProof = stored["nextProof"].flatMap(LinkProof.init(stored:))
  }

  var stored: JSON {
    JSON.object(["provisioned": .array(provisioned.map(JSON.string))]).with([
      "key": key.map { .string(Hex.encode($0)) }, "next": next.map { .string(Hex.encode($0)) },
      "issuedAt": issuedAt.map { .string($0.description) }, "claimant": claimant.map { .string(String($0)) },
      "token": token.map(JSON.string), "proof": proof?.stored, "nextProof": nextProof?.stored,
      "enrolledAt": enrolledAt.map { .string($0.description) },
    ])
  }
}

/// The other end of a session, in any protocol.
final class Peer: @unchecked Sendable {
  enum Speech {
    case version1(name: String, assignedID: UInt32, deviceType: UInt8)
    case version2(connection: UInt64)
    case coap
  }

  let speech: Speech
  var link: Link
  var session: ServerSession?
  /// `nil` while it is not known, and for the holder of a token.
  var device: Entry?
  var token: Token?
  var isOpen = false
  /// Counts how often it was opened, so that a task notices that its session is over.
  var round = 0
  /// What has come before observers were told that the device is online.
  var early: [Message] = []
  var earlyFrames = 0
  var isAnnounced = false
  /// In version 1: it has taken up the id that it was assigned.
  var usesItsID = false
  /// Without a key, the peer is charged, since anybody can have the name of a device.
  var messages = TokenBucket()
  var excess = TokenBucket()
  var inboxes: [Inbox] = []
  var lastID: UInt32 = 0
  var heardAt: UInt64
  var timer: (token: TimerToken, at: UInt64)?

  init(_ speech: Speech, link: Link, now: UInt64) {
    self.speech = speech
    self.link = link
    heardAt = now
  }

  var name: String { device.map { "device \($0.key.name)" } ?? "the device" }
}

/// A link that the hub keeps state for: a connection, a serial line, or the address of a device of version 1.
final class Line: @unchecked Sendable {
  /// The token or certificate that the connection has presented. It may have been revoked since.
  var proof: LinkProof?
  var splitter: FrameSplitter?
  var version1: Peer?
  /// The sessions of version 2 that were last heard on it.
  var connections: Set<UInt64> = []
  /// For what cannot be charged to a device.
  var noise = TokenBucket()
  var hellos = TokenBucket()
  var timer: TimerToken?
}

/// Where one task waits: for answers, or for its turn.
final class Inbox: @unchecked Sendable {
  var messages: [Message] = []
  var isClosed = false
  var waiter: CheckedContinuation<Void, Never>?
  /// A task is suspended for a moment on its way to waiting, and a wake-up in that moment must not be lost.
  var isWoken = false

  func wake() {
    isWoken = true
    waiter.take()?.resume()
  }
}
