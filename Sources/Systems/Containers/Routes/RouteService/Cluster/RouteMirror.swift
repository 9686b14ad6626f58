import Async
import ClusterAPI
import ContainersSchema
import Gateway
import JSON
import Logging
import MachinesSchema
import Model
import Net
import Store

/// On the other nodes: keeps the proxy as the leader has last said, also while there is none.
actor RouteMirror {
  /// For ports that were taken, and for a tunnel that has come.
  private static let interval = Duration.seconds(1)

  private let proxy: ProxyKeeper
  private let link: ProxyLink
  private let metrics: RouteMetrics
  private let settings: RouteSettings
  /// A worker without addresses of its own has those of the leader.
  private let inherits: Bool
  private let store: ResourceStore
  private let saved: SavedPlan
  private let steps: WorkQueue<Never>
  private let logger = Logger("routes")
  /// What ``saved`` has, and what it is to have.
  private var document: JSON?
  private var unsaved: JSON?
  private var plan: NodePlan
  private var challenges: [String: ChallengeAnswer] = [:]
  /// Ports that workloads on this node publish, which it does not inherit.
  private var published: [ResourceKey: [Int64]] = [:]
  private var problem: String?

  init(_ keeper: RouteKeeper, _ link: ProxyLink, _ settings: RouteSettings, _ context: ServiceContext) {
    self.link = link
    self.settings = settings
    proxy = keeper.proxy
    metrics = keeper.metrics
    steps = keeper.mirrorSteps
    store = context.store
    inherits = !settings.hasAddresses && !context.store.isShared
    saved = SavedPlan(context)
    let document = SavedPlan(context).read()
    self.document = document
    plan = document.map(NodePlan.init) ?? NodePlan()
  }

  /// Before the proxy is adopted.
  func prepare() async {
    guard inherits else { return }
    var new = settings
    guard let section = plan.settings, (try? new.read(section)) != nil else { return }
    let taken = Set(published.values.joined())
    new.http.removeAll { taken.contains(Int64($0.port)) }
    new.https.removeAll { taken.contains(Int64($0.port)) }
    await proxy.use(new)
  }

  /// Until this daemon leads, or the task is cancelled.
  func run(over relay: any Relay, on group: EventLoopGroup) async {
    await withDiscardingTaskGroup { tasks in
      tasks.addTask { await self.keepServing(over: relay, on: group) }
      tasks.addTask { while (try? await relay.untilRemoved()) != nil { await self.take([:]) } }
      if inherits { tasks.addTask { await self.followPorts() } } else { steps.wake() }
      await relay.subscribe(NodePlan.purpose, ["listens": .bool(!inherits)]) { [self] stream in
        // It ends with the session.
        try? await stream.receiveDocuments { await take($0) }
        await forgetServing()
      }
      tasks.cancelAll()
    }
  }

  private func take(_ new: JSON) {
    plan = NodePlan(new)
    challenges = Dictionary(
      (new["challenges"]?.objectValue?.members ?? []).map { ($0.name, ChallengeAnswer($0.value)) }
    ) { $1 }
    steps.wake()
    unsaved = new.with(["serving": .none, "challenges": .none])
  }

  private func forgetServing() {
    plan.serving = []
    steps.wake()
  }

  private func followPorts() async {
    func take(_ resource: Resource, isGone: Bool) {
      let ports = isGone ? [] : resource.cellSpec.ports.filter { $0.protocol != .udp }.map(\.hostPort)
      if exchange(&published[resource.key], with: ports.nonEmpty) != ports.nonEmpty { steps.wake() }
    }
    await store.follow(logger: logger) {
      published = [:]
      for kind in [V1.Cell.kind, V1.Machine.kind] {
        for each in try await store.all(kind: kind) { take(each, isGone: false) }
      }
      steps.wake()
    } take: { changes in
      for change in changes where [V1.Cell.kind, V1.Machine.kind].contains(change.resource.kind) {
        take(change.resource, isGone: change.type == .deleted)
      }
    }
  }

  private func keepServing(over relay: any Relay, on group: EventLoopGroup) async {
    await steps.run(pause: .milliseconds(20)) { _ in
      if let new = unsaved, new != document, await saved.write(new) { document = new }
      let plan = plan
      await prepare()
      link.update(throughLeader: plan.serving, over: relay, on: group)
      metrics.show(plan.routes)
      let problems = await proxy.serve(plan.routes.mapValues(\.plan), peers: plan.peers)
      if let new = problems.http ?? problems.https, new != problem { logger.warning("\(new)") }
      problem = problems.http ?? problems.https
      for host in link.challenges.value.keys where challenges[host] == nil { link.removeChallenge(of: host) }
      for (host, answer) in challenges where link.challenges.value[host] != answer {
        try? await link.show(answer, for: host)
      }
      return plan.routes.isEmpty && plan.peers.own.isEmpty ? nil : Self.interval
    }
  }
}
