import Consensus
import Dispatch

/// Checks the signatures of clients on another thread, so that the replica finds them in the cache and votes do not wait.
///
/// It hands over many requests at once. One by one they would make small proposals, whose votes take the processor
/// from the checks, which keeps the proposals small.
final class SignatureWorker: @unchecked Sendable {
  // Sendable: confined to the loop of its mesh; the queue only gets messages.

  /// Of clients; it takes all that replicas have sent.
  private static let messagesPerRound = 256
  /// Checked requests wait for the next round only while all of them could still share a proposal.
  private static let gatheredMax = Replica.requestsPerProposal

  private let mesh: Mesh
  private let queue = DispatchQueue(label: "swarm-signatures")
  private var waiting: [Link] = []
  private var isBusy = false
  private var gathered: [(request: Request, sender: ID)] = []
  /// Since the last delivery. Forgeries count, too, so that they cannot hold back the requests of others.
  private var checkedCount = 0
  /// `nil` once the replica has stopped.
  var deliver: ((Replica.Event) -> Void)?

  init(_ mesh: Mesh) { self.mesh = mesh }

  func add(_ message: Message, bytes: Int, of link: Link) {
    link.unverified.messages.append(message)
    link.unverified.bytes += bytes
    guard !link.isVerifying else { return }
    enqueue(link)
    guard !isBusy else { return }
    isBusy = true
    // After all links have been read.
    mesh.loop.execute { self.round(isFirst: true) }
  }

  /// Replicas go first: they forward the requests by which they judge the primary.
  private func enqueue(_ link: Link) {
    link.isVerifying = true
    waiting.insert(link, at: link.identity?.replica == nil ? waiting.count : 0)
  }

  private func round(isFirst: Bool = false) {
    var (work, count) = ([(link: Link, messages: [Message])](), 0)
    for link in waiting where count < Self.messagesPerRound {
      work.append((link, exchange(&link.unverified, with: ([], 0)).messages))
      if link.identity?.replica == nil { count += work[work.count - 1].messages.count }
    }
    waiting.removeFirst(work.count)
    isBusy = !work.isEmpty
    guard isBusy else { return }
    // One signature takes less time than handing it over.
    if isFirst, work.count == 1, work[0].messages.count == 1, case .request = work[0].messages[0] {
      return finish(work, forgeries: [isForged(work[0].messages[0])])
    }
    queue.async { [self, work] in
      let forgeries = work.map { $0.messages.contains(where: isForged) }
      mesh.loop.execute { [self] in finish(work, forgeries: forgeries) }
    }
  }

  private func finish(_ work: [(link: Link, messages: [Message])], forgeries: [Bool]) {
    for ((link, messages), isForged) in zip(work, forgeries) {
      guard let sender = link.identity?.sender else { continue }
      if isForged { mesh.penalize(sender) }
      checkedCount += messages.count
      for message in messages where link.connection.isOpen { pass(message, from: sender) }
      link.isVerifying = false
      if link.connection.isOpen, !link.unverified.messages.isEmpty { enqueue(link) }
    }
    if waiting.isEmpty || checkedCount + waiting.count > Self.gatheredMax { deliverGathered() }
    round()
  }

  private func pass(_ message: Message, from sender: ID) {
    if case .request(let request) = message { return gathered.append((request, sender)) }
    deliverGathered()
    deliver?(.received(message, from: sender))
  }

  private func deliverGathered() {
    let requests = exchange(&gathered, with: [])
    checkedCount = 0
    if !requests.isEmpty { deliver?(.requests(requests)) }
  }

  /// The replica judges a proposal itself, since it must also suspect the primary.
  private func isForged(_ message: Message) -> Bool {
    if case .request(let request) = message { return !request.isAuthentic(in: mesh.cluster) }
    if case .prePrepare(_, let batch?) = message { _ = batch.requests.allSatisfy { $0.isAuthentic(in: mesh.cluster) } }
    return false
  }
}
