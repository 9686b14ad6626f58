import Bytes
import DataItems
import DeviceModel
import DevicesSchema
import JSON
import Model

/// The resources of one owner that concern rollouts, by name.
struct Holdings: Sendable {
  let owner: String
  /// Without their status.
  private(set) var devices: [String: Resource] = [:]
  private(set) var firmwares: [String: Resource] = [:]
  private(set) var rollouts: [String: Resource] = [:]

  init(owner: String) { self.owner = owner }

  var all: [Resource] { Array(devices.values) + firmwares.values + rollouts.values }

  /// - Returns: whether that may change a decision.
  mutating func note(_ resource: Resource, isGone: Bool) -> Bool {
    var resource = resource
    let name = resource.metadata.name
    func update(_ resources: inout [String: Resource]) -> Bool {
      if let known = resources[name], known.metadata.revision > resource.metadata.revision { return false }
      guard isGone || resources[name] != resource else { return false }
      resources[name] = isGone ? nil : resource
      return true
    }
    switch resource.kind {
    case V1.Firmware.kind: return update(&firmwares)
    case V1.Rollout.kind: return update(&rollouts)
    default:
      (resource.status, resource.metadata.revision) = (.null, 0)
      return update(&devices)
    }
  }

  func devices(selectedBy spec: RolloutSpec) -> [String] {
    let candidates = spec.deviceName.map { devices[$0].map { [$0] } ?? [] } ?? Array(devices.values)
    return candidates.filter { !$0.isDeleting && spec.selector.matches($0.metadata.labels) }.map(\.metadata.name)
  }

  var allFirmwares: [Typed<V1.Firmware>] { firmwares.values.compactMap(Typed<V1.Firmware>.init) }

  func firmware(named name: String) -> Typed<V1.Firmware>? { firmwares[name].flatMap(Typed<V1.Firmware>.init) }

  func firmware(of release: Release) -> Typed<V1.Firmware>? {
    allFirmwares.filter { FirmwareKind.digest(of: $0) == release.artifact && $0.status.sha256 != nil }
      .min { $0.key < $1.key }
  }
}

/// The devices and releases of one owner as they are now.
struct Fleet: Surroundings {
  let holdings: Holdings
  private let links: any DeviceLinks
  private let targets: Targets
  private let approvals: ApprovalPolicy
  private let releases: [String: Release]

  init(holdings: Holdings, links: any DeviceLinks, targets: Targets, approvals: ApprovalPolicy) {
    (self.holdings, self.links, self.targets, self.approvals) = (holdings, links, targets, approvals)
    releases = holdings.allFirmwares.compactMap(Release.init).reduce(into: [:]) { $0[$1.identity] = $1 }
  }

  func release(withIdentity identity: String) -> Release? { releases[identity] }

  func view(of name: String, at now: Timestamp) -> DeviceView? {
    guard let device = holdings.devices[name], !device.isDeleting else { return nil }
    var view = links.connection(of: device.key).map(DeviceView.init) ?? targets.view(of: device) ?? DeviceView()
    let opening = links.maintenance(of: device, from: now)
    view.opensAt = opening > now ? opening : nil
    view.createdAt = view.createdAt ?? device.metadata.createdAt
    view.labels = device.metadata.labels
    view.approval = approvals.approval(of: device.key) ?? device.metadata.approval
    return view
  }
}

extension DeviceView {
  fileprivate init(_ connection: DeviceConnection) {
    let firmware = connection.description["firmware"]
    func identity(_ image: DataItem) -> String? {
      image["sha256"].bytes.map { Hex.encode($0.prefix(32)) } ?? image["sha256"].string.map { String($0.prefix(64)) }
    }
    self.init(
      isOnline: true, instance: connection.instance, image: identity(firmware) ?? "",
      version: Member.short(firmware["version"].string ?? ""), isOnTrial: firmware["state"] == "onTrial",
      previous: identity(firmware["previous"]), rejected: identity(firmware["rejected"]),
      reason: firmware["reason"].string ?? "", securityCounter: firmware["securityCounter"].integer ?? 0,
      problems: connection.problems)
    createdAt = connection.enrolledAt
    board = connection.description["board"].string.map(Member.short)
    if firmware.members == nil {
      obstacle = connection.version == 1 ? "version 1 of the protocol has no updates" : "it accepts no updates"
    } else if firmware["trustsNoKey"].bool == true {
      obstacle = "it trusts no key for firmware; enrol it with --trust"
    }
  }
}
