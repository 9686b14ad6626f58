import JSON
import Model
import OperationsSchema

enum Channel: String, Sendable, CaseIterable { case webhook, mail }

/// The specification of an alert, with every default filled in (schemas/alert.json).
struct AlertSpec: Sendable {
  /// This and the next: empty for all.
  var kinds: [String]
  var names: [String]
  var selector: LabelSelector
  var notReady: Duration?
  var failed: Bool
  var restarts: (count: Int, within: Duration)?
  var outOfMemory: Bool
  var rolledBack: Bool
  var votes: Bool
  /// For links, without a final slash.
  var console: String?
  var phase: (names: [String], duration: Duration)?
  var groupWait: Duration
  var repeatAfter: Duration?
  var webhook: Webhook?
  var mail: Mail?

  init(_ json: JSON) throws(APIError) {
    let spec = V1.Alert.Spec(json)
    let watch = spec.watch ?? .empty
    kinds = watch.kinds
    names = watch.names
    for (index, name) in names.enumerated()
    where !ResourceName.isValid(name.hasSuffix("*") ? name.dropLast() + "a" : name, allowsUnderscores: true) {
      throw .invalid(
        "spec.watch.names[\(index)]", "is \"\(name.prefix(80))\"", accepted: "a name, or its beginning followed by *")
    }
    do { selector = try LabelSelector(watch.selector ?? "") } catch {
      throw APIError(.invalid, "spec.watch.\(error.message)", field: "spec.watch.selector")
    }
    notReady = spec.when.notReady
    failed = spec.when.failed == true
    outOfMemory = spec.when.outOfMemory == true
    rolledBack = spec.when.rolledBack == true
    votes = spec.when.votes == true
    console = spec.console.map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
    if let console, Webhook.Receiver(console) == nil || console.contains(where: "#?".contains) {
      throw .invalid("spec.console", "is not a URL", accepted: "https://HOST[:PORT][/PATH]")
    }
    restarts = spec.when.restarts.map { (Int($0.count), $0.within) }
    if restarts?.within == .zero { throw .invalid("spec.when.restarts.within", "is 0", accepted: "a time such as 10m") }
    phase = spec.when.phase.map { ($0.in.map { $0.lowercased() }, $0.for) }
    guard notReady != nil || failed || restarts != nil || outOfMemory || rolledBack || phase != nil || votes else {
      throw .invalid("spec.when", "enables no rule", accepted: "the rules that apply; the others are off")
    }
    groupWait = spec.groupWait
    repeatAfter = spec.repeat
    if let repeatAfter, repeatAfter < .seconds(60) {
      throw .invalid("spec.repeat", "is too short", accepted: "1m or more")
    }
    webhook = try spec.webhook.map(Webhook.init)
    mail = try spec.mail.map(Mail.init)
    guard !channels.isEmpty else { throw .invalid("spec", "has no receiver", accepted: "webhook, mail, or both") }
  }

  var channels: [Channel] { (webhook == nil ? [] : [.webhook]) + (mail == nil ? [] : [.mail]) }

  func watches(_ resource: Resource) -> Bool {
    let name = resource.metadata.name
    return (kinds.isEmpty || kinds.contains(resource.kind)) && selector.matches(resource.metadata.labels)
      && (names.isEmpty || names.contains { $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0 })
  }

  func checkAuthorities() throws(APIError) {
    for (channel, path) in [(Channel.webhook, webhook?.path), (.mail, mail?.path)] {
      guard let path, path.authority != nil, (try? path.tls()) == nil else { continue }
      throw .invalid("spec.\(channel.rawValue).authority", "holds no certificate", accepted: "certificates in PEM")
    }
  }
}

/// A value of a secret.
typealias SecretReference = V1.Alert.Spec.Webhook.Token
