import Dialer
import System
import BackupFormat
import CLinux
import Clocks
import ClusterService
import Control
import DataRecords
@preconcurrency import Dispatch
import Etcd
import Gateway
import Glibc
import HTTPServer
import Identity
import Linux
import Logging
import Model
import Net
import Store
import Synchronization
import Telemetry
import Version

/// The daemon: assembles its parts, starts them in order of their dependencies and stops them in reverse order.
enum Daemon {
  private static let drainTime = Duration.seconds(5)

  static func run(_ configuration: Configuration) async throws {
    // Inherited descriptors must not leak into workloads, which outlive this process.
    _ = clinux_close_on_exec_from(3)
    let signals = Signals([SIGINT, SIGTERM, SIGHUP])
    signal(SIGPIPE, SIG_IGN)
    // Exceeding the file size limit should fail the write, not kill the daemon.
    signal(SIGXFSZ, SIG_IGN)
    try configureLogging(configuration.log)
    let logger = Logger("aetherd")
    if let problem = ControlSocket.problem(in: configuration.paths.runtime) { throw APIError(.invalid, problem) }
    try makeDirectory(configuration.paths.state, mode: 0o711)
    try makeDirectory(configuration.paths.runtime, mode: 0o711)
    try StateRestore.refuseUnfinished(in: configuration.paths.state)
    let watching = FullDisk.watch(configuration)
    defer { watching?.cancel() }
    let trimming = HeapTrimming.start()
    defer { trimming.cancel() }

    try configuration.outbound.apply(runtime: configuration.paths.runtime)
    if configuration.isRehearsal {
      Dialer.shared.isOffline = true
      logger.warning("this is the rehearsal of a restore: no jobs, alerts, cluster, backups or outbound connections")
    }
    for listener in configuration.listeners {
      ReservedPorts.reserve(listener.address, isUDP: listener.isUDP, for: listener.field)
    }
    let clock = ObservedClock(path: "\(configuration.paths.state)/\(ObservedClock.fileName)")
    let observing = Task { await clock.run() }
    defer {
      observing.cancel()
      clock.save()
    }
    let retention = ExpiredRetention { clock.age(of: Timestamp($0)) }
    let certificates = try certificates(configuration, retention: retention)
    let development = try configuration.usesDevelopmentIssuer ? DevelopmentIssuer.open(configuration.paths.issuer) : nil
    if development != nil {
      logger.warning(
        "the development issuer is enabled: everyone who can connect to loopback can get a token for any user")
    }
    let access = try Access(
      configuration.tokens,
      users: try UserIssuer.open(
        configuration.paths.issuer, authority: certificates.directory.authority.certificate, retention: retention),
      certificates: certificates, development: development, identity: configuration.identity)

    var options = StoreOptions()
    options.changesMax = Int64(configuration.changesKept)
    let kinds = configuration.services.flatMap(\.kinds).map(\.definition)
    for kind in kinds { options.amounts[kind.kind] = kind.amounts }
    options.kinds = KindRegistry(kinds)
    options.programVersion = Version.current
    options.onRefusal = { error in
      logger.error("restarting in place to reopen the store; workloads keep running", ["error": .init(error)])
      LogSystem.shared.flush()
      let failure = ProcessImage.replace(by: Files.runningExecutable() ?? "", CommandLine.arguments)
      logger.error("cannot restart; aetherd must be restarted manually", ["error": .init(failure)])
    }
    let records = try configuration.dataRecords()
    try await configuration.refuseNewStore(beside: records)
    let etcd = try await startEtcd(configuration)
    guard let store = try await openStore(configuration, options, signals, logger) else { return }
    var hasStarted = false
    defer {
      // After a failed start the services still run, and their complaints about the closed store would hide the cause.
      if !hasStarted { endLogging() }
      store.close()
    }
    if let log = store.repairedLog {
      logger.warning(
        "removed an incomplete write after a power failure; it had not been acknowledged",
        ["file": .string(log + ".torn")])
    }
    let metrics = MetricsRegistry.shared
    metrics.addProcessMetrics()
    var context = ServiceContext(
      folders: configuration.paths.services, store: store,
      audit: try AuditLog(directory: configuration.paths.audit), metrics: metrics)
    context.certificates = certificates
    context.clock = clock
    context.userFolders = try UserFolders(
      policy: configuration.policy, file: configuration.paths.state + "/user-folders.json")
    context.isRehearsal = configuration.isRehearsal
    context.configurationFile = configuration.paths.configuration
    context.membership = configuration.services.compactMap(\.membership).first ?? Membership()
    access.share(by: context.membership.files)
    for service in configuration.services { try await service.reservePorts(context) }
    for service in configuration.services { context.services.append(try await service.start(context)) }
    let trash = context.service((any DataTrash).self)
    let recording = Task { await records.follow(store, trash: trash) }
    defer { recording.cancel() }
    let controller = Controller(
      store: store, drivers: context.services.compactMap(\.driver), membership: context.membership, trash: trash)
    try await controller.start()
    Task {
      do { try await controller.untilListed() } catch {
        // Like a failure at the start: nothing would be reconciled.
        LogSystem.shared.flush()
        report((error as? StoreError)?.apiError.message ?? "\(error)")
        exitProcess(1)
      }
    }

    let gateway = Gateway(
      context, controller: controller, access: access, configuration: gatewayConfiguration(configuration))
    let group = try EventLoopGroup(count: 2)
    var ends: [@Sendable () async -> Void] = []
    for service in context.services { ends.append(try await service.serve(gateway, on: group)) }
    let address = try configuration.listenAddress()
    // The exit status makes systemd try again, since the address may belong to a VPN that is not up yet.
    if let problem = Listener.problem(binding: address.with(port: 0)) {
      throw APIError(.unavailable, "`listen` is \(address): \(problem)")
    }
    let server = try HTTPServer.bind(
      address, group: group, tls: try access.tls.context(access.tls.gateway),
      configuration: gateway.serverConfiguration(), router: gateway.router())
    let control = try ControlSocket.bind(in: configuration.paths.runtime, group: group, gateway: gateway)
    hasStarted = true
    gateway.setReady(true)
    logger.info("gateway listens", ["address": .string("https://\(server.address)")])
    for service in context.services { service.ready() }
    ServiceManager.notify("READY=1")

    let limiting = Task {
      await gateway.limitStoredPaths()
      await gateway.warnAboutRemovedUsers()
    }
    let renewal = Task {
      await access.keepCertificatesValid(by: clock) { result in
        switch result {
        case .success(let names): logger.info("renewed certificates", ["names": .string(names.joined(separator: " "))])
        case .failure(let error): logger.error("cannot renew certificates", ["error": .init(error)])
        }
      }
    }
    while await signals.next() == SIGHUP {
      do { try await access.renewCertificates() } catch {
        logger.error("cannot reload certificates", ["error": .init(error)])
      }
    }
    renewal.cancel()
    limiting.cancel()
    logger.info("stopping", ["work": .string(configuration.onExit.rawValue)])
    gateway.setReady(false)
    for end in ends.reversed() { await end() }
    await server.shutdown(grace: drainTime)
    await control.shutdown(grace: drainTime)
    await controller.stop()
    for service in context.services.reversed() { await service.stop(endsWork: configuration.onExit == .stop) }
    group.shutdown()
    if let etcd, configuration.onExit == .stop {
      store.close()
      await etcd.stop()
    }
    context.audit.flush()
    logger.info("stopped")
    LogSystem.shared.flush()
  }

