import CLinux
import Glibc
import System

/// The filter tables of iptables-legacy, which nft neither lists nor reports changes of.
enum LegacyTables {
  private static let fields: [Substring: String] = [
    "-i": "iifname", "-o": "oifname", "-s": "saddr", "-d": "daddr", "--ctstate": "state", "--state": "state",
  ]

  /// As nft would print them, with the name `legacy`.
  static func read() throws(SystemError) -> String {
    var text = ""
    for family in ["ip", "ip6"] {
      // The program would create the table.
      let names = (try? Files.text("/proc/net/\(family)_tables_names")) ?? ""
      guard names.split(separator: "\n").contains("filter") else { continue }
      text += translate(try save(by: "\(family)tables-legacy-save"), family: family)
    }
    return text
  }

  private static func save(by program: String) throws(SystemError) -> String {
    let command: [String] = ["sh", "-c", "exec \(program) -t filter </dev/null"]
    let words = command.map { strdup($0) } + [nil]
    defer { for word in words { free(word) } }
    var raw: Int32 = -1
    let status = clinux_run_in(-1, "/bin/sh", words, STDIN_FILENO, &raw)
    guard status >= 0 else { throw SystemError("start", program, errno: -status) }
    let output = FileDescriptor(owning: raw)
    guard status == 0 else { throw SystemError("run", program, errno: status == 127 ? ENOENT : EIO) }
    return String(decoding: try output.readAll(limit: 64 << 20), as: UTF8.self)
  }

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

  private static func rule(_ words: ArraySlice<Substring>) -> String {
    var rest = words
    var text = ""
    while let first = rest.popFirst() {
      let option = first == "!" ? rest.popFirst() ?? "" : first
      if let field = fields[option], let value = rest.popFirst() {
        let spelled = field == "state" ? value.lowercased() : String(value).replacing("+", with: "*")
        text += "\(field) \(first == "!" ? "!= " : "")\(spelled) "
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
