import Model

/// Takes the data of resources from one node to another.
public protocol Mover: Sendable {
  /// Stops the resources on their nodes and copies their data. They stay stopped until they are placed elsewhere, or
  /// until ``abandon(_:)``. May be repeated.
  ///
  /// - Parameter resources: all that move together, also those without data; outer ones first.
  func prepare(_ resources: [Resource], for node: String) async throws
  /// Lets them run again where they are.
  func abandon(_ resources: [Resource]) async
}