  /// Stops workloads that an earlier daemon left running. If one system fails, the others still stop theirs.
  static func endWork(_ configuration: Configuration) async throws {
    let giveBack = FullDisk.borrowEarlierReserve(in: configuration.paths.state)
    defer { giveBack() }
    var firstError: (any Error)?
    for service in configuration.services.reversed() {
      do { try await service.endWork(configuration.paths.services) } catch { firstError = firstError ?? error }
    }
    if let firstError { throw firstError }
  }

  // MARK: Components

  /// Starts the etcd member of this control plane, if it runs one.
  private static func startEtcd(_ configuration: Configuration) async throws -> ManagedEtcd? {
    guard configuration.runsEtcd else { return nil }
    // The store's lock would keep a second daemon out only after it has restarted the member of the first.
    guard ControlSocket.daemon(in: configuration.paths.runtime) == .none else {
      throw APIError(.failedPrecondition, "another daemon is running with the state \(configuration.paths.state)")
    }
    if Files.isDirectory(configuration.store.own) {
      try await FullDisk.withReserve(configuration) {
        try await ManagedEtcd.removeEmptyStore(state: configuration.paths.state)
      }
    }
    return try await ManagedEtcd.start(state: configuration.paths.state)
  }

  /// Waits for etcd, which may start later than this daemon.
  ///
  /// - Returns: `nil` if the daemon was told to stop meanwhile.
  private static func openStore(
    _ configuration: Configuration, _ options: StoreOptions, _ signals: Signals, _ logger: Logger
  ) async throws -> ResourceStore? {
    let name = configuration.services.compactMap(\.membership).first?.node
    // Without an election, every daemon on that etcd would run everything.
    guard configuration.etcd == nil || name != nil else {
      throw APIError.invalid(
        "store.etcd", "needs the section cluster of a control plane", accepted: "cluster: {name: NAME} beside it")
    }
    repeat {
      do {
        return try await FullDisk.withReserve(configuration) {
          try await configuration.store.open(name: name, options: options)
        }
      } catch let error as EtcdError {
        guard case .unavailable = error else { throw error }
        logger.warning("waiting for etcd", ["error": .init(error)])
      }
    } while !signals.isStopAsked
    return nil
  }

