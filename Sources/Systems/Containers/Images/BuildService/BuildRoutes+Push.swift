import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import ImageService
import Images
import JSON
import Model

extension BuildRoutes {
  /// Pushes an image to a registry. It needs the same permission as an export, since the image's files leave the node.
  @Sendable func push(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/x-ndjson")
    let caller = try caller(context, to: .exec)
    var reader = try FieldReader(try await request.document(), path: "")
    let name = try reader.string("name")
    let givenDestination = try reader.optionalString("destination")
    let logins = try GivenLogins(&reader)
    try reader.refuseUnknown()
    return try await .transfer { [images = service.images, gateway] progress in
      let image = try images.store.image(name, owner: caller.user)
      // The start of a digest must not be taken for a repository on Docker Hub.
      guard givenDestination != nil || image.names.contains((try? ImageReference(name))?.description ?? "") else {
        throw APIError.invalid("destination", "is needed for an image that is given by its digest")
      }
      let destination = try ImageReference(tag: givenDestination ?? name, field: "destination")
      let digest = try await images.push(
        image, to: destination, for: caller, logins: logins, gateway,
        pack: { folder, sink in try LayerArchive.write(to: sink, Cancellation()) { try ImageArchive.pack(folder, $0) }
        },
        progress: progress)
      return V1.PushedImage(name: destination.familiar, digest: digest).json
    }
  }
}
