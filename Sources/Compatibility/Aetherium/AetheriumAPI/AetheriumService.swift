import DeviceModel
import Gateway
import HTTP
import HTTPServer
import JSON
import Logging
import Model
import Net
import PlacementService
import Store
import System
import Wiring

/// Serves the gateway of Aetherium Automata, so that its IDE and its device servers work with this daemon.
public struct AetheriumService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "aetherium"

    /// Without TLS, which the IDE does not have.
    var listen: SocketAddress?
    var tokens = Tokens()

    public init() {}

    public var listeners: [ServiceListener] { [ServiceListener("aetherium.listen", listen)].compactMap { $0 } }

    public mutating func read(_ section: JSON) throws(APIError) {
      var reader = try FieldReader(section, path: Self.section)
      if let text = try reader.optionalString("listen") {
        guard let address = try? SocketAddress(parsing: text) else {
          throw .invalid(
            "aetherium.listen", "is \"\(text.prefix(80))\"", accepted: "ADDRESS:PORT such as 127.0.0.1:8080")
        }
        listen = address
      }
      tokens = try Tokens(&reader)
      try reader.refuseUnknown()
    }
  }

  public static var contract: [UInt8] { PackageResources.aetherium_yaml }

  private static let path = "/socket/websocket"

  private let settings: Settings
  private let workspaces: Workspaces

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    guard let placements = context.service(PlacementService.self),
      let history = context.service((any DeviceHistory).self),
      let automata = context.service((any AutomatonCompiler).self)
    else { throw APIError(.unavailable, "Aetherium's gateway needs the services of devices and automata") }
    let folder = context.folders.state + "/aetherium"
    try Files.makeDirectories(folder, mode: 0o700)
    self.settings = settings
    workspaces = Workspaces(
      Workspace.Parts(
        store: context.store, placements: placements, history: history, automata: automata, folder: folder))
  }

  /// Clients name their token when they join a topic.
  public var adapter: HTTPMiddleware? {
    { request, context, next in
      var context = context
      if request.path == Self.path { context[Admission.self] = .stranger }
      return try await next(request, context)
    }
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    [
      Route(.get, "/socket/websocket") { [settings, workspaces] request, context in
        try await PhoenixSocket.response(
          to: request, Entrance(gateway: gateway, tokens: settings.tokens, peer: context.peer), workspaces)
      }
    ]
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    guard let address = settings.listen else { return { [workspaces] in await workspaces.close() } }
    let router = gateway.router()
    let server = try HTTPServer.bind(
      address, group: group, configuration: gateway.serverConfiguration(),
      handler: HTTPHandler { request, context in
        guard request.path == Self.path else { return HTTPResponse(status: .notFound) }
        return try await router.match(request.head).handler(request, context)
      })
    if !address.isLoopback {
      Logger("aetherium").warning("tokens cross the network without encryption", ["address": .string("\(address)")])
    }
    return { [workspaces] in
      await workspaces.close()
      await server.shutdown(grace: .seconds(1))
    }
  }

  public func stop(endsWork: Bool) async {}
}
