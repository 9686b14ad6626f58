import ContainersSchema
import JSON
import Model

extension CellNetworkSpec {
  /// Refuses invalid names of networks, except those that are stored already: earlier versions accepted any text.
  public static func checkNames(in network: JSON?, previous: JSON?, path: String = "spec.network") throws(APIError) {
    let storedNames = names(in: .init(previous)).map(\.name)
    for case (let name?, let field) in names(in: .init(network)) where !storedNames.contains(name) {
      guard Labels.isValid(name, min: 1) else {
        throw .invalid("\(path).\(field)", "is \"\(name)\"", accepted: "a name of a-z, A-Z, 0-9, -, _, . and /")
      }
    }
  }

  private static func names(in network: V1.Cell.Spec.Network) -> [(name: String?, field: String)] {
    [(network.name, "name")] + network.others.enumerated().map { ($1.name, "others[\($0)].name") }
  }
}
