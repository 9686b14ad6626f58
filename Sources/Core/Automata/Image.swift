/// What this build of the engine contains. Images with native code replace this file (Firmware/Native).
enum Image {
  /// Whether it runs automata with `ModelExtensions`; the optimizer removes their code otherwise.
  @inline(__always) static var hasExtensions: Bool { true }
}
