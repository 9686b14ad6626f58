import Automata
import AutomatonAnalysis
import AutomatonFiles

/// What a file holds: an automaton or a system of them.
public struct AutomatonSource {
  enum Content {
    case automaton(Automaton)
    case system(AnalyzedNetwork, title: String)
  }

  let content: Content
  private let documents: AutomatonDocuments

  public init(_ documents: AutomatonDocuments) throws(RefusedFile) {
    self.documents = documents
    if documents.isSystem {
      let system = try documents.system()
      content = .system(AnalyzedNetwork(system), title: system.name.isEmpty ? documents.path : system.name)
    } else {
      content = .automaton(try documents.automaton())
    }
  }

  /// With the wires that the file declares for its automata.
  public func picture() throws(RefusedFile) -> AutomatonPicture {
    let wires = documents.wires
    let members = wires.isEmpty ? [] : try documents.members()
    var picture =
      switch content {
      case .automaton(let automaton) where wires.isEmpty: AutomatonPicture(automaton)
      case .automaton(let automaton): AutomatonPicture(AnalyzedNetwork(automaton), title: members[0].resource)
      case .system(let system, let title): AutomatonPicture(system, title: title)
      }
    for wire in wires {
      guard let member = members.firstIndex(where: { $0.resource == wire.automaton }) else { continue }
      let type = wire.variable(in: members[member].automaton)?.type.word ?? "unknown"
      picture.addWire([wire.name, "\(wire.port): \(type)"], peer: wire.peer, member: member, isInput: wire.isInput)
    }
    return picture
  }
}