  private static func configureLogging(_ log: Configuration.Log) throws {
    let (levels, format) = try log.parsed()
    LogSystem.shared.configure(levels: levels, format: format, output: .standardError)
  }

  /// Writes what has been logged so far, and discards all later records.
  private static func endLogging() {
    LogSystem.shared.flush()
    LogSystem.shared.configure(levels: LogSystem.shared.levels, format: .json, output: .handler { _ in })
  }

  static func makeDirectory(_ path: String, mode: mode_t) throws {
    var partial = ""
    for component in path.split(separator: "/") {
      partial += "/\(component)"
      if mkdir(partial, mode) == 0 {
        // Independent of the umask: members of the socket's group need access.
        chmod(partial, mode)
        continue
      }
      guard errno == EEXIST else {
        throw APIError(
          .unavailable, "directory \(partial): \(String(cString: strerror(errno))); choose another one with --root")
      }
    }
  }

  private static func certificates(
    _ configuration: Configuration, retention: ExpiredRetention
  ) throws -> CertificateIssuer {
    let address = try configuration.listenAddress()
    var names = PKIDirectory.Names(trustDomain: configuration.trustDomain)
    names.serverNames += configuration.serverNames.compactMap(ServerNames.name)
    names.serverNames += configuration.services.flatMap(\.serverNames).map { .dns($0) }
    switch address {
    case .ipv4(0, _), .ipv6(0, 0, _, _): names.serverNames += ServerNames.ofMachine()
    case .ipv4(let ip, _) where ip >> 24 != 127 && ip != 0:
      names.serverNames.append(.ip([24, 16, 8, 0].map { UInt8(truncatingIfNeeded: ip >> $0) }))
    case .ipv6(let high, let low, _, _) where high != 0 || low > 1:
      let words = [high, low].flatMap { word in
        stride(from: 56, through: 0, by: -8).map { UInt8(truncatingIfNeeded: word >> $0) }
      }
      names.serverNames.append(.ip(words))
    default: break
    }
    names.serverNames = names.serverNames.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    return try CertificateIssuer(
      root: configuration.paths.state, names: names, further: configuration.authorities.map { try $0.read() },
      retention: retention)
  }

  private static func gatewayConfiguration(_ configuration: Configuration) -> Gateway.Configuration {
    var gateway = Gateway.Configuration()
    gateway.version = Version.current
    if let address = try? configuration.listenAddress() {
      gateway.origin = "https://\(["0.0.0.0", "::"].contains(address.host) ? .loopback(port: address.port) : address)"
    }
    gateway.requestsPerSecond = configuration.rate.requestsPerSecond
    gateway.burst = configuration.rate.burst
    gateway.quotas = configuration.quotas
    (gateway.policy, gateway.declaredPolicy) = (configuration.policy, configuration.declaredPolicy)
    gateway.settings = configuration.json
    return gateway
  }
}

/// Delivers signals as values of an asynchronous sequence.
final class Signals: Sendable {
  private let received: AsyncStream<Int32>
  private let sources: [any DispatchSourceSignal]
  private let stop: Flag

  private final class Flag: Sendable { let isSet = Atomic(false) }

  /// Whether another signal than SIGHUP has come.
  var isStopAsked: Bool { stop.isSet.load(ordering: .relaxed) }

  init(_ numbers: [Int32]) {
    let (stream, continuation) = AsyncStream.makeStream(of: Int32.self)
    let stop = Flag()
    (received, self.stop) = (stream, stop)
    sources = numbers.map { number in
      signal(number, SIG_IGN)
      let source = DispatchSource.makeSignalSource(signal: number)
      source.setEventHandler {
        if number != SIGHUP { stop.isSet.store(true, ordering: .relaxed) }
        continuation.yield(number)
      }
      source.resume()
      return source
    }
  }

  func next() async -> Int32 {
    for await number in received { return number }
    return SIGTERM
  }
}
