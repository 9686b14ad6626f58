import Arguments
import Client
import Glibc
import Model
import NodeClient
import System

/// `aether ssh`, which runs OpenSSH's client on one side of `exec` and its server on the other. No port is opened.
enum SSHCommand {
  static let command = Command(
    "ssh", "Connect to a workload with SSH, also for editors, scp and rsync",
    discussion: """
      examples:
        aether ssh coder
        aether ssh machine/dev -- uname -r
        aether ssh coder --config >>~/.ssh/config    then: ssh coder.aether

      The workload needs OpenSSH's server (the package openssh-server), but not a running one. You need
      the exec permission; a key for these connections is created beside your client configuration.
      """,
    options: [
      .flag("config", nil, "Print an entry for ~/.ssh/config instead"),
      .flag("stdio", nil, "Carry the connection on standard input and output, as a ProxyCommand"),
      .value("user", "u", "USER", "User in the workload", default: "root"),
    ],
    operands: [Operand("NAME", "NAME, KIND/NAME or POD/CONTAINER", completion: .dynamic("workloads:exec"))],
    runsCommand: true
  ) { arguments in
    let name = arguments.operand("NAME") ?? ""
    let client = try APIClient(arguments)
    let isConfig = arguments.flag("config")
    let isProxy = arguments.flag("stdio")
    guard [isConfig, isProxy, !arguments.rest.isEmpty].count(where: \.self) <= 1 else {
      throw UsageError("--config, --stdio and a command cannot be combined", path: arguments.path)
    }
    let target = try await client.part(of: name, for: .exec)
    let key = try keyFile()
    if isProxy {
      let publicKey = String(decoding: try File.read(key + ".pub") ?? [], as: UTF8.self)
      let query = ["sh", "-c", serverScript, "sh", publicKey].map { "command=" + APIClient.segment($0) } + ["user=0"]
      return try await Attachment(target.route, query: query, hasInput: true, arguments, client).run()
    }
    let host = name.replacing("/", with: ".") + ".aether"
    let settings = try settings(for: name, key: key, arguments)
    guard !isConfig else {
      try Output.write("\nHost \(host)\n" + settings.map { "  \($0)\n" }.joined())
      return 0
    }
    let commandLine = ["ssh"] + settings.flatMap { ["-o", $0] } + ["--", host] + arguments.rest
    // Dispatch and the runtime may have blocked or ignored signals.
    var noSignals = sigset_t()
    pthread_sigmask(SIG_SETMASK, &noSignals, nil)
    execvp("ssh", commandLine.map { strdup($0) } + [nil])
    throw missingClient
  }

  private static let missingClient = APIError(.failedPrecondition, "ssh is not installed (package openssh-client)")

  /// Returns the lines of an `ssh_config` entry. The host key is not checked, because the daemon's certificate has
  /// already authenticated the server.
  private static func settings(for name: String, key: String, _ arguments: ParsedArguments) throws -> [String] {
    var commandLine = [Files.runningExecutable() ?? "aether", "ssh", "--stdio", name]
    for option in ["context", "server", "ca", "owner"] {
      guard let value = arguments.value(option) else { continue }
      commandLine += ["--" + option, option == "ca" ? try File.absolute(value) : value]
    }
    let quoted = commandLine.map { "'" + $0.replacing("'", with: #"'\''"#) + "'" }
    return [
      "User \(arguments.value("user") ?? "root")",
      "ProxyCommand \(quoted.joined(separator: " ").replacing("%", with: "%%"))",
      "IdentityFile \"\(key.replacing("%", with: "%%"))\"", "IdentitiesOnly yes", "StrictHostKeyChecking no",
      "UserKnownHostsFile /dev/null", "ForwardAgent no", "LogLevel ERROR",
    ]
  }

  /// Returns the path of the private key beside the client's configuration, and creates the key pair on first use.
  private static func keyFile() throws -> String {
    let folder = try File.absolute(ContextFile.path).split(separator: "/").dropLast().map { "/" + $0 }.joined()
    let path = folder + "/ssh-key"
    if Files.exists(path + ".pub") { return path }
    try Files.makeDirectories(folder, mode: 0o700)
    guard (try? runProgram(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "aether", "-f", path])) == 0 else {
      throw missingClient
    }
    return path
  }

  /// The script that runs sshd for one connection, with the public key in `$1`. Sessions get the workload's environment
  /// variables, such as those of its proxy, which sshd would not pass on.
  private static let serverScript = #"""
    set -e
    sshd=$(PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin command -v sshd) || {
      echo "aether: the workload has no sshd; install the package openssh-server in it" >&2
      exit 127
    }
    mkdir -p /run/sshd /var/empty 2>/dev/null || :
    folder=$(mktemp -d /dev/shm/aether-ssh.XXXXXX)
    chmod 711 "$folder"
    # A connection that is cut kills this shell, so the files do not wait for its end.
    (sleep 60; rm -rf "$folder") </dev/null >/dev/null 2>&1 &
    trap 'rm -rf "$folder"; kill $! 2>/dev/null || :' EXIT
    printf '%s\n' "$1" >"$folder/keys"
    chmod 644 "$folder/keys"
    ssh-keygen -q -t ed25519 -N '' -f "$folder/host" </dev/null >/dev/null
    umask 077
    awk 'BEGIN {
      printf "SetEnv AETHER_SSH=1"
      for (name in ENVIRON) {
        value = ENVIRON[name]
        if (name !~ /^[A-Za-z_][A-Za-z0-9_]*$/ || value ~ /\n/) continue
        if (name ~ /^(_|HOME|USER|LOGNAME|SHELL|PWD|OLDPWD|SHLVL|TERM)$/) continue
        gsub(/["\\]/, "\\\\&", value)
        printf " \"%s=%s\"", name, value
      }
      print ""
    }' >"$folder/config"
    umask 022
    "$sshd" -i -e -f "$folder/config" -h "$folder/host" -o "AuthorizedKeysFile $folder/keys" -o 'StrictModes no' \
      -o 'PermitRootLogin prohibit-password' -o 'PasswordAuthentication no' -o 'KbdInteractiveAuthentication no' \
      -o 'LoginGraceTime 50' -o 'PrintLastLog no' -o 'Subsystem sftp internal-sftp' -o 'LogLevel FATAL'
    """#
}
