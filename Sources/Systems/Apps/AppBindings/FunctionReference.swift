import AppABI
import AppFormat

/// Generates the reference page of all functions.
enum FunctionReference {
  static var text: String {
    var parts = [introduction]
    for family in NativeFamily.allCases {
      let bindings = Binding.of(family)
      if bindings.isEmpty { continue }
      let summary = family.summary.isEmpty ? "" : family.summary + "\n\n"
      parts.append("## \(family.title)\n\n" + summary + table(bindings))
    }
    parts.append("## Constants\n\n" + constants)
    return parts.joined(separator: "\n") + "\n"
  }

  private static var introduction: String {
    """
    # Functions that apps can call

    \(BindingFiles.notice)
    How to write an app: [apps.md](apps.md#writing-an-app).

    \(NativeTable.functions.count) functions, with bindings for C, Swift and Rust in `SDK/apps`. Notation of parameters: `x` is a
    signed 32-bit number, `x: u32` an unsigned one, `text$` a NUL-terminated string, `data[]` the address and length of a
    buffer that the host reads, `into[]=` of one that the host writes, `key[32]` and `digest[32]=` the address of a buffer of
    this size, `out[~]=` of one as long as the buffer before it, `ring[]&` memory shared until it is released.

    Functions return 0 or more, or a negative error number, unless another type is given. The host checks each call before
    it runs the function, with these errors: EPERM, none of the capabilities is granted; EAGAIN, the rate limit is exceeded;
    EFAULT, an address outside the app's memory, or a string of more than \(NativeTable.textBytesMax) bytes; ENODEV, there is no such
    device; ENOSYS, not implemented; ENOTSUP, refused by policy. In these cases functions that return an address return 0, and
    functions without a result do nothing. Every function with parameters may return EINVAL for a number out of range.

    Rate limits by class, in calls a second, which is also the burst size: \(RateClass.allCases.map { "\($0.name) \($0.callsPerSecond)" }.joined(separator: ", ")).
    Further calls of the classes \(RateClass.allCases.filter(\.waits).map(\.name).joined(separator: " and ")) wait; others are refused.

    """
  }

  private static func table(_ bindings: [Binding]) -> String {
    MarkdownTable(
      ["function", "parameters", "returns", "capability", "rate", "meaning", "errors from checks"],
      bindings.map { binding in
        let row = binding.row
        let name = row.module == "env" ? "`\(row.name)`" : "`\(row.module)` `\(row.name)`"
        return [
          name, row.parameters.map { "`\(spelling($0))`" }.joined(separator: " "), result(row.result, binding),
          CapabilityRegistry().names(of: row.capabilities).joined(separator: " or "), row.rate?.name ?? "",
          row.summary, binding.commonErrors.joined(separator: ", "),
        ]
      }
    ).text
  }

  private static func result(_ result: NativeResult, _ binding: Binding) -> String {
    switch result {
    case .nothing: "nothing"
    case .int32: binding.canFail ? "" : "any number"
    case .int64: "64 bits"
    case .address: "address"
    }
  }

  private static func spelling(_ parameter: NativeParameter) -> String {
    switch parameter.kind {
    case .int32: parameter.name
    case .uint32: "\(parameter.name): u32"
    case .int64: "\(parameter.name): i64"
    case .text: "\(parameter.name)$"
    case .bytes: "\(parameter.name)[]"
    case .buffer: "\(parameter.name)[]="
    case .input(let count): "\(parameter.name)[\(count)]"
    case .output(let count): "\(parameter.name)[\(count)]="
    case .outputLike: "\(parameter.name)[~]="
    case .shared: "\(parameter.name)[]&"
    }
  }

  private static var constants: String {
    MarkdownTable(
      ["name", "value", "meaning"], NativeTable.constants.map { ["`\($0.name)`", "\($0.value)", $0.summary] }
    ).text
  }
}

/// A Markdown table with aligned columns.
struct MarkdownTable {
  var titles: [String]
  var rows: [[String]]

  init(_ titles: [String], _ rows: [[String]]) {
    self.titles = titles
    self.rows = rows.map { $0.map { $0.replacing("|", with: "\\|") } }
  }

  var text: String {
    let widths = titles.indices.map { column in ([titles] + rows).map { $0[column].count }.max() ?? 0 }
    func line(_ cells: [String]) -> String {
      let padded = zip(cells, widths).map { cell, width in cell + String(repeating: " ", count: width - cell.count) }
      return "| " + padded.joined(separator: " | ") + " |\n"
    }
    return line(titles) + line(widths.map { String(repeating: "-", count: $0) }) + rows.map(line).joined()
  }
}
