import Glibc
import HTTP
import JSON
import Synchronization
import System

/// E2B's API inside a sandbox, at version 0.6.4. The node authenticates clients and forwards their requests.
///
/// It changes nothing in the sandbox before the first request that needs a user, and never makes the agent busy.
final class Envd: Sendable {
  static let prefix = "/envd"

  private let agent: Agent
  private let (commands, watchers, metrics) = (Commands(), Watchers(), Metrics())
  private let isPrepared = Mutex(false)
  private let startup = Mutex<Startup?>(nil)
  /// The step of a build that was started last.
  private let step = Mutex<(id: String, script: Script)?>(nil)

  init(_ agent: Agent) {
    self.agent = agent
    // Commands that come by other ways than this API need the `sudo` of an earlier run, too.
    guard Files.exists(Preparation(state: agent.directory).socket) else { return }
    do { try prepare() } catch { agent.log("sudo does not work: \(error)", level: "warn") }
  }

  func serve(_ request: Incoming, _ head: HTTPRequestHead) {
    let call = EnvdCall(request, head)
    do { try route(call) } catch { call.fail(error) }
    // Closing with unread content would lose the answer.
    while (try? request.next()) != nil {}
  }

  private func route(_ call: EnvdCall) throws {
    var files: FileCalls { get throws { FileCalls(call: call, account: try account(call)) } }
    var transfer: FileTransfer {
      get throws { FileTransfer(call: call, account: try account(call), agent: agent) }
    }
    switch (call.head.method, call.path) {
    case (.get, "/health"): try call.begin(.noContent, [:], .asIs)
    case (.get, "/metrics"): try call.respond(metrics.read(disk: agent.directory).bytes())
    case (.get, "/envs"): try call.respond(JSON(agent.configuration.environment).bytes())
    case (.get, "/files"): try transfer.download()
    case (.post, "/files"): try transfer.upload()

    case (.post, "/process.Process/Start"):
      try commands.start(call, as: account(call), of: agent)
    case (.post, "/process.Process/Connect"): try commands.connect(call, of: agent)
    case (.post, "/process.Process/StreamInput"): try commands.streamInput(call)
    case (.post, "/process.Process/List"): try call.unary { _ in commands.list() }
    case (.post, "/process.Process/Update"): try call.unary(commands.update)
    case (.post, "/process.Process/SendInput"): try call.unary(commands.sendInput)
    case (.post, "/process.Process/SendSignal"): try call.unary(commands.sendSignal)
    case (.post, "/process.Process/CloseStdin"): try call.unary(commands.closeInput)

    case (.post, "/filesystem.Filesystem/Stat"): try call.unary(files.status)
    case (.post, "/filesystem.Filesystem/MakeDir"): try call.unary(durably(files.makeDirectory))
    case (.post, "/filesystem.Filesystem/Move"): try call.unary(durably(files.move))
    case (.post, "/filesystem.Filesystem/Remove"): try call.unary(durably(files.remove))
    case (.post, "/filesystem.Filesystem/ListDir"): try files.list()
    case (.post, "/filesystem.Filesystem/WatchDir"): try Watcher(call.message(), as: account(call)).stream(to: call)
    case (.post, "/filesystem.Filesystem/CreateWatcher"):
      try call.unary { try watchers.add(Watcher($0, as: account(call))) }
    case (.post, "/filesystem.Filesystem/GetWatcherEvents"): try call.unary(watchers.events)
    case (.post, "/filesystem.Filesystem/RemoveWatcher"): try call.unary(watchers.remove)
    default: throw Failure(.unimplemented, "\(call.head.method.name) \(call.path.prefix(200)) is not served here")
    }
  }

  private func durably(_ change: @escaping (JSON) throws -> JSON) -> (JSON) throws -> JSON {
    { [agent] request in
      let answer = try change(request)
      try agent.syncOwnDisk()
      return answer
    }
  }

  private func prepare() throws {
    try isPrepared.withLock { isPrepared in
      if !isPrepared { try Preparation(state: agent.directory).run() }
      isPrepared = true
    }
  }

