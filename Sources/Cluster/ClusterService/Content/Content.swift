import Gateway
import Model
import Secrets

/// What work needs on its node besides its resource: secrets, images, artifacts, and its own data.
struct Content: Sendable {
  let context: ServiceContext
  let links: any Links

  init(_ context: ServiceContext, _ links: any Links) { (self.context, self.links) = (context, links) }

  private var keys: SecretKeys? { context.service((any SecretKeeper).self)?.keys }

  /// A resource as the leader sends it to a worker. The values of a secret are in the clear: it must not be stored.
  func export(_ resource: Resource) -> Resource {
    guard resource.kind == "Secret", let keys else { return resource }
    var resource = resource
    // One that cannot be opened stays sealed, and the work that needs it reports that, as on a single machine.
    resource.spec = (try? SecretSpec.unsealed(resource.spec, of: resource.key, by: keys)) ?? resource.spec
    return resource
  }

  /// An exported resource as a worker stores it. The same values give the same specification.
  func `import`(_ resource: Resource, previous: Resource?) throws(APIError) -> Resource {
    guard resource.kind == "Secret", let keys else { return resource }
    try SecretSpec.check(resource.spec)
    var resource = resource
    if let previous, export(previous).spec == resource.spec {
      resource.spec = previous.spec
    } else if !SecretSpec.hasSealedValues(resource.spec) {
      resource.spec = try SecretSpec.sealed(resource.spec, of: resource.key, by: keys)
    }
    return resource
  }
}
