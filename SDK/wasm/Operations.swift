import AutomatonFiles
import AutomatonTools
import JSON

/// Why a request is not answered.
typealias Refusal = RefusedInput

extension Refusal {
  init(_ message: String) { self.init(text: message) }
}

/// The operations of toolchain.wasm. A request is `{"op": NAME, ...}`; the answer is `{"result": ...}` or
/// `{"error": {"message", "problems"}}`. SDK/typescript/src/engine/types.ts describes their members.
enum Operations {
  typealias Operation = (Request) throws(Refusal) -> JSON

  private static var all: [(name: String, operation: Operation)] {
    [
      ("check", check),
      ("describe", describe),
      ("complete", complete),
      ("compile", compile),
      ("decompile", decompile),
      ("convert", convert),
      ("statechart", statechart),
      ("change", change),
      ("schema", schema),
      ("run", runToEnd),
      ("replay", replay),
      ("test", test),
      ("analyze", analyze),
      ("simulation", simulation),
      ("manifests", manifests),
      ("receipt", receipt),
    ]
  }

  private static let limits = JSONLimits(sizeMax: 512 << 20)

  static func answer(_ bytes: [UInt8]) -> [UInt8] {
    let answer: JSON
    do { answer = ["result": try result(bytes)] } catch {
      answer = ["error": ["message": .string(error.text), "problems": .array(error.problems.map { $0.json })]]
    }
    return answer.bytes()
  }

  private static func result(_ bytes: [UInt8]) throws(Refusal) -> JSON {
    let json: JSON
    do { json = try JSON.parse(bytes, limits: limits) } catch { throw Refusal("the request is not JSON: \(error)") }
    let request = Request(json)
    let all = all
    let name = try request.choice("op", all.map { $0.name })
    guard let entry = all.first(where: { $0.name == name }) else { throw request.refusal("op", "an operation") }
    Zones.use(request.zones)
    return try entry.operation(request)
  }
}
