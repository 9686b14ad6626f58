import Automata
import Bytes

/// The part of a specification that is needed to restore a snapshot after the specification has changed.
struct RunDefinition: Sendable, Equatable {
  private var model: [UInt8]
  private var semantics: UInt8
  private var behaviour: [UInt8]
  private var options = RunOptions()
  private var isSuspended: Bool
  private var isStopped: Bool
  /// The declared inputs: their names, and their values as text.
  private var names: [Name] = []
  private var values: [[UInt8]] = []

  /// Bits of one byte.
  private static let suspendedFlag: UInt8 = 1
  private static let stoppedFlag: UInt8 = 2

  init(_ spec: HostedSpec) {
    model = ModelCodec.encode(spec.automaton.model)
    semantics = spec.automaton.semantics.rawValue
    behaviour = Array(spec.behaviour.utf8)
    (options.seed, options.tickLength) = (spec.options.seed, spec.options.tickLength)
    (options.instructions, options.memory) = (spec.options.instructions, spec.options.memory)
    isSuspended = spec.isSuspended
    isStopped = spec.isStopped
    for input in spec.inputs {
      names.append(spec.automaton.variables[input.variable].name)
      // Scripts print doubles with too few digits to read them back.
      if case .float64(let number) = input.value {
        values.append(Array("\(number)".utf8))
      } else {
        values.append(input.value.text)
      }
    }
  }

  init(_ reader: inout ByteReader) throws(ByteReader.EndOfBytes) {
    model = try reader.bytes32()
    semantics = try reader.u8()
    behaviour = try reader.bytes16()
    (options.seed, options.tickLength) = (try reader.u64(), try reader.i64())
    (options.instructions, options.memory) = (try reader.i64(), Int(clamping: try reader.i64()))
    let flags = try reader.u8()
    isSuspended = flags & Self.suspendedFlag != 0
    isStopped = flags & Self.stoppedFlag != 0
    for _ in 0..<(try reader.u16()) {
      names.append(try reader.bytes16())
      values.append(try reader.bytes32())
    }
  }

  func write(to writer: inout ByteWriter) {
    writer.put32(model)
    writer.put(semantics)
    writer.put16(behaviour)
    writer.put(options.seed)
    for number in [options.tickLength, options.instructions, Int64(options.memory)] { writer.put(number) }
    let flags: UInt8 = (isSuspended ? Self.suspendedFlag : 0) | (isStopped ? Self.stoppedFlag : 0)
    writer.put(flags)
    writer.put(UInt16(truncatingIfNeeded: names.count))
    for (name, value) in zip(names, values) {
      writer.put16(name)
      writer.put32(value)
    }
  }

  /// The specification as it was, given the present one; `nil` if its model cannot be run any more.
  func spec(before present: HostedSpec, revision: String) -> HostedSpec? {
    var spec = present
    if revision != present.revision {
      guard let decoded = try? ModelCodec.decode(model),
        let automaton = try? CompiledAutomaton(decoded, semantics: Semantics(rawValue: semantics))
      else { return nil }
      spec.automaton = automaton
      spec.revision = revision
      spec.behaviour = String(decoding: behaviour, as: UTF8.self)
      spec.options = options
      spec.options.tickInstructions = present.options.tickInstructions
    }
    spec.isSuspended = isSuspended
    spec.isStopped = isStopped
    let automaton = spec.automaton
    spec.inputs = zip(names, values).compactMap { name, text in
      guard let index = automaton.variable(named: name) else { return nil }
      return AutomatonValue.string(text).converted(to: automaton.variables[index].type).map {
        HostedSpec.Input(variable: index, value: $0)
      }
    }
    return spec
  }
}
