import CLinux
import Glibc
import System

/// The filter tables of iptables-legacy, which nft neither lists nor reports changes of.
enum LegacyTables {
  private static let timeoutMilliseconds: Int32 = 120_000
  private static let nftFields: [Substring: String] = [
    "-i": "iifname", "-o": "oifname", "-s": "saddr", "-d": "daddr", "--ctstate": "state", "--state": "state",
  ]

  /// Returns the filter tables as nft would print them, under the name `legacy`.
  static func read() throws(SystemError) -> String {
    var text = ""
    for family in ["ip", "ip6"] {
      // The program is run only if the table exists, since it would create the table otherwise.
      let names = (try? Files.text("/proc/net/\(family)_tables_names")) ?? ""
      guard names.split(separator: "\n").contains("filter") else { continue }
      text += translate(try save(by: "\(family)tables-legacy-save"), family: family)
    }
    return text
  }

  /// Runs `iptables-legacy-save` or its IPv6 variant, and returns its output.
  private static func save(by program: String) throws(SystemError) -> String {
    let command: [String] = ["sh", "-c", "exec \(program) -t filter </dev/null"]
    let arguments = command.map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    var raw: Int32 = -1
    let status = clinux_run_within(-1, "/bin/sh", arguments, STDIN_FILENO, &raw, timeoutMilliseconds)
    guard status >= 0 else { throw SystemError("start", program, errno: -status) }
    let output = FileDescriptor(owning: raw)
    guard status == 0 else { throw SystemError("run", program, errno: status == 127 ? ENOENT : EIO) }
    return String(decoding: try output.readAll(limit: 64 << 20), as: UTF8.self)
  }

  /// Converts the output of `iptables-save` to a table in nft's syntax.
  private static func translate(_ saved: String, family: String) -> String {
    var chains: [Substring: String] = [:]
    for line in saved.split(separator: "\n") {
      let words = ForeignTable.words(line)
      guard words.count > 2 else { continue }
      if words[0] == "-A" {
        chains[words[1], default: ""] += rule(words.dropFirst(2)) + "\n"
      } else if words[0].hasPrefix(":"), words[1] != "-" {
        let name = words[0].dropFirst()
        chains[name] = "type filter hook \(name) priority 0; policy \(words[1]);\n".lowercased()
      }
    }
    let body = chains.sorted { $0.key < $1.key }.map { "chain \($0) {\n\($1)}\n" }
    return "table \(family) legacy {\n" + body.joined() + "}\n"
  }

  /// Converts the options of one rule to nft's syntax. An option that is not understood becomes the word `unknown`.
  private static func rule(_ words: ArraySlice<Substring>) -> String {
    var rest = words
    var text = ""
    while let first = rest.popFirst() {
      let option = first == "!" ? rest.popFirst() ?? "" : first
      if let field = nftFields[option], let value = rest.popFirst() {
        let nftValue = field == "state" ? value.lowercased() : String(value).replacing("+", with: "*")
        text += "\(field) \(first == "!" ? "!= " : "")\(nftValue) "
      } else if option == "-j" || option == "-g", let target = rest.first {
        if ["ACCEPT", "DROP", "REJECT", "RETURN"].contains(target) { return text + target.lowercased() }
        return text + (option == "-j" ? "jump " : "goto ") + target
      } else if option == "-m" || option == "--comment" {
        rest = rest.dropFirst()
      } else {
        text += "unknown "
      }
    }
    return text
  }
}
