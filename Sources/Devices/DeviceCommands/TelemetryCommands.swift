import Arguments

enum TelemetryCommands {
  static let all: [Command] = []
}
