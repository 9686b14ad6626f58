import Confinement
import Crypto
import Dialer
import Glibc
import HTTP
import Model
import Net
import Synchronization
import System

/// The daemon's side of the process that serves the proxies of one owner. After a crash, the next connection starts another.
final class EgressChild: Sendable {
  private struct Client {
    let proxy: EgressProxy
    var work: Task<Void, Never>?
    var hasLeft = false
  }

  private struct State {
    var child: Child?
    var clients: [Int: Client] = [:]
    var lastNumber = 0
    /// Of the file of authorities that the child has.
    var trustedVersion: [Int] = []
  }

  /// After the owner's last proxy, since one sandbox often follows another.
  private static let lingering = Duration.seconds(5)
  private static let all = Mutex<[ExactString: (child: EgressChild, holds: Int)]>([:])

  private let owner: ExactString
  private let state = Mutex(State())

  private init(_ owner: ExactString) { self.owner = owner }

  static func hold(for owner: String) -> EgressChild {
    all.withLock { all in
      let entry = all[ExactString(owner)] ?? (child: EgressChild(ExactString(owner)), holds: 0)
      all[ExactString(owner)] = (entry.child, entry.holds + 1)
      return entry.child
    }
  }

  func release() {
    Task {
      try? await Task.sleep(for: Self.lingering)
      let isLast = Self.all.withLock { all in
        all[owner]?.holds -= 1
        return all[owner]?.holds == 0 && all.removeValue(forKey: owner) != nil
      }
      if isLast { state.withLock { $0.child.take() }?.kill() }
    }
  }

  private func channel() throws -> Channel {
    try state.withLock { state in
      if let child = state.child, child.channel.isOpen { return child.channel }
      let child = try Child(.egress)
      try child.listen(handle)
      state.child = child
      state.trustedVersion = []
      return child.channel
    }
  }

  /// Starts it while the sandbox does. The first connection reports a failure.
  func prepare() { _ = try? channel() }

  func connectionCount(of proxy: EgressProxy) -> Int {
    state.withLock { $0.clients.values.count { $0.proxy === proxy } }
  }

  func endConnections(of proxy: EgressProxy) {
    let now = state.withLock { $0 }
    for (number, client) in now.clients where client.proxy === proxy {
      now.child?.channel.post(EgressMessage.end(connection: number))
    }
  }

  func serve(_ socket: Descriptor, for proxy: EgressProxy) {
    let channel: Channel
    do { channel = try self.channel() } catch {
      return proxy.delegate.note("the proxy does not start: \(error)", isRefused: true)
    }
    let number = state.withLock { state in
      state.lastNumber += 1
      state.clients[state.lastNumber] = Client(proxy: proxy)
      return state.lastNumber
    }
    let rules = proxy.rules
    channel.ask(EgressMessage.serve(connection: number, socket, rules, intercepts: proxy.authority != nil)) {
      [self] (_: Result<Bool, ChildError>) in
      state.withLock { $0.clients.removeValue(forKey: number) }?.work?.cancel()
    }
    if proxy.rules != rules { channel.post(EgressMessage.end(connection: number)) }
  }

  // MARK: Its questions

  @Sendable private func handle(_ question: EgressQuestion, _ call: Channel.Call) {
    let number = question.connection
    guard let client = state.withLock({ $0.clients[number] }) else { return call.fail("the connection has ended") }
    let proxy = client.proxy
    func run<Value: Codable & Sendable>(_ work: @escaping @Sendable () async throws -> Value) {
      let task = call.run(on: proxy.loop) { try await Outcome<Value, APIError>(of: work) }
      state.withLock { $0.clients[number]?.work = task }
      if client.hasLeft { task.cancel() }
    }
    switch question.subject {
    case .note(let text, let isRefused): proxy.delegate.note(String(text.prefix(2000)), isRefused: isRefused)
    case .abandon:
      state.withLock { $0.clients[number]?.hasLeft = true }
      client.work?.cancel()
    case .leaf(let name): run { try proxy.authority?.leaf(for: proxy.rules.allowed(name, port: nil).0) }
    case .credential(let name):
      run { () -> [UInt8] in
        guard let credential = try proxy.rules.allowed(name, port: nil).1.credential else { throw CancellationError() }
        return try await proxy.delegate.value(of: credential).exposed()
      }
    case .dial(let name, let isTLS):
      run { [self] () -> Descriptor in
        let (destination, rule) = try proxy.rules.allowed(name, port: nil)
        if isTLS { try sendAuthorities(proxy.delegate.authoritiesFile) }
        let opened = try await proxy.dial(destination, rule, isTLS: false)
        opened.stream.abort()
        await proxy.loop.run {}
        return Descriptor(owning: try opened.socket.duplicate())
      }
    case .turn(let bytes):
      run { () -> Bool in
        try await proxy.pace(bytes: Int(bytes))
        return true
      }
    case .node(let method, let path, let content):
      run { () -> NodeAnswer in
        let answer = try await proxy.delegate.answer(
          HTTPRequestHead(method: HTTPMethod(method), path: path), content: content)
        return NodeAnswer(status: answer.status.code, content: answer.content)
      }
    }
  }

  /// On the loop of the proxies, so that no answer overtakes them.
  private func sendAuthorities(_ file: String) throws {
    var status = stat()
    stat(file, &status)
    let version = [status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
    guard state.withLock({ $0.trustedVersion != version }) else { return }
    try channel().post(EgressMessage.trust(Files.read(file, limit: 16 << 20)))
    state.withLock { $0.trustedVersion = version }
  }
}
