/// Finds the services whose images are contexts of other builds.
extension Project {
  /// Returns the service that an entry of `additional_contexts` names, if it has the form `service:NAME`.
  public static func service(ofContext context: Value) -> String? {
    context.text.flatMap { $0.hasPrefix("service:") ? String($0.dropFirst("service:".count)) : nil }
  }

  /// The services that are not selected, but have to be built for a service that is.
  public var buildDependencies: [Value.Member] {
    var all = services
    var names = Set(services.map(\.name))
    var index = 0
    while index < all.count {
      for (_, context) in all[index].value.at("build.additional_contexts")?.members ?? [] {
        guard let name = Self.service(ofContext: context), names.insert(name).inserted, let other = service(name)
        else { continue }
        all.append((name, other))
      }
      index += 1
    }
    return Array(all.dropFirst(services.count))
  }
}
