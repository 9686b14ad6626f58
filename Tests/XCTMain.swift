import Testing

/// The entry point of the tests, under the name that SwiftPM looks for. Without it SwiftPM searches for XCTest cases, of
/// which there are none, and needs every module indexed for that.
@main struct Runner {
  static func main() async {
    guard CommandLine.arguments.contains("swift-testing") else { return }
    await Testing.__swiftPMEntryPoint() as Never
  }
}
