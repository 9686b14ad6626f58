import Arguments

enum UpdateCommands {
  static let all: [Command] = []
}
