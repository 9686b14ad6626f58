import Arguments

enum RegistryCommands {
  static let all: [Command] = []
}
