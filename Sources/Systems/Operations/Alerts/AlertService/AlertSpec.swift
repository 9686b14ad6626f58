import JSON
import Model
import OperationsSchema

/// The specification of an alert, with every default filled in (schemas/alert.json).
struct AlertSpec: Sendable {
  /// The owners to watch, which is empty for only the owner of the alert.
  var owners: [String]
  /// The kinds to watch, which is empty for all.
  var kinds: [String]
  /// The names to watch, which is empty for all.
  var names: [String]
  var selector: LabelSelector
  var notReady: Duration?
  var failed: Bool
  var restarts: (count: Int, within: Duration)?
  var outOfMemory: Bool
  var rolledBack: Bool
  var votes: Bool
  var expiring: Duration?
  /// For links, without a final slash.
  var console: String?
  var phase: (names: [String], duration: Duration)?
  var groupWait: Duration
  var repeatAfter: Duration?
  var webhook: Webhook?
  var mail: Mail?
  var heartbeat: Heartbeat?
  var isStopped: Bool

  init(_ json: JSON) throws(APIError) {
    let spec = V1.Alert.Spec(json)
    isStopped = spec.stopped == true
    let watch = spec.watch ?? .empty
    owners = watch.owners
    for (index, owner) in owners.enumerated() where owner != "*" && owner.contains("*") {
      throw .invalid("spec.watch.owners[\(index)]", "is a pattern", accepted: "the name of a user or team, or * alone")
    }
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
    if let console, HTTPEndpoint.Target(console) == nil || console.contains(where: "#?".contains) {
      throw .invalid("spec.console", "is not a URL", accepted: "https://HOST[:PORT][/PATH]")
    }
    restarts = spec.when.restarts.map { (Int($0.count), $0.within) }
    if restarts?.within == .zero { throw .invalid("spec.when.restarts.within", "is 0", accepted: "a time such as 10m") }
    phase = spec.when.phase.map { ($0.in.map { $0.lowercased() }, $0.for) }
    expiring = spec.when.expiring
    if expiring == .zero { throw .invalid("spec.when.expiring", "is 0", accepted: "a time such as 14d") }
    let hasTimedRule = notReady != nil || restarts != nil || phase != nil || expiring != nil
    guard hasTimedRule || failed || outOfMemory || rolledBack || votes else {
      throw .invalid("spec.when", "enables no rule", accepted: "the rules that apply; the others are off")
    }
    groupWait = spec.groupWait
    repeatAfter = spec.repeat
    if let repeatAfter, repeatAfter < .seconds(60) {
      throw .invalid("spec.repeat", "is too short", accepted: "1m or more")
    }
    webhook = try spec.webhook.map(Webhook.init)
    mail = try spec.mail.map(Mail.init)
    heartbeat = try spec.heartbeat.map(Heartbeat.init)
    guard !recipients.isEmpty || heartbeat != nil else {
      throw .invalid("spec", "has no receiver", accepted: "one or more of webhook, mail and heartbeat")
    }
  }

  var recipients: [Recipient] { (webhook == nil ? [] : [.webhook]) + (mail?.to ?? []).map(Recipient.mailbox) }

  func watches(_ resource: Resource) -> Bool {
    watches(kind: resource.kind, name: resource.metadata.name, labels: resource.metadata.labels)
  }

  /// Returns whether something matches `spec.watch`, whoever owns it.
  func watches(kind: String, name: String, labels: [String: String] = [:]) -> Bool {
    let matchesKind = kinds.isEmpty || kinds.contains(kind)
    let matchesName = names.isEmpty || names.contains { $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0 }
    return matchesKind && matchesName && selector.matches(labels)
  }

  func checkAuthorities() throws(APIError) {
    let paths = [("webhook", webhook?.endpoint.path), ("mail", mail?.path), ("heartbeat", heartbeat?.endpoint.path)]
    for (field, path) in paths {
      guard let path, path.authority != nil, (try? path.tls()) == nil else { continue }
      throw .invalid("spec.\(field).authority", "holds no certificate", accepted: "certificates in PEM")
    }
  }
}

/// A value of a secret.
typealias SecretReference = V1.Alert.Spec.Webhook.Token
