extension Command {
  /// The program's manual page for `man` in roff, with the help texts of all commands.
  ///
  /// - Parameters:
  ///   - section: the section of the manual: 1 for user commands, 8 for system administration.
  ///   - version: the version of the program.
  public func manualPage(section: Int, version: String) -> String {
    var page = ManualPage()
    page.request("TH", [name.uppercased(), "\(section)", "", "\(name) \(version)"])
    page.request("SH", ["NAME"])
    page.text("\(name) - \(summary)")
    page.request("SH", ["SYNOPSIS"])
    page.bold(name)
    page.text("COMMAND [OPTION ...]")
    if !discussion.isEmpty {
      page.request("SH", ["DESCRIPTION"])
      page.verbatim(discussion)
    }
    page.request("SH", ["OPTIONS"])
    page.list((options + [Command.helpOption]).map(\.helpRow))
    page.request("SH", ["COMMANDS"])
    for command in subcommands { page.add(command, path: name) }
    return page.source
  }
}

private struct ManualPage {
  var source = ""

  mutating func add(_ command: Command, path: String) {
    if command.isHidden { return }
    let path = "\(path) \(command.name)"
    // A command that only groups others is listed if it has options for them.
    if command.run != nil || !command.options.isEmpty {
      let options = command.options.isEmpty ? "" : " [OPTION ...]"
      request("SS", [path + options + command.operands.map { " " + $0.usage }.joined()])
      let aliases = command.aliases.isEmpty ? "" : " Aliases: \(command.aliases.joined(separator: ", "))."
      text(command.summary + "." + aliases)
      if !command.discussion.isEmpty {
        request("PP")
        verbatim(command.discussion)
      }
      list(command.operands.map { ($0.name, $0.summary) } + command.options.map(\.helpRow))
    }
    for inner in command.subcommands { add(inner, path: path) }
  }

  mutating func request(_ name: String, _ arguments: [String] = []) {
    source += "." + name + arguments.map { " \"\(escape($0))\"" }.joined() + "\n"
  }

  mutating func text(_ text: String) {
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
      let line = escape(String(line))
      // A line that begins with a dot or an apostrophe would be a roff request.
      source += (line.hasPrefix(".") ? "\\&" : "") + line + "\n"
    }
  }

  mutating func bold(_ text: String) { source += "\\fB\(escape(text))\\fP\n" }

  /// Text with unchanged line breaks, such as examples and tables.
  mutating func verbatim(_ text: String) {
    request("nf")
    self.text(text)
    request("fi")
  }

  mutating func list(_ rows: [(term: String, text: String)]) {
    for row in rows {
      request("TP")
      bold(String(row.term.drop { $0 == " " }))
      text(row.text)
    }
  }

  private func escape(_ text: String) -> String {
    var escaped = ""
    for character in text {
      switch character {
      case "\\": escaped += "\\e"
      case "-": escaped += "\\-"
      case "'": escaped += "\\(aq"
      case "`": escaped += "\\(ga"
      case "^": escaped += "\\(ha"
      case "~": escaped += "\\(ti"
      case "\"": escaped += "\\(dq"
      default: escaped.append(character)
      }
    }
    return escaped
  }
}
