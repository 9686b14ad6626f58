import Arguments

enum FirmwareCommands {
  static let all: [Command] = []
}
