import Bytes
import JSON
import System
import YAML

extension ClusterConfiguration {
  /// - Parameters:
  ///   - kubeconfig: a path, or several with colons between them as in `KUBECONFIG`, of which missing ones are skipped.
  ///   - context: `nil`: the `current-context`.
  public init(kubeconfig: String, context: String? = nil) throws(KubernetesError) {
    let paths = kubeconfig.split(separator: ":").map(String.init).filter(Files.exists)
    guard !paths.isEmpty else { throw .configuration("kubeconfig \(kubeconfig): no such file") }
    do throws(KubernetesError) {
      var merged = Kubeconfig()
      for path in paths {
        let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
        try merged.add(Source.file(path).read(), folder: Files.resolved(folder))
      }
      self = try merged.configuration(of: context)
    } catch {
      throw .configuration("kubeconfig \(kubeconfig): \(error)")
    }
  }
}

/// The files of kubectl. Of entries with the same name the first counts, as a whole.
struct Kubeconfig {
  private struct Entry {
    let title: String
    let fields: JSON
    /// Of its file; paths are relative to it.
    let folder: String

    subscript(name: String) -> String? { fields[name]?.stringValue.flatMap { $0.isEmpty ? nil : $0 } }

    func path(_ path: String) -> String { path.hasPrefix("/") ? path : "\(folder)/\(path)" }

    func pem(_ name: String) throws(KubernetesError) -> ClusterConfiguration.Source? {
      guard let encoded = self[name + "-data"] else { return self[name].map { .file(path($0)) } }
      do { return .text(String(decoding: try Base64.decode(encoded.filter { !$0.isWhitespace }), as: UTF8.self)) } catch
      {
        throw .configuration("\(title): \(name)-data is not valid Base64")
      }
    }

    func refuse(_ name: String, _ advice: String) throws(KubernetesError) {
      guard let value = fields[name], ![.null, false, "", [:]].contains(value) else { return }
      throw .configuration("\(title): \(name) is not supported; \(advice)")
    }
  }

  private var entries: [String: [String: Entry]] = [:]
  private var current: String?

  mutating func add(_ text: String, folder: String) throws(KubernetesError) {
    let file: JSON
    do { file = try YAML.parse(text).first?.value ?? .null } catch { throw .configuration("\(error)") }
    guard file.isNull || file.objectValue != nil else { throw .configuration("expected clusters, users and contexts") }
    if current == nil, !file["current-context"].text.isEmpty { current = file["current-context"].text }
    for kind in ["cluster", "user", "context"] {
      for item in file[kind + "s"].items where entries[kind]?[item["name"].text] == nil {
        let name = item["name"].text
        entries[kind, default: [:]][name] = Entry(title: "\(kind) \(name)", fields: item[kind] ?? [:], folder: folder)
      }
    }
  }

  func configuration(of name: String?) throws(KubernetesError) -> ClusterConfiguration {
    guard let name = name ?? current else {
      throw .configuration("there is no current-context; name one of: \(names(of: "context"))")
    }
    let context = try entry("context", name)
    let cluster = try entry("cluster", context["cluster"] ?? "")
    try cluster.refuse("insecure-skip-tls-verify", "set certificate-authority, and tls-server-name if the name differs")
    try cluster.refuse("proxy-url", "the server must be reachable directly")
    var result = ClusterConfiguration(server: try ServerAddress(cluster["server"] ?? ""))
    result.namespace = context["namespace"] ?? result.namespace
    (result.serverName, result.authority) = (cluster["tls-server-name"], try cluster.pem("certificate-authority"))
    if let user = context["user"] { try read(entry("user", user), of: cluster, into: &result) }
    return result
  }

  private func read(_ user: Entry, of cluster: Entry, into result: inout ClusterConfiguration) throws(KubernetesError) {
    try user.refuse("auth-provider", "use the provider's exec plugin")
    try user.refuse("password", "use a token, a client certificate or an exec plugin")
    try user.refuse("as-user-extra", "impersonate by as, as-uid and as-groups")
    (result.certificate, result.key) = (try user.pem("client-certificate"), try user.pem("client-key"))
    guard (result.certificate == nil) == (result.key == nil) else {
      throw .configuration("\(user.title): client-certificate and client-key must be given together")
    }
    result.token = user["tokenFile"].map { .file(user.path($0)) } ?? user["token"].map { .text($0) }
    if let name = user["as"] { result.impersonation.append(("Impersonate-User", name)) }
    if let uid = user["as-uid"] { result.impersonation.append(("Impersonate-Uid", uid)) }
    result.impersonation += user.fields["as-groups"].words.map { ("Impersonate-Group", $0) }
    guard let exec = user.fields["exec"], !exec.isNull, result.token == nil, result.certificate == nil else { return }
    let command = exec["command"].text
    guard !command.isEmpty, CredentialPlugin.versions.contains(exec["apiVersion"].text) else {
      throw .configuration(
        "\(user.title): exec needs a command, and as apiVersion \(CredentialPlugin.versions.joined(separator: " or "))")
    }
    guard exec["interactiveMode"].text != "Always" else {
      throw .configuration("\(user.title): exec needs a terminal, which a daemon lacks; use a service account's token")
    }
    let extra = cluster.fields["extensions"].items.first { $0["name"].text == "client.authentication.k8s.io/exec" }
    var described: JSON?
    if exec["provideClusterInfo"] == true {
      let authority = try result.authority?.read()
      described = JSON.object([:]).with([
        "server": cluster.fields["server"], "tls-server-name": cluster.fields["tls-server-name"],
        "certificate-authority-data": authority.map { .string(Base64.encode($0.utf8)) }, "config": extra?["extension"],
      ])
    }
    result.plugin = CredentialPlugin(
      words: [command.contains("/") ? user.path(command) : command] + exec["args"].items.map(\.scalarText),
      variables: exec["env"].items.map { ($0["name"].text, $0["value"]?.scalarText ?? "") },
      apiVersion: exec["apiVersion"].text, cluster: described, installHint: exec["installHint"].text)
  }

  private func entry(_ kind: String, _ name: String) throws(KubernetesError) -> Entry {
    if let entry = entries[kind]?[name] { return entry }
    throw .configuration("there is no \(kind) \"\(name)\"; there are: \(names(of: kind))")
  }

  private func names(of kind: String) -> String { entries[kind]?.keys.sorted().joined(separator: ", ") ?? "none" }
}

extension JSON {
  /// YAML makes a number of an argument such as `900`.
  fileprivate var scalarText: String { stringValue ?? (isNull ? "" : text()) }
}
