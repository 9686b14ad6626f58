// One replica of a swarm of registers, or its clients, for tests and benchmarks. It takes commands from standard input,
// answers each with a line of JSON, and ends with its input.
//
// From the environment: CLIENTS, how many are admitted (16); CHECKPOINT_INTERVAL; TRACE=1 writes FOLDER.trace.

import Glibc
import System

struct Usage: Error, CustomStringConvertible {
  let description = "usage: aether-replica member INDEX FOLDER ADDRESS... | clients ADDRESS..."
}

func nextCommand() async -> [String]? {
  await Thread.run(name: "input") { readLine()?.split(separator: " ").map(String.init) }
}

let words = Array(CommandLine.arguments.dropFirst())
do {
  if words.count >= 7, words[0] == "member", let index = Int(words[1]), (0..<words.count - 3).contains(index) {
    try await runMember(index, folder: words[2], of: Swarm(addresses: Array(words[3...])))
  } else if words.count >= 5, words[0] == "clients" {
    try await runClients(of: Swarm(addresses: Array(words[1...])))
  } else {
    throw Usage()
  }
} catch {
  emit(["error": .string("\(error)")])
  exit(1)
}
