import Arguments
import JSON
import Model

/// `aether quota`.
public enum QuotaCommand {
  public static let quota = Command(
    "quota", "Show your quotas on this daemon and how much of them you use",
    discussion: """
      The limits are set in the daemon's configuration, section quotas: for everyone, or for one user below users.
      Administrators change them while it runs: aether user quota.
      """,
    options: [.value("output", "o", "FORMAT", "Output format", default: "table", choices: ["table", "json"])]
  ) { arguments in
    let answer = try await APIClient(arguments).call("GET", "/v1/quota")
    try Output.write(arguments.value("output") == "json" ? answer.text(.pretty) + "\n" : table(answer))
    return 0
  }

  public static func table(_ answer: JSON) -> String {
    var table = Table(["QUOTA", "USED", "LIMIT"])
    for member in answer["quotas"]?.objectValue?.members ?? [] {
      let unit = Quota.allCases.first { $0.name == member.name }?.unit
      func text(_ name: String) -> String? {
        member.value[name]?.integerValue.map { amount in
          switch unit {
          case .bytes: Readable.bytes(amount)
          case .cpu: Readable.cpu(amount)
          default: "\(amount)"
          }
        }
      }
      table.add([Readable.line(member.name), text("used") ?? "-", text("limit") ?? "unlimited"])
    }
    return table.text
  }
}
