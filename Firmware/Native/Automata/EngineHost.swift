/// Replaces the functions for scripts, which are not needed without the interpreter.
enum HostFunctions {
  struct Entry {
    var name: StaticString
    func isDefined(in model: Automaton) -> Bool { false }
  }
  static var all: [Entry] { [] }
}
