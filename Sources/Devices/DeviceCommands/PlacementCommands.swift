import Arguments

enum PlacementCommands {
  static let all: [Command] = []
}
