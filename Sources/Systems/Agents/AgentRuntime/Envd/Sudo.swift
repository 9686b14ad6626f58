import CAgent
import Glibc
import JSON
import System

/// `sudo` without a password and without set-user-ID, which has no effect in a cell: it hands its input, output and
/// errors to the runtime, which starts the command.
public enum Sudo {
  private static let administration = ["/usr/local/sbin", "/usr/sbin", "/sbin"]

  /// - Returns: the exit status of the command.
  public static func ask(_ words: [String], at path: String) throws -> Int32 {
    let raw = cagent_local_socket(path, false)
    if raw < 0 { throw SystemError("connect", path, errno: errno) }
    let stream = Stream(owning: raw)
    var descriptors: [Int32] = [0, 1, 2]
    guard cagent_pass_descriptors(raw, &descriptors, true) else { throw SystemError("sudo", errno: errno) }
    let request: JSON = [
      "words": .array(words.map(JSON.string)), "directory": .string(Files.resolved(".")),
      "environment": JSON(Configuration().environment),
    ]
    try stream.write(request.bytes() + [10])
    let answer = try line(from: stream)
    guard let status = answer["status"]?.integerValue else { throw Failure("sudo: " + answer["error"].text) }
    return Int32(truncatingIfNeeded: status)
  }

  static func listen(at path: String) throws {
    unlink(path)
    let listener = cagent_local_socket(path, true)
    guard listener >= 0, chmod(path, 0o666) == 0 else { throw SystemError("listen", path, errno: errno) }
    try Thread.start(name: "sudo") {
      Stream.accept(from: listener) { stream in
        let answer: JSON
        do { answer = ["status": .whole(try run(for: stream))] } catch { answer = ["error": .string("\(error)")] }
        // It may have been killed.
        try? stream.write(answer.bytes() + [10])
      }
    }
  }

  private static func line(from stream: Stream) throws -> JSON {
    var lines = Lines()
    while let piece = try stream.read() { if let line = try lines.add(piece).first { return try JSON.parse(line) } }
    throw Failure("the connection has ended")
  }

  private static func run(for stream: Stream) throws -> Int32 {
    let socket = stream.descriptor.raw
    var descriptors: [Int32] = [-1, -1, -1]
    guard try ready([(socket, POLLIN)], within: .seconds(300))[0], cagent_pass_descriptors(socket, &descriptors, false)
    else { throw Failure("no file descriptors were received") }
    guard let child = try start(on: descriptors.map { Stream(owning: $0) }, line(from: stream)) else { return 0 }
    // The command ends with the sudo that asked for it.
    let process = child.process.descriptor.raw
    if (try? ready([(process, POLLIN), (socket, POLLIN)], within: nil))?[0] != true {
      kill(-child.pid, SIGTERM)
      _ = try? ready([(process, POLLIN)], within: .seconds(2))
      kill(-child.pid, SIGKILL)
    }
    return withExtendedLifetime(child) { Spawned.reap(child.pid).status }
  }

  private static func start(on standard: [Stream], _ request: JSON) throws -> Spawned? {
    let options = try Options(request.strings("words"))
    let account = try Accounts().named(options.user)
    var (words, environment) = (options.command, try request.variables("environment"))
    let path = (environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin").split(separator: ":").map(String.init)
    environment["PATH"] = (path + administration.filter { !path.contains($0) }).joined(separator: ":")
    environment["SUDO_USER"] = environment["USER"]
    environment.merge(account.variables) { $1 }
    environment.merge(options.variables) { $1 }
    let isLogin = options.flags.contains("i")
    if isLogin || options.flags.contains("s") {
      // As sudo(8) does, it leaves $ to the shell.
      let quoted = words.map {
        "\"" + $0.unicodeScalars.map { "\"\\`".unicodeScalars.contains($0) ? "\\\($0)" : "\($0)" }.joined() + "\""
      }
      words = [account.shell] + (isLogin ? ["-l"] : []) + (words.isEmpty ? [] : ["-c", quoted.joined(separator: " ")])
    }
    if words.isEmpty, !options.flags.isDisjoint(with: "kKv") { return nil }
    return try Spawned(
      words, in: isLogin ? account.home : request["directory"].text, environment: environment, on: standard,
      user: account.id, groups: account.groups)
  }

  /// No password is ever asked for, and the environment is always kept, so most flags ask for what happens anyway.
  struct Options {
    private static let long: [String: String] = [
      "--preserve-env": "-E", "--set-home": "-H", "--non-interactive": "-n", "--stdin": "-S", "--login": "-i",
      "--shell": "-s", "--user": "-u",
    ]

    var (user, flags, variables, command) = ("root", Set<Character>(), [String: String](), [String]())

    init(_ words: [String]) throws {
      var rest = words[...]
      while let word = rest.first, word.hasPrefix("-") {
        rest.removeFirst()
        if word == "--" { break }
        let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
        var letters = (Self.long[parts[0]].map { $0 == "-u" ? $0 + parts.dropFirst().joined() : $0 } ?? word)
          .dropFirst()
        while let letter = letters.popFirst() {
          if letter == "u" {
            user = letters.isEmpty ? rest.popFirst() ?? "" : String(letters)
            break
          }
          guard "EHKSiknsv".contains(letter) else {
            throw Failure("the option is \(word); accepted: -u USER, -E, -H, -K, -S, -i, -k, -n, -s, -v")
          }
          flags.insert(letter)
        }
      }
      while let word = rest.first, let sign = word.firstIndex(of: "="), !word[..<sign].contains("/") {
        variables[String(word[..<sign])] = String(rest.removeFirst()[sign...].dropFirst())
      }
      command = Array(rest)
    }
  }
}
