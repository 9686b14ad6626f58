import Glibc
import System

/// Gives a sandbox what scripts for E2B take for granted, as far as it lacks it: `user`, its home, bash and `sudo`.
struct Preparation {
  /// The guest of a machine has it there, where only these sandboxes find it.
  private static let spareBash = "/usr/lib/aether/bash"
  /// In PATH it comes before an image's own, which may ask for a password, and fails in a cell.
  private static let sudo = "/usr/local/bin/sudo"
  private static let profile = "/etc/profile.d/00-aether-path.sh"

  let state: String

  var socket: String { state + "/sudo.sock" }

  /// /etc/profile of most distributions replaces PATH. The file in /etc/profile.d puts it back from this variable.
  static func keepPath(of environment: inout [String: String], for arguments: [String]) {
    if arguments.contains("-l"), Files.exists(profile) { environment["AETHER_PATH"] = environment["PATH"] }
  }

  func run() throws {
    guard access("/", W_OK) == 0 else {
      throw Failure(.failedPrecondition, "the root of this agent is read-only; accepted: a sandbox of E2B's API")
    }
    if !Files.exists("/bin/bash"), Files.exists(Self.spareBash), symlink(Self.spareBash, "/bin/bash") != 0 {
      throw SystemError("link", "/bin/bash", errno: errno)
    }
    for folder in ["/etc", "/home", "/usr/local/bin"] { try Files.makeDirectories(folder, mode: 0o755) }
    if try Files.makeDirectory("/tmp") { chmod("/tmp", 0o1777) }
    let shell = Files.exists("/bin/bash") ? "/bin/bash" : "/bin/sh"
    if !Accounts().hasUser("root") { try append("root:x:0:0::/root:\(shell)", to: "/etc/passwd") }
    if case let accounts = Accounts(), !accounts.hasUser(Account.usual) {
      let (name, id, group) = (Account.usual, accounts.freeID, accounts.groupID(Account.usual))
      if group == nil { try append("\(name):x:\(id):", to: "/etc/group") }
      // With x, su would look for it in /etc/shadow.
      try append("\(name):*:\(id):\(group ?? id)::/home/\(name):\(shell)", to: "/etc/passwd")
    }
    for account in try ["root", Account.usual].map(Accounts().named) { try account.makeDirectories(account.home) }
    if Files.isDirectory(Self.profile.parent), !Files.exists(Self.profile) {
      let text = "[ -z \"${AETHER_PATH-}\" ] || PATH=$AETHER_PATH\nunset AETHER_PATH\n"
      try Files.replace(Self.profile, with: Array(text.utf8), mode: 0o644, durable: false)
    }

    let program = Files.runningExecutable() ?? "aether-agent"
    let script = Array("#!/bin/sh\nexec \(program) sudo \(socket) \"$@\"\n".utf8)
    if (try? Files.read(Self.sudo)) != script {
      try Files.replace(Self.sudo, with: script, mode: 0o755, durable: false)
    }
    try Sudo.listen(at: socket)
  }

  private func append(_ line: String, to path: String) throws {
    let old = try Files.readIfPresent(path, limit: 64 << 20) ?? []
    try Files.replace(
      path, with: old + (old.last ?? 10 == 10 ? [] : [10]) + line.utf8 + [10], mode: 0o644, durable: false)
  }
}
