import Arguments

enum RunCommands {
  static let all: [Command] = []
}
