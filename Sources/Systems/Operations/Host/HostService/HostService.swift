import Packages
import Control
import Gateway
import HTTPClient
import HTTPServer
import HostUpdate
import JSON
import Model
import Version

/// Updates of the daemon itself and the files that belong to it.
public struct HostService: Service {
  public static var contract: [UInt8] { PackageResources.host_yaml }

  let update: HostUpdate

  public init(_ settings: HostSettings, _ context: ServiceContext) async throws {
    update = try HostUpdate(settings.options(context.folders))
  }

  public func routes(_ gateway: Gateway) -> [Route] { HostRoutes(gateway: gateway, update: update).all }
  public func ready() { update.beginTrial() }
  public func stop(endsWork: Bool) async { update.close() }
}

/// The section `update` of the configuration, and the version of this process.
public struct HostSettings: ServiceSettings {
  public static let section = "update"

  /// Certificate authorities for update servers, PEM; those of the system when absent.
  private var authority: String?
  /// Time after which a version on trial is confirmed automatically; never when absent.
  private var confirmsAfter: Duration? = .seconds(60)
  /// How often a version may be started without being confirmed.
  private var trialStarts = 1
  private var running = (slot: HostSlot.installed, version: Self.installed)

  /// The installed program's version.
  private static let installed = HostVersion(Version.current) ?? HostVersion(0, 0, 0)

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let file = try reader.optionalString("ca") {
      guard file.hasPrefix("/") else { throw .invalid("update.ca", "is \"\(file)\"", accepted: "an absolute path") }
      authority = file
    }
    if let time = reader.optional("confirmAfter") {
      if time == "never" {
        confirmsAfter = nil
      } else {
        guard let milliseconds = Quantity.parse(time, .duration) else {
          throw .invalid(
            "update.confirmAfter", "is \(time.text())", accepted: "never, or \(Quantity.Unit.duration.accepted)")
        }
        confirmsAfter = .milliseconds(milliseconds)
      }
    }
    if let count = try reader.optionalInteger("trialStarts") {
      guard (1...100).contains(count) else {
        throw .invalid("update.trialStarts", "is \(count)", accepted: "1 to 100")
      }
      trialStarts = Int(count)
    }
    try reader.refuseUnknown()
  }

  /// Replaces this program by the release that should run; returns if that is this program.
  public mutating func enter(
    _ arguments: [String], _ folders: ServiceFolders, _ say: @escaping @Sendable (String) -> Void
  ) {
    running = HostBoot(root: folders.state + "/host", installed: Self.installed, say: say).enter(arguments)
  }

  fileprivate func options(_ folders: ServiceFolders) -> HostUpdate.Options {
    var options = HostUpdate.Options(root: folders.state + "/host", version: running.version)
    options.running = running.slot
    options.tls = HTTPClient.TLS(authority: authority.map { .file($0) })
    options.confirmsAfter = confirmsAfter
    options.trialStarts = trialStarts
    return options
  }
}
