extension Engine {
  /// Native code has no globals.
  func copyGlobals(of old: Engine) -> Bool { true }
}
