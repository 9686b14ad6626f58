import GRPC

/// What a RuntimeClass can name.
enum RuntimeHandler: String, CaseIterable {
  case standard = ""
  case cells = "aether"
  /// The pod gets a microVM for all its containers.
  case machine = "aether-machine"

  init(named name: String) throws(GRPCError) {
    guard let known = Self(rawValue: name) else {
      throw .invalid(
        "runtime_handler", "\"\(name.prefix(100))\" is not known; accepted: aether-machine, aether and none")
    }
    self = known
  }

  var features: CRI.RuntimeHandlerFeatures {
    .init(recursiveReadOnlyMounts: self != .machine, userNamespaces: self != .machine)
  }
}

extension Kept.Sandbox {
  var isInMachine: Bool { runtimeHandler == RuntimeHandler.machine.rawValue }
}
