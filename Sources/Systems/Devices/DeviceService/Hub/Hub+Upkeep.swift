import Async
import DataItems
import DeviceProtocol
import Model
import Net

/// The state of the task that brings a device to what is declared.
struct Upkeep {
  static let timeInterval = Duration.seconds(3600)
  static let retryDelay = Duration.seconds(5)
  /// A device tries a change of these settings, and undoes it unless it reaches the daemon again.
  static let linkSettings = ["server", "protocol", "encoding", "ip", "wifi.ssid"]
  /// Each such trial takes the device offline, so one that has failed is repeated only after this long.
  static let linkRetryDelay = Duration.seconds(3600)

  /// A change of link settings that the device has accepted.
  struct LinkTrial {
    var changes: [DataItem.Member]
    /// The `spec.settings` from which the changes came.
    var declared: [String: String]
    /// When to send the changes again. It is set once the device has come back without them.
    var retryAt: Timestamp?
  }

  var isRunning = false
  var isWanted = false
  var timer: TimerToken?
  var timeDueAt = Timestamp(milliseconds: 0)
  /// What the device has said or implied.
  var ownProfile = ""
  var settingsProblem: String?
  var linkTrial: LinkTrial?
  var configurations = TokenBucket()
}

/// Time, settings, keys and queued commands of devices that are online.
extension Hub {
  func tend(_ device: Entry) {
    guard device.peer?.isAnnounced == true, device.peer?.session != nil else { return }
    device.upkeep.isWanted = true
    guard !device.upkeep.isRunning else { return }
    device.upkeep.isRunning = true
    Task {
      defer { device.upkeep.isRunning = false }
      while device.upkeep.isWanted, let peer = device.peer, peer.isAnnounced, peer.session != nil {
        device.upkeep.isWanted = false
        let next = await tend(device, peer)
        if let timer = device.upkeep.timer.take() { loop.cancel(timer) }
        guard device.peer === peer else { continue }
        device.upkeep.timer = loop.schedule(after: max(next - .now(), .milliseconds(10))) { self.tend(device) }
      }
    }
  }

  /// - Returns: when to look again.
  private func tend(_ device: Entry, _ peer: Peer) async -> Timestamp {
    if device.upkeep.timeDueAt <= .now() {
      device.upkeep.timeDueAt = .now() + Upkeep.timeInterval
      try? await setTime(of: peer)
      // So that the stored time is not too old after a crash of the daemon.
      device.observation.seenAt = device.lastSeen
      report(device)
    }
    var times: [Timestamp?] = [device.upkeep.timeDueAt]
    let retryAt = { Timestamp.now() + Upkeep.retryDelay }
    do { try await provision(device, peer) } catch { times.append(retryAt()) }
    times.append(undoneTrial(of: device)?.retryAt)
    do { try await completeCertificate(of: device) } catch { times.append(retryAt()) }
    do { times.append(try await renewKey(of: device)) } catch { times.append(retryAt()) }
    do { times.append(try await runCommands(of: device)) } catch { times.append(retryAt()) }
    return times.compactMap(\.self).min() ?? retryAt()
  }

  // MARK: Settings

  /// What differs between the device's settings and the declared ones.
  private func settingChanges(of device: Entry) -> [DataItem.Member] {
    let present = device.observation.connection?.description["settings"].members ?? []
    // Without its server, a device could not be reached to correct that.
    let removed = (device.credential?.provisioned ?? []).filter { $0 != "server" }
    return Set(removed).union(device.spec.settings.keys).sorted().compactMap { name in
      let wanted = DataItem.Member(Array(name.utf8), device.spec.settings[name].map(DataItem.init(text:)) ?? .null)
      return present.first { $0.name == wanted.name }?.value ?? .null == wanted.value ? nil : wanted
    }
  }

  /// Why the device does not have the declared settings.
  func unsettled(_ device: Entry) -> String? {
    switch device.observation.connection?.version {
    case 2: settingChanges(of: device).isEmpty ? nil : settingsProblem(of: device)
    case 1: device.spec.settings.isEmpty ? nil : "devices of version 1 have no settings"
    default: nil
    }
  }

  private func settingsProblem(of device: Entry) -> String {
    if let problem = device.upkeep.settingsProblem { return problem }
    guard let trial = undoneTrial(of: device) else { return "it has yet to get its settings" }
    let fields = trial.changes.map { "spec.settings." + String(decoding: $0.name, as: UTF8.self) }
    return "it has undone \(fields.joined(separator: ", ")), because it could not reach the daemon; "
      + "it tries again each hour, or when spec.settings changes"
  }

  /// Notes whether a device that begins a session has kept the link settings that it was sent last.
  func concludeLinkTrial(of device: Entry, description: DataItem) {
    guard let trial = device.upkeep.linkTrial else { return }
    let present = description["settings"].members ?? []
    let isKept = trial.changes.allSatisfy(present.contains)
    if isKept {
      device.upkeep.linkTrial = nil
    } else if trial.retryAt == nil {
      device.upkeep.linkTrial?.retryAt = .now() + Upkeep.linkRetryDelay
    }
  }

  /// Returns the trial that the device has undone, for as long as it must not be repeated.
  private func undoneTrial(of device: Entry) -> Upkeep.LinkTrial? {
    guard let trial = device.upkeep.linkTrial, let retryAt = trial.retryAt else { return nil }
    return trial.declared == device.spec.settings && .now() < retryAt ? trial : nil
  }

  private static func setsLink(_ change: DataItem.Member) -> Bool {
    change.value != .null && Upkeep.linkSettings.contains(String(decoding: change.name, as: UTF8.self))
  }

