import Model

extension V1.Manifest {
  public init(_ kind: String, _ name: String, _ spec: some Document) {
    self.init(kind: kind, metadata: Metadata(name: name), spec: spec.json)
  }
}
