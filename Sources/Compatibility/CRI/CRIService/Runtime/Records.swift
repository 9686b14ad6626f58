import GRPC
import Logging
import Node
import Protobuf
import System

protocol Record: ProtobufMessage {
  /// Names its folder, and itself in messages.
  static var noun: String { get }
  var id: String { get }
}

/// The sandboxes or the containers, each in a file. Only root reads them: they hold the pods' variables.
struct Records<Item: Record> {
  private let folder: String
  private(set) var items: [String: Item] = [:]

  init(in parent: String) { folder = "\(parent)/\(Item.noun)" }

  subscript(id: String) -> Item? { items[id] }

  /// A damaged file is left where it is, and must not keep the other pods from being served.
  mutating func load() throws(SystemError) {
    guard Files.isDirectory(folder) else { return }
    for name in try Files.names(in: folder) where !name.contains(".") {
      let bytes = try Files.read("\(folder)/\(name)", limit: 32 << 20)
      var limits = ProtobufLimits()
      limits.sizeMax = bytes.count
      if let item = try? Item(serialized: bytes, limits: limits), item.id == name {
        items[name] = item
      } else {
        CRIService.logger.error("a record is damaged, and is left out", ["file": .string("\(folder)/\(name)")])
      }
    }
  }

  /// Changes nothing unless it is stored.
  mutating func store(_ item: Item) throws(SystemError) {
    try Files.makeDirectories(folder, mode: 0o700)
    try Files.replace("\(folder)/\(item.id)", with: item.serialized(), mode: 0o600, durable: true)
    items[item.id] = item
  }

  /// For what has happened, whether or not it can be stored: a full disk must not keep pods from ending.
  mutating func note(_ item: Item) {
    do throws(SystemError) { try store(item) } catch {
      CRIService.logger.error("cannot store a record", ["error": .init(error)])
      items[item.id] = item
    }
  }

  mutating func remove(_ id: String) throws(SystemError) {
    for suffix in [".new", ""] { try Files.removeTree("\(folder)/\(id)\(suffix)") }
    items[id] = nil
  }

  /// By its id, or by a beginning that no other id has.
  func find(_ prefix: String) throws(GRPCError) -> Item? {
    if let item = items[prefix] { return item }
    guard !prefix.isEmpty else { throw GRPCError(.invalidArgument, "the id of the \(Item.noun) is missing") }
    let found = items.values.filter { $0.id.hasPrefix(prefix) }
    guard found.count < 2 else { throw GRPCError(.invalidArgument, "\(found.count) ids begin with \(prefix)") }
    return found.first
  }

  func get(_ prefix: String) throws(GRPCError) -> Item {
    guard let item = try find(prefix) else {
      throw GRPCError(.notFound, "\(Item.noun) \(prefix.prefix(100)) not found")
    }
    return item
  }
}

extension Kept.Sandbox: Record {
  static let noun = "sandbox"

  var state: CRI.PodSandboxState { phase == .ready ? .sandboxReady : .sandboxNotready }
  var labels: [String: String] { config?.labels ?? [:] }
  var annotations: [String: String] { config?.annotations ?? [:] }
  var name: String { "\(config?.metadata?.namespace ?? "")/\(config?.metadata?.name ?? "")" }

  var summary: CRI.PodSandbox {
    CRI.PodSandbox(
      id: id, metadata: config?.metadata, state: state, createdAt: createdAt, labels: labels, annotations: annotations,
      runtimeHandler: runtimeHandler)
  }

  var status: CRI.PodSandboxStatus {
    CRI.PodSandboxStatus(
      id: id, metadata: config?.metadata, state: state, createdAt: createdAt,
      network: .init(ip: addresses.first ?? "", additionalIps: addresses.dropFirst().map { CRI.PodIP(ip: $0) }),
      linux: .init(namespaces: .init(options: config?.namespaces)), labels: labels, annotations: annotations,
      runtimeHandler: runtimeHandler)
  }

  func matches(_ filter: CRI.PodSandboxFilter) -> Bool {
    phase != .creating && id.hasPrefix(filter.id) && (filter.state?.state ?? state) == state
      && filter.labelSelector.allSatisfy { labels[$0.key] == $0.value }
  }
}

extension Kept.Container: Record {
  static let noun = "container"

  var state: CRI.ContainerState {
    finishedAt != 0 ? .containerExited : startedAt != 0 ? .containerRunning : .containerCreated
  }
  var labels: [String: String] { config?.labels ?? [:] }
  var annotations: [String: String] { config?.annotations ?? [:] }

  var summary: CRI.Container {
    CRI.Container(
      id: id, podSandboxId: sandboxId, metadata: config?.metadata, image: config?.image, imageRef: imageId,
      state: state,
      createdAt: createdAt, labels: labels, annotations: annotations, imageId: imageId)
  }

  var status: CRI.ContainerStatus {
    // A kubelet asks for the image by its id, and shows users the name that it gets back.
    var image = config?.image ?? .init()
    if !image.userSpecifiedImage.isEmpty { image.image = image.userSpecifiedImage }
    return CRI.ContainerStatus(
      id: id, metadata: config?.metadata, state: state, createdAt: createdAt, startedAt: startedAt,
      finishedAt: finishedAt, exitCode: exitCode, image: image, imageRef: imageRef, reason: reason, message: message,
      labels: labels, annotations: annotations, mounts: config?.mounts ?? [], logPath: logPath,
      resources: .init(linux: config?.linux?.resources), imageId: imageId, stopSignal: stopSignal)
  }

  func matches(_ filter: CRI.ContainerFilter) -> Bool {
    id.hasPrefix(filter.id) && sandboxId.hasPrefix(filter.podSandboxId) && (filter.state?.state ?? state) == state
      && filter.labelSelector.allSatisfy { labels[$0.key] == $0.value }
  }

  /// - Parameter exit: `nil`: it is gone, and nobody saw how, as after a reboot.
  mutating func end(_ exit: ExitReason?, at time: WallTime) {
    finishedAt = max(Int64(clamping: time), startedAt, 1)
    exitCode = exit?.exitCode ?? 255
    switch exit {
    case nil: (reason, message) = ("Unknown", "it exited while the daemon was down, with its supervisor or the node")
    case .code(0): reason = "Completed"
    case .code, .signal: reason = "Error"
    case .outOfMemory: reason = "OOMKilled"
    case .cellLost: (reason, message) = ("Error", "it was killed together with its supervisor")
    case .startFailed(_, let text): (reason, message) = ("StartError", text)
    }
  }
}

extension ExitReason {
  /// As a shell reports it.
  var exitCode: Int32 {
    switch self {
    case .code(let code): code
    case .signal(let signal): 128 + signal
    case .outOfMemory, .cellLost: 137
    case .startFailed: 128
    }
  }
}
