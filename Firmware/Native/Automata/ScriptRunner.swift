import Bytes
import Script

/// Native code instead of scripts: hardware that also implements the names that the model contains in place of scripts.
open class NativeHardware: Hardware {
  /// Executes the hook with this name.
  /// - Returns: `false` for an unknown name, which counts as a script error.
  open func run(_ name: Name, _ engine: Engine) -> Bool { false }

  /// Evaluates the condition with this name; `nil` for an unknown name.
  open func condition(_ name: Name, _ engine: Engine) -> Bool? { nil }

  /// Computes the weight with this name; `nil` for an unknown name.
  open func weight(_ name: Name, _ engine: Engine) -> Double? { nil }
}

extension Engine {
  /// Writes a variable from native code. The value must have the variable's type; the next tick sees the change.
  public func assign(_ variable: Int, _ value: AutomatonValue) {
    guard variable >= 0, variable < variables.entries.count, automaton.variables[variable].type == value.type else {
      return
    }
    store(variable, value)
  }
}

/// Replaces the script runner of an engine in images without the script interpreter.
final class ScriptRunner {
  private let hardware: NativeHardware?

  init(_ engine: Engine, _ hardware: Hardware) { self.hardware = hardware as? NativeHardware }

  func markStale(_ variable: Int) {}
  func markAllStale() {}
  func rest() {}
  func allow(_ instructions: Int64) {}
  func loadFiles(_ engine: Engine) {}
  func global(_ name: Name) -> AutomatonValue? { nil }

  func run(_ program: Int32, _ engine: Engine) -> Bool {
    if hardware?.run(name(program, engine), engine) == true { return true }
    report(program, engine)
    return false
  }

  func condition(_ program: Int32, _ engine: Engine) -> Bool {
    if let holds = hardware?.condition(name(program, engine), engine) { return holds }
    report(program, engine)
    return false
  }

  func number(_ program: Int32, _ engine: Engine) -> Double? {
    if let weight = hardware?.weight(name(program, engine), engine) { return weight }
    report(program, engine)
    return nil
  }

  private func name(_ program: Int32, _ engine: Engine) -> Name {
    engine.automaton.programs[Int(program)].script?.name ?? []
  }

  private func report(_ program: Int32, _ engine: Engine) {
    engine.errorCount &+= 1
    engine.hasUnhandledError = true
    let fault = ScriptFault(code: .error, message: Name("unknown name"), line: 0)
    engine.emit(.errors, .error(EngineFault(place: engine.automaton.programs[Int(program)].place, fault: fault)))
  }

  // MARK: Snapshots (native code has no state to save)

  struct Saved {
    init(_ reader: inout ByteReader) throws(ByteReader.EndOfBytes) {}
  }

  func save(to writer: inout ByteWriter) throws(ScriptFault) {}
  func restore(_ saved: Saved, _ engine: Engine) throws(ScriptFault) {}
}
