import Arguments

enum BoardCommands {
  static let all: [Command] = []
}