  private func account(_ call: EnvdCall) throws -> Account { try account(named: call.userName) }

  private func account(named name: String?) throws -> Account {
    try prepare()
    return try Accounts().named(name ?? agent.configuration.e2bProcess.user ?? Account.usual)
  }

  // MARK: Templates

  /// Runs the start command, unless the same one has been started since the boot.
  func followConfiguration() throws {
    let commands = agent.configuration.e2bProcess.commands
    try startup.withLock { startup in
      guard commands != startup?.commands ?? Startup.Commands() else { return }
      startup?.stop()
      startup = try Startup(commands) { [self] text, isLogged in
        let configuration = agent.configuration
        return try Script(
          text, as: account(named: nil), in: configuration.e2bProcess.directory,
          environment: configuration.environment
        ) { [agent] bytes in
          for line in isLogged ? bytes.split(separator: 10) : [] { agent.log("start command: " + line.text) }
        }
      }
    }
  }

  func startupProgress() throws -> JSON {
    try startup.withLock { $0 }?.progress(within: .seconds(10)) ?? ["isOver": true]
  }

  /// Starts the step of a build if its `id` is new, and waits a moment for its `status`.
  func run(step request: StepRequest) throws -> JSON {
    let script = try step.withLock { step in
      if let step, step.id == request.id { return step.script }
      step?.script.stop()
      let environment = agent.configuration.environment.merging(request.environment) { $1 }
      let script = try Script(
        request.command, isLogin: request.isLogin, as: account(named: request.user), in: request.directory,
        environment: environment)
      step = (request.id, script)
      return script
    }
    let status = try script.status(within: .seconds(1))
    return JSON.null.with(["status": status.map { .whole($0) }, "output": .string(script.takeOutput().text)])
  }
}

extension JSON {
  init(_ texts: [String: String]) {
    self = .object(JSONObject(uniqueMembers: texts.sorted { $0.key < $1.key }.map { .init($0, .string($1)) }))
  }

  static func whole(_ number: some BinaryInteger) -> JSON { .integer(Int64(clamping: number)) }

  /// A field of a message. As in protobuf's JSON, `null` is no value.
  func field<Value>(_ name: String, _ read: (JSON) -> Value?, accepted: String) throws -> Value? {
    guard let value = self[name], !value.isNull else { return nil }
    guard let found = read(value) else {
      throw Failure("\(name) is \(value.bytes().prefix(80).text); accepted: \(accepted)")
    }
    return found
  }

  /// One that can be passed to the kernel.
  private var cString: String? { stringValue.flatMap { $0.utf8.contains(0) ? nil : $0 } }

  func string(_ name: String) throws -> String? { try field(name, \.cString, accepted: "a text without NUL") }
  func flag(_ name: String) throws -> Bool? { try field(name, \.boolValue, accepted: "true, false") }

  func strings(_ name: String) throws -> [String] {
    try field(
      name, { $0.arrayValue.flatMap { $0.allSatisfy { $0.cString != nil } ? $0.compactMap(\.cString) : nil } },
      accepted: "a list of texts without NUL") ?? []
  }

  func number(_ name: String, upTo limit: Int) throws -> Int? {
    try field(
      name,
      { ($0.integerValue.map(Int.init) ?? $0.stringValue.flatMap { Int($0) }).flatMap { 0...limit ~= $0 ? $0 : nil } },
      accepted: "0 to \(limit)")
  }

  func variables(_ name: String) throws -> [String: String] {
    guard let object = try field(name, \.objectValue, accepted: "names with texts") else { return [:] }
    return try object.members.reduce(into: [:]) { all, member in
      guard !member.name.isEmpty, !member.name.utf8.contains(where: { $0 == 0 || $0 == 61 }),
        let value = member.value.cString
      else { throw Failure("\(name).\(member.name.prefix(80)) is not valid; accepted: a name without =, and no NUL") }
      all[member.name] = value
    }
  }
}
