import Containerfile
import HTTPServer
import Images
import TarStreams

/// The files of an image as a cell sees them, as one tar archive.
struct RootArchive: Sendable {
  private let workspace: Workspace
  private let root: LayerFile

  init(_ name: String, in workspace: Workspace) throws {
    let layers = try workspace.keep(try workspace.images.image(name, owner: workspace.owner)).layers
    self.workspace = workspace
    root = LayerFile(layers: layers.map(workspace.files))
  }

  func write(to body: HTTPBodyWriter) async throws {
    try await TarStream.write { sink in
      var step = CopyStep(sources: ["/"], destination: "/", isIntoFolder: true)
      // Files that are copied from an image keep their owners.
      step.from = "the image"
      // Nothing cancels this. A client that disconnects makes the sink fail instead.
      let cancellation = Cancellation()
      var plan = try CopyPlan(over: LayerFile(layers: []), owner: nil, cancellation)
      try plan.add(step, try CopySources(step, in: root, cancellation), workspace)
      try withExtendedLifetime(workspace) { try plan.write(to: sink) }
    } to: {
      try await body.write($0)
    }
  }
}
