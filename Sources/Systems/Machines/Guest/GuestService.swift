import Arguments
import Gateway
import Glibc
import JSON
import Model
import Net
import NodeAPI
import Synchronization
import System

/// aetherd as PID 1 of a machine. Without `--guest` it does nothing.
public struct GuestService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "guest"
    public static let hasFields = false
    public static let options: [Option] = [.flag("guest", nil, "Run as PID 1 of a microVM; set by the guest image")]
    var isGuest = false

    public init() {}

    public mutating func read(_ section: JSON) throws(APIError) {
      try FieldReader(section, path: Self.section).refuseUnknown()
    }

    public mutating func take(_ arguments: ParsedArguments) { isGuest = arguments.flag("guest") }

    public mutating func enter(
      _ arguments: [String], _ folders: ServiceFolders, _ say: @escaping @Sendable (String) -> Void
    ) async {
      guard isGuest else { return }
      guard getpid() == 1 else {
        say("--guest is only for PID 1 of a machine")
        exitProcess(2)
      }
      do { try await FirstProcess.begin(folders) } catch {
        say("the guest cannot start: \(error)")
        exitProcess(1)
      }
    }
  }

  public static let contract: [UInt8] = []

  private let isGuest: Bool
  private let calls: (any GuestCallProvider)?

  public init(_ settings: Settings, _ context: ServiceContext) {
    isGuest = settings.isGuest
    calls = settings.isGuest ? context.service((any GuestCallProvider).self) : nil
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    guard isGuest else { return {} }
    let callsOfNode = calls?.callsOfNode(gateway) { _ in nil }
    FirstProcess.daemonCalls.withLock { $0 = callsOfNode }
    let api = NetworkAPI(gateway: gateway, calls: calls, group: group)
    let serving = Task { try await api.run() }
    return {
      FirstProcess.daemonCalls.withLock { $0 = nil }
      serving.cancel()
      _ = await serving.result
    }
  }

  public func ready() { GuestDaemon.noteReady() }

  public func stop(endsWork: Bool) {}
}
