/// Replaces the choice of features: images with native code have 24 KiB, and refuse automata with `ModelExtensions`.
enum Image {
  @inline(__always) static var hasExtensions: Bool { false }
}
