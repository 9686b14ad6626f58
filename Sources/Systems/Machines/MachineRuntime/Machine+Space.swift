import Hypervisors
import Node
import System

/// A machine whose node has no space for its writes waits until there is some, and loses nothing.
extension Machine {
  private static let spaceNotice = "it is paused because the node's disk is full, and continues when there is space"

  /// What its status says while it waits.
  var diskNotice: String? { up?.isWaitingForSpace == true ? Self.spaceNotice : nil }

  /// Throws instead of letting a request wait for a guest that cannot answer.
  func requireSpace() throws(NodeError) {
    if let diskNotice { throw .unavailable(feature: "machine \(record.name)", reason: diskNotice) }
  }

  /// Lets a guest continue that the hypervisor has paused for lack of space, or records that it still waits.
  ///
  /// - Parameter onlyIfWaiting: Skips a machine that is not known to wait.
  func checkSpace(onlyIfWaiting: Bool) {
    guard driver.features.contains(.waitsForSpace), diskNotice != nil || !onlyIfWaiting else { return }
    updateWaiting { try $0.retryWrites() }
  }

  /// Pauses or resumes a guest whose hypervisor would give it I/O errors on a full disk.
  ///
  /// - Returns: Whether the machine has such a hypervisor running.
  func hold(whileDiskIsNearlyFull isNearlyFull: Bool) -> Bool {
    guard !driver.features.contains(.waitsForSpace), up != nil else { return false }
    if isNearlyFull || diskNotice != nil { updateWaiting { try $0.hold(whileDiskIsNearlyFull: isNearlyFull) } }
    return true
  }

  /// Runs a check of the processors on a thread, and records whether the guest waits for space.
  ///
  /// It does not use the queue of operations, since a boot or a stop may be what waits for the guest.
  ///
  /// - Parameter check: Returns `nil` if the guest has not waited, and otherwise whether it continues now.
  private func updateWaiting(_ check: @escaping @Sendable (Processors) throws -> Bool?) {
    guard let checked = up, !checked.isCheckingSpace else { return }
    up?.isCheckingSpace = true
    Task {
      defer { if up?.jail === checked.jail { up?.isCheckingSpace = false } }
      let hasSucceeded: Bool?
      // A hypervisor that has exited is noticed elsewhere, and one that is frozen is asked again.
      do {
        hasSucceeded = try await Thread.attempt(name: "machine") { try check(checked.processors) }
      } catch { return }
      guard up?.jail === checked.jail else { return }
      setWaitingForSpace(hasSucceeded == false)
      // The guest's clock has stood still.
      if hasSucceeded == true { renew() }
    }
  }

  private func setWaitingForSpace(_ isWaiting: Bool) {
    guard up?.isWaitingForSpace != isWaiting else { return }
    up?.isWaitingForSpace = isWaiting
    if isWaiting { warn("a machine cannot write", MachineError(Self.spaceNotice)) }
    if record.isCell, record.isUp, role == .declared { node.publish(.cellChanged(id)) }
    fleet.changed(self, record)
  }
}
