import Arguments

enum MeshCommands {
  static let all: [Command] = []
}
