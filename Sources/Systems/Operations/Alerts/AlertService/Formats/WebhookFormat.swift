import HTTP
import Model
import OperationsSchema

typealias WebhookFormat = V1.Alert.Spec.Webhook.Format

extension WebhookFormat {
  /// Discord refuses a message of more than 2,000 characters, also through its Slack-compatible URL.
  private static let discordLengthMax = 2000
  /// Slack asks for at most 4,000 characters, and may split or truncate a longer message.
  private static let slackLengthMax = 4000
  /// Teams drops a message of more than 28 KB, counted in UTF-16, after its webhook has accepted it.
  private static let teamsBytesMax = 13_000
  /// ntfy turns a message of 4,096 bytes or more into an attachment.
  private static let ntfyBytesMax = 4000

  /// Returns the format of the service that a URL belongs to, or `alertmanager` for an unknown one.
  static func detected(from target: HTTPEndpoint.Target) -> WebhookFormat {
    if target.isDiscord { return target.pathComponents.last == "slack" ? .text : .discord }
    if target.isSlack { return .slack }
    if target.isTeams { return .teams }
    return target.isNtfy ? .ntfy : .alertmanager
  }

  /// Returns a notice in this format, shortened to what the service accepts.
  func render(_ notice: Notice, from origin: Notice.Origin, for target: HTTPEndpoint.Target) -> FittedPayload {
    let textLengthMax = target.isDiscord ? Self.discordLengthMax : nil
    return switch self {
    case .auto: Self.detected(from: target).render(notice, from: origin, for: target)
    case .alertmanager: notice.fitted(to: textLengthMax) { $0.alertmanagerPayload(origin) }
    case .text: notice.fitted(to: textLengthMax) { $0.textPayload(origin) }
    case .slack: notice.fitted(to: textLengthMax ?? Self.slackLengthMax) { $0.slackPayload(origin) }
    case .discord: notice.fitted(to: Self.discordLengthMax) { $0.discordPayload(origin) }
    case .teams: notice.fitted(to: Self.teamsBytesMax) { $0.teamsPayload(origin) }
    case .ntfy: notice.fitted(to: Self.ntfyBytesMax) { $0.ntfyPayload(origin) }
    }
  }
}

/// A service is recognized by its host. A path that is distinctive enough also identifies it behind a relay.
extension HTTPEndpoint.Target {
  /// The IDs of Discord's webhooks have at least this many digits.
  private static let discordIDLengthMin = 17

  fileprivate var pathComponents: [Substring] { url.path.split(separator: "/") }

  /// The path is `/api/webhooks/ID/TOKEN`, with an optional version after `/api`.
  fileprivate var isDiscord: Bool {
    guard pathComponents.first == "api", let index = pathComponents.prefix(3).firstIndex(of: "webhooks"),
      let id = pathComponents.dropFirst(index + 1).first
    else { return false }
    let hasDiscordID = id.count >= Self.discordIDLengthMin && id.allSatisfy(\.isNumber)
    return hasDiscordID || isIn("discord.com") || isIn("discordapp.com")
  }

  /// The path is `/services/TEAM/BOT/TOKEN`. Slack's other webhooks start workflows, which take any JSON.
  fileprivate var isSlack: Bool {
    let components = pathComponents
    guard components.first == "services" else { return false }
    let hasSlackIDs = components.count == 4 && components[1].hasPrefix("T") && components[2].hasPrefix("B")
    return hasSlackIDs || isIn("slack.com") || isIn("slack-gov.com")
  }

  /// Workflows have many hosts, and the older connectors have one domain.
  fileprivate var isTeams: Bool { url.path.hasSuffix("/triggers/manual/paths/invoke") || isIn("webhook.office.com") }

  /// A URL that asks ntfy for a template needs JSON to fill it with.
  fileprivate var isNtfy: Bool {
    let parameters = (url.query ?? "").lowercased().split(separator: "&").map { $0.prefix { $0 != "=" } }
    let usesTemplate = parameters.contains { ["template", "x-template", "tpl"].contains($0) }
    return server.host.lowercased().hasPrefix("ntfy.") && !usesTemplate
  }

  private func isIn(_ domain: String) -> Bool { ("." + server.host.lowercased()).hasSuffix("." + domain) }
}
