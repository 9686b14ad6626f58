import Arguments
import Client
import Crypto
import HostPackages
import JSON
import Model
import OperationsSchema
import Packages
import Version

/// Commands to update the machine that a daemon runs on.
public enum HostCommands {
  public static let all = CommandSet([
    Command("host", "Update Aether on the daemon's host", subcommands: [update, pack]),
    DoctorCommand.command,
  ])

  private static let path = "/v1/host/update"

  static let update = Command(
    "update", "Show, start, confirm and roll back an update",
    discussion: """
      An update is downloaded and verified, and takes effect at the daemon's next start; nothing restarts
      automatically. If the new version is not confirmed, the following start rolls it back. All commands
      except `status` need the admin role.
      """,
    subcommands: [
      Command("status", "Show the state of the update", options: [.json]) { arguments in
        try show(try await APIClient(arguments).call("GET", path), arguments)
      },
      Command(
        "apply", "Download an update, verify it, and prepare it for the next start",
        discussion: "example:  aether host update apply https://updates.example.com/aether-0.3.0.aehost",
        options: [
          .value("timeout", nil, "TIME", "How long to wait; 0s returns immediately", default: "30m"), .json,
        ],
        operands: [Operand("URL", "HTTPS URL of the package")]
      ) { arguments in
        let deadline = try Waiting.deadline(arguments)
        let client = try APIClient(arguments)
        var status = try await client.call("POST", path, body: ["url": .string(arguments.operand("URL") ?? "")])
        if arguments.value("timeout") != "0s" {
          try await Waiting.poll(deadline) {
            status = try await client.call("GET", path)
            let state = V1.HostUpdate(status).state
            return (!["receiving", "validating", "installing"].contains(state), "the update is \(text(status))")
          }
        }
        _ = try show(status, arguments)
        return V1.HostUpdate(status).state == "failed" ? 1 : 0
      },
      Command("confirm", "Confirm the version that is on trial, so that it is not rolled back", options: [.json]) {
        arguments in
        try show(try await APIClient(arguments).call("POST", path + "/confirm"), arguments)
      },
      Command(
        "rollback", "Return to the previous version at the daemon's next start", options: [.json]
      ) { arguments in
        try show(try await APIClient(arguments).call("POST", path + "/rollback"), arguments)
      },
    ])

  static let pack = Command(
    "pack", "Create an update package for hosts from a directory",
    discussion: """
      The directory contains bin/aetherd and its files, such as bin/aether-init and lib/aether/libwasmtime.so. Hosts
      accept the package if the public key is among host/keys/*.pem in their state directory; `aether app keygen`
      creates keys.

      example:  aether host pack build/host --key release.pem --release 0.3.0
      """,
    options: [
      .value("key", "k", "FILE", "Private key, Ed25519 or RSA with 2048 bits, to sign the package", completion: .files),
      .value("release", "r", "VERSION", "Version of the package, MAJOR.MINOR.PATCH", default: Version.current),
      .value(
        "output", "o", "FILE", "Output file [default: aether-VERSION-ARCHITECTURE.aehost]", completion: .files),
    ],
    operands: [Operand("FOLDER", "directory to pack", completion: .directories)]
  ) { arguments in
    guard let keyPath = arguments.value("key") else { throw UsageError("--key FILE is required", path: arguments.path) }
    let text = arguments.value("release") ?? ""
    guard let version = HostVersion(text) else {
      throw UsageError("--release is \"\(text)\"; accepted: MAJOR.MINOR.PATCH", path: arguments.path)
    }
    let folder = arguments.operand("FOLDER") ?? "."
    do {
      guard let key = try PrivateKey.load(keyPath) else {
        Output.error("\(keyPath): no such key; create one with `aether app keygen`")
        return 3
      }
      let manifest = try HostPackager.manifest(of: folder, version: version)
      let path = arguments.value("output") ?? "aether-\(version)-\(manifest.architecture.rawValue).aehost"
      try HostPackager.write(manifest, of: folder, signedBy: key, to: path)
      if !manifest.files.contains(where: { $0.path == "bin/aether-init" }) {
        Output.error("\(folder) has no bin/aether-init: hosts without their own copy could not start cells")
      }
      try Output.write("\(path): \(version) for \(manifest.architecture.rawValue), \(manifest.size) bytes of files\n")
      return 0
    } catch let error as CryptoError {
      Output.error("\(keyPath): \(error)")
    } catch let error as HostPackageError {
      Output.error(error.description)
    }
    return 3
  }

  private static func show(_ status: JSON, _ arguments: ParsedArguments) throws -> Int32 {
    try Output.write(status, arguments, or: text(status) + "\n")
    return 0
  }

  /// A one-line description.
  static func text(_ json: JSON) -> String {
    let status = V1.HostUpdate(json)
    let release = status.release ?? ""
    let running = "running \(status.running)"
    let reason = status.reason.map { ": \($0)" } ?? ""
    switch status.state {
    case "receiving": return "\(running); downloading an update, \(status.percent ?? 0) %"
    case "validating": return "\(running); verifying an update"
    case "installing": return "\(running); installing an update"
    case "ready": return "\(running); \(release) is ready for the daemon's next start"
    case "onTrial": return "\(running), on trial: confirm it, or roll it back to \(status.previous ?? "")"
    case "confirmed": return "\(running); \(release) is confirmed"
    case "rolledBack": return "\(running); \(release) was rolled back\(reason)"
    case "failed": return "\(running); the update failed\(reason)"
    default:
      return status[.enabled] == false
        ? "\(running); updates are disabled: host/keys in the daemon's state directory has no key"
        : "\(running); no update is in progress"
    }
  }
}
