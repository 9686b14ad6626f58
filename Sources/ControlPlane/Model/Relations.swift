// The model's answers to "what is this part of?" and "what does it use?". The store's index answers "what uses it?".
//
// A resource can be part of another in two ways. It can run inside a *container*, whose name is the start of its own: the
// process `web/main` runs in the cell `web`. Or it can have a *maker*, a pod, deployment or job that creates and replaces
// it. Any name may contain slashes, so a name alone never tells which workload a resource belongs to.

extension KindDefinition {
  /// The kind of resource that one of this kind can run inside.
  public var containerKind: String? { parentKind ?? (nests ? kind : nil) }

  /// Returns the key of the resource that this one runs inside, provided that resource exists.
  public func container(of key: ResourceKey) -> ResourceKey? {
    guard let containerKind, let name = ResourceName.parent(key.name) else { return nil }
    return ResourceKey(owner: key.owner, kind: containerKind, name: name)
  }

  /// Returns the references in the spec of a resource of this kind.
  public func references(inSpecOf resource: Resource) -> [ResourceReference] {
    let references = specSchema.references(in: resource)
    return resolveReferences?(resource, references) ?? references
  }
}

extension KindRegistry {
  /// Returns what a resource uses: the resources that its spec names, and the one that approves its changes.
  public func references(of resource: Resource) -> [ResourceReference] {
    var references = self[resource.kind]?.references(inSpecOf: resource) ?? []
    if let approval = resource.metadata.approval, let approver = key(approval, owner: resource.metadata.owner) {
      references.append(ResourceReference(target: approver, field: "metadata.approval"))
    }
    return references
  }

  /// Returns the keys of the resources of the given kinds that a resource uses.
  public func targets(of resource: Resource, where isIncluded: (KindDefinition) -> Bool) -> Set<ResourceKey> {
    Set(references(of: resource).map(\.target).filter { self[$0.kind].map(isIncluded) == true })
  }

  /// Returns the pod, deployment or job that has made a resource.
  public func maker(of resource: Resource) -> ResourceKey? {
    maker(of: resource.key, annotations: resource.metadata.annotations)
  }

  /// Returns the pod, deployment or job that the annotations of a resource name as its maker.
  public func maker(of key: ResourceKey, annotations: [String: String]) -> ResourceKey? {
    guard let text = annotations[Metadata.madeBy], let maker = self.key(text, owner: key.owner) else { return nil }
    return maker == key ? nil : maker
  }

  /// Returns the key of the resource that this one runs inside, provided that resource exists.
  public func container(of key: ResourceKey) -> ResourceKey? { self[key.kind]?.container(of: key) }

  /// Returns the keys of all resources that this one could run inside, at any depth and nearest first.
  public func possibleContainers(of key: ResourceKey) -> [ResourceKey] {
    Array(sequence(first: key, next: container).dropFirst())
  }

  /// Returns what a resource is part of, nearest first: for the process of a pod, its container, its replica and the pod.
  ///
  /// - Parameter find: returns the stored resource with a key, if there is one.
  public func ancestors<Failure: Error>(
    of key: ResourceKey, find: (ResourceKey) throws(Failure) -> Resource?
  ) throws(Failure) -> [ResourceKey] {
    var ancestors: [ResourceKey] = []
    var current = key
    var currentMaker = try find(key).flatMap(maker)
    while true {
      var outer: Resource?
      if let containerKey = container(of: current) { outer = try find(containerKey) }
      // All parts of a replica name their maker, but only the outermost one is directly part of it. A worker does not
      // store the maker, so that counts even if it cannot be found.
      let next: ResourceKey
      if let directMaker = currentMaker, outer.flatMap(maker) != directMaker {
        next = directMaker
        outer = try find(directMaker)
      } else if let outer {
        next = outer.key
      } else {
        return ancestors
      }
      // Earlier releases let clients write the annotation of the maker, so it may form a cycle.
      guard next != key, !ancestors.contains(next) else { return ancestors }
      ancestors.append(next)
      current = next
      currentMaker = outer.flatMap(maker)
    }
  }

  /// Returns whether a resource whose name is below that of `outer` belongs to a pod or deployment outside of `outer`.
  ///
  /// - Parameter find: returns the stored resource with a key, if there is one.
  public func isPartOfOtherWorkload<Failure: Error>(
    _ resource: Resource, than outer: ResourceKey, find: (ResourceKey) throws(Failure) -> Resource?
  ) throws(Failure) -> Bool {
    if container(of: resource.key) == outer || maker(of: resource) == outer { return false }
    let ancestors = try ancestors(of: resource.key, find: find)
    guard let outermost = ancestors.last, !ancestors.contains(outer) else { return false }
    return self[outermost.kind]?.nests != true
  }

  /// Parses the form `SINGULAR/NAME`, such as `pod/shop/db`.
  private func key(_ text: String, owner: String) -> ResourceKey? {
    guard let slash = text.firstIndex(of: "/"), let kind = self[String(text[..<slash])] else { return nil }
    let name = String(text[text.index(after: slash)...])
    guard ResourceName.isValid(name, allowsUnderscores: true) else { return nil }
    return ResourceKey(owner: owner, kind: kind.kind, name: name)
  }
}

extension Metadata {
  /// The annotation that lists the files of a pod's Compose project, separated by commas.
  public static let projectFilesAnnotation = "compose/files"
  /// The annotation that names the directory of a pod's Compose project, if the first file is not in it.
  public static let projectDirectoryAnnotation = "compose/directory"

  /// The directory against which the project that this workload is part of resolves its relative paths.
  public var projectDirectory: String? {
    if let directory = annotations[Self.projectDirectoryAnnotation] { return directory }
    guard let files = annotations[Self.projectFilesAnnotation], files.hasPrefix("/") else { return nil }
    // The name of a directory may contain a comma, but all paths in the list are absolute.
    let firstFile = files[..<(files.firstRange(of: ",/")?.lowerBound ?? files.endIndex)]
    return ResourceName.parent(String(firstFile))
  }
}

extension ResourceKey {
  /// The resource as messages name it, such as `pod shop/db`.
  public var label: String { "\(kind.lowercased()) \(name)" }
}

extension Collection<ResourceKey> {
  /// Returns the labels of the first few resources for a message, such as `cell a, cell b, pod c and 2 more`.
  public func summary(naming countMax: Int) -> String {
    let labels = prefix(countMax).map(\.label).joined(separator: ", ")
    return count > countMax ? "\(labels) and \(count - countMax) more" : labels
  }
}
