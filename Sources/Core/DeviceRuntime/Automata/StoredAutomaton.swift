import Automata
import Bytes
import DataItems
import DeviceProtocol
import Script

/// An automaton as it was received, and as it is kept in flash.
struct StoredAutomaton {
  /// Why a device does not take an automaton.
  struct Refusal: Error {
    var code = FailureCode.parseError
    var reason: [UInt8]
  }

  static var tickDefault: UInt32 { 10 }

  var name: [UInt8]
  var run: UInt32
  var starts: Bool
  /// The shortest time between two ticks, in milliseconds.
  var tick = Self.tickDefault
  var seed: UInt64 = 0
  var bytes: [UInt8] = []
  var setup = AutomatonSetup()

  /// In the byte that tells whether it starts.
  private static var hasSetup: UInt8 { 2 }

  var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.put16(name)
    writer.put(run)
    let setup = setup.encoded
    writer.put((starts ? 1 : 0) | (setup.isEmpty ? 0 : Self.hasSetup))
    writer.put(tick)
    writer.put(seed)
    // Earlier firmware then refuses the file, instead of running it without its pins.
    if !setup.isEmpty { writer.put16(setup) }
    writer.put(raw: bytes)
    return writer.bytes
  }

  func compile() throws(Refusal) -> CompiledAutomaton {
    if bytes.starts(with: DeviceForm.magic) {
      do throws(DeviceForm.DecodingError) { return try CompiledAutomaton(deviceForm: bytes) } catch {
        guard error.functionLeftOut.isEmpty else {
          throw Refusal(code: .unsupported, reason: .text("this firmware lacks the function %", error.functionLeftOut))
        }
        throw Refusal(reason: .text("the automaton is not valid at byte %", .digits(error.offset)))
      }
    }
    let (model, semantics) = try model()
    do throws(CompiledAutomaton.Failure) { return try CompiledAutomaton(model, semantics: semantics) } catch {
      switch error {
      case .model(let problems):
        throw Refusal(reason: .text("automata model invalid: rule %", .digits(problems.first?.rule.rawValue ?? 0)))
      case .script(let problem):
        let title = problem.place.title(model.name(of: problem.place.owner))
        throw Refusal(code: .scriptError, reason: .text("%: %", title, problem.error.message))
      }
    }
  }

  private func model() throws(Refusal) -> (Automaton, Semantics?) {
    var artifact = Artifact(kind: .model, label: [], payload: bytes)
    if Artifact.isArtifact(bytes) {
      guard let decoded = try? Artifact.decode(bytes) else { throw Refusal(reason: .text("the artifact is not valid")) }
      artifact = decoded
    }
    switch artifact.kind {
    case .model:
      do throws(ModelCodec.DecodingError) { return (try ModelCodec.decode(artifact.payload), nil) } catch {
        throw Refusal(reason: .text("the automaton is not valid at byte %", .digits(error.offset)))
      }
    case .bytecode:
      guard let model = try? Bytecode.decode(artifact.payload) else {
        throw Refusal(reason: .text("the bytecode is not valid"))
      }
      // Bytecode comes from Aetherium's servers, whose automata rely on its rules.
      return (model, .compat)
    case .yaml: throw Self.yamlRefusal
    }
  }

  static var yamlRefusal: Refusal { Refusal(reason: .text("this device does not read YAML; send bytecode or a model")) }
}

extension StoredAutomaton {
  init?(encoded: [UInt8]) {
    var reader = ByteReader(encoded)
    do throws(ByteReader.EndOfBytes) {
      self.init(name: try reader.bytes16(), run: try reader.u32(), starts: false)
      let flags = try reader.u8()
      starts = flags & 1 != 0
      tick = try reader.u32()
      seed = try reader.u64()
      guard let setup = AutomatonSetup(encoded: flags & Self.hasSetup == 0 ? [] : try reader.bytes16()) else {
        return nil
      }
      self.setup = setup
      bytes = try reader.take(reader.remaining)
    } catch {
      return nil
    }
  }

  /// Reads the arguments of a transfer.
  init(arguments: DataItem) throws(Refusal) {
    func invalid(_ text: StaticString) -> Refusal { Refusal(code: .invalidMessage, reason: .text(text)) }
    guard let name = arguments["name"].text, !name.isEmpty, name.count <= 255 else {
      throw invalid("name must be a text of 1 to 255 bytes")
    }
    guard let run = arguments["run"].integer.flatMap({ UInt32(exactly: $0) }) else {
      throw invalid("run must be 0 to 4294967295")
    }
    self.init(name: name, run: run, starts: arguments["start"].bool ?? false)
    if arguments["tick"] != .null {
      guard let tick = arguments["tick"].integer, tick >= 1, tick <= 86_400_000 else {
        throw invalid("tick must be 1 to 86400000 milliseconds")
      }
      self.tick = UInt32(tick)
    }
    seed = UInt64(bitPattern: arguments["seed"].integer ?? 0)
    guard let setup = AutomatonSetup(encoded: arguments["setup"].bytes ?? []) else {
      throw invalid("setup is not valid")
    }
    self.setup = setup
  }
}