  private func provision(_ device: Entry, _ peer: Peer) async throws(APIError) {
    let declared = device.spec.settings
    let names = declared.keys.sorted()
    var changes = settingChanges(of: device)
    if undoneTrial(of: device) == nil {
      // A trial that was undone is over once it may be repeated.
      if device.upkeep.linkTrial?.retryAt != nil { device.upkeep.linkTrial = nil }
    } else {
      changes.removeAll(where: Self.setsLink)
    }
    if !changes.isEmpty {
      guard device.upkeep.configurations.take(perSecond: 1, burst: 20, now: now) else {
        throw APIError(.rateLimited, "the device keeps changing its settings")
      }
      // Stored first, so that a name is never on the device without being known here.
      try await changeCredential(of: device) { $0.provisioned = Set($0.provisioned).union(names).sorted() }
      do { _ = try await call(.configure, ["settings": .map(changes)], on: peer) } catch {
        device.upkeep.settingsProblem = error.message
        report(device)
        throw error
      }
      device.upkeep.settingsProblem = nil
      let linkChanges = changes.filter(Self.setsLink)
      if !linkChanges.isEmpty { device.upkeep.linkTrial = Upkeep.LinkTrial(changes: linkChanges, declared: declared) }
      changeConnection(of: device) { connection in
        let kept = (connection.description["settings"].members ?? []).filter { old in
          !changes.contains { $0.name == old.name }
        }
        let settings = DataItem.map(kept + changes.filter { $0.value != .null })
        connection.description = Self.description(connection.description, with: ["settings": settings])
      }
    }
    if device.credential?.provisioned != names { try await changeCredential(of: device) { $0.provisioned = names } }
  }

  // MARK: Keys

  /// Finishes a rotation that was interrupted, or begins one for a key that is too old.
  ///
  /// - Returns: when that is due.
  private func renewKey(of device: Entry) async throws(APIError) -> Timestamp? {
    guard let credential = device.credential, credential.claimant == nil else { return nil }
    if credential.next == nil {
      guard device.spec.keyLifetime > 0, let issuedAt = credential.issuedAt else { return nil }
      let now = Timestamp.now()
      let due = max(now, issuedAt + .milliseconds(device.spec.keyLifetime))
      guard due == now else { return due }
      if let opening = device.spec.maintenance?.next(from: now), opening > now { return opening }
    }
    try await rotateKey(of: device, unlessNewerThan: credential.key)
    return .now()
  }

  /// Both keys are valid from before the device gets the new one until it has used that, so no loss can lock it out.
  /// A device with mutual TLS also gets a new certificate.
  ///
  /// - Parameter old: nothing is done if the device no longer has this key.
  func rotateKey(of device: Entry, unlessNewerThan old: [UInt8]? = nil) async throws(APIError) {
    try await acquireUnlessCancelled(.transfer(device.uid))
    defer { release(.transfer(device.uid)) }
    guard old == nil || old == device.credential?.key else { return }
    let peer = try peer(of: device.key)
    guard peer.session != nil else {
      let remedy = device.credential == nil ? "" : "; issue its next credential with `aether device credential`"
      throw APIError(.failedPrecondition, "\(peer.name) does not speak version 2 of the protocol" + remedy)
    }
    let certificate = takesCertificates(device) ? try await sendCertificate(to: device, on: peer) : nil
    let fresh = cryptography.random(32)
    try await changeCredential(of: device) {
      if $0.key != nil, $0.next == nil || $0.claimant != nil { ($0.next, $0.claimant) = (fresh, nil) }
    }
    guard let next = device.credential?.next else {
      throw APIError(.failedPrecondition, "the key of \(peer.name) was revoked")
    }
    var failure: APIError?
    do {
      _ = try await call(.setIdentity, ["name": DataItem(text: device.key.name), "key": .bytes(next)], on: peer)
    } catch {
      // It may have changed to the new key before its answer arrived.
      guard error.code == .unavailable else { throw error }
      failure = error
    }
    if await !device.keyInUse.wait(atMost: .seconds(3), until: { $0 == next }), !Task.isCancelled {
      if device.peer === peer, device.credential?.key != next { drop(peer, "it is to use its new key") }
      await device.keyInUse.wait(atMost: .seconds(12)) { $0 == next }
    }
    guard device.credential?.key == next else {
      throw failure ?? APIError(.unavailable, "\(peer.name) has not used its new key yet; both are valid until it does")
    }
    if let certificate { try await awaitUse(of: certificate, by: device) }
  }

  /// A session was opened with this key.
  func confirm(_ key: [UInt8], of device: Entry) async throws(APIError) {
    guard let before = device.credential, before.key != key else { return }
    try await changeCredential(of: device) {
      guard $0.next == key else { return }
      if $0.claimant != nil {
        // An enrolment replaces all that the device had before.
        $0.proof = nil
        $0.nextProof = nil
        $0.enrolledAt = .now()
      }
      $0.key = key
      $0.issuedAt = .now()
      $0.next = nil
      $0.claimant = nil
    }
    guard device.credential?.key == key else { throw APIError(.forbidden, "its key was replaced") }
    (before.claimant == nil ? figures.rotations : figures.enrolments).increment()
    record(before.claimant == nil ? "keyRotated" : "enrolled", of: device, device.peer?.link.address ?? "")
    guard let token = before.token.flatMap({ tokens[$0] }) else { return }
    token.claims[device.uid] = nil
    if token.claims.isEmpty, token.isUsedUp, token.beginning == 0 { try? await remove(token) }
  }
}
