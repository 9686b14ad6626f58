import Bytes
import CommonSchema
import ComposeFormat
import ContainersSchema
import DockerSyntax
import JSON
import Model
import OperationsSchema

/// Volumes, folders, tmpfs, secrets and configs.
extension Translation {
  typealias Mount = V1.Cell.Spec.Mount

  /// The only value of the secrets and configs of a project.
  static let valueKey: JSON = "value"
  /// The options of a volume with `o: bind` that take effect, or that every mount has.
  private static let bindOptions: Set = ["bind", "rbind", "ro", "rw", "defaults", "nosuid", "nodev"]
  /// Docker allows half of the memory. Only what is written counts.
  private static let tmpfsBytes: Int64 = 4 << 30

  mutating func declare(volume: Value, _ key: String) {
    Unsupported.report(volume, Unsupported.ofVolumes, &findings)
    guard folder(of: volume) == nil else {
      for option in mountOptions(of: volume) where !Self.bindOptions.contains(option) {
        findings.warn(
          volume.at("driver_opts.o")?.place, "\(option.prefix(80)) has no effect: a bind takes only ro and rw")
      }
      return
    }
    var size = JSON?.none
    for (name, option) in volume["driver_opts"]?.members ?? [] {
      if name == "size", let bytes = option.text.flatMap(Amounts.bytes) {
        size = .integer(bytes)
      } else {
        findings.error(
          volume["driver_opts"]?.place,
          "is not supported, except size and o: bind; mount the storage on the node and write its path, or use tmpfs")
      }
    }
    // As with Docker, all services and `compose run` may write to it.
    share(V1.Volume.kind, V1.Volume.Spec(size: size, shared: true).json, volume)
  }

  /// Returns the words in the `o` of a volume's `driver_opts`.
  private func mountOptions(of volume: Value?) -> [String] {
    (volume?.at("driver_opts.o")?.text ?? "").split { $0 == "," || $0 == " " }.map(String.init)
  }

  /// The folder that a volume stands for with `o: bind`.
  private func folder(of volume: Value?) -> String? {
    guard mountOptions(of: volume).contains(where: ["bind", "rbind"].contains) else { return nil }
    return volume?.at("driver_opts.device")?.text.map { path in
      project.isUpload && !path.hasPrefix("/")
        ? Workspace.uploaded(path, in: project.directory) : Paths.resolved(path, in: project.directory)
    }
  }

  mutating func mounts(_ name: String, _ service: Value, _ image: V1.Image.Configuration?) -> [Mount] {
    var all: [String: Mount] = [:]
    func add(_ mount: Mount?) { if let mount { all[mount.target] = mount } }
    for from in service["volumes_from"]?.items ?? [] {
      let parts = (from.text ?? "").split(separator: ":").map(String.init)
      if parts.first == "container" {
        findings.error(from.place, "names a container; write a service, or share a volume")
      }
      for mount in mountsByService[parts.first ?? ""] ?? [] where findings.spend(Findings.valueCost, at: from.place) {
        add(parts.last == "ro" ? mount.with([.mode: "readOnly"]) : mount)
      }
    }
    for item in service["volumes"]?.items ?? [] { add(mount(item, of: name, service)) }
    for item in service["tmpfs"]?.items ?? [] {
      let mount = tmpfs(item)
      if all[mount.target]?.has(.tmpfs) == false {
        findings.warn(
          item.place, "replaces the volume at \(mount.target), so files there are not kept; remove one of them")
      }
      add(mount)
    }
    for target in (image?.volumes ?? []).map({ Paths.resolved($0) }) where all[target] == nil && target != "/" {
      guard service.replicas <= 1 || service["read_only"]?.flag == true else {
        findings.warn(
          service.place,
          "each replica starts with the image's files in its volume \(target), and loses changes when it is replaced; "
            + "to keep or share them, mount a volume there")
        continue
      }
      add(Mount(fields: [.volume: anonymous(target, of: name, service), .target: .string(target)]))
    }
    mountsByService[name] = all.values.filter { !$0.has(.tmpfs) }
    for item in service["secrets"]?.items ?? [] { add(file(item, .secret, in: "/run/secrets")) }
    for item in service["configs"]?.items ?? [] { add(file(item, .config, in: "/")) }
    add(resolver(name, service))
    // A mount must not hide those below it.
    return all.sorted { $0.key < $1.key }.map(\.value)
  }

  /// Its name follows from service and target, so that the next `up` finds it.
  private mutating func anonymous(_ target: String, of name: String, _ service: Value) -> JSON {
    let volume = Names.anonymousVolume(of: project.pod(of: name), target)
    share(V1.Volume.kind, V1.Volume.Spec(shared: true).json, service.bare, name: volume)
    return .string(volume)
  }

  private mutating func mount(_ item: Value, of name: String, _ service: Value) -> Mount? {
    Unsupported.report(item, Unsupported.ofMounts, &findings)
    let (source, target) = (item["source"]?.text ?? "", Paths.resolved(item["target"]?.text ?? ""))
    let isReadOnly = item["read_only"]?.flag == true
    let propagation = propagation(of: item)
    switch item["type"]?.text {
    case "bind":
      if ["docker.sock", "podman.sock", "containerd.sock"].contains(where: source.hasSuffix) {
        findings.error(
          item.place,
          "Aether has no Docker socket or Engine API; remove this mount. In place of Traefik's labels, write a Route or a "
            + "static configuration; of Portainer or Dozzle, use the console; of Watchtower, run aether compose "
            + "auto-update; scripts can use Aether's own API")
      } else if project.isUpload || surroundings.entry(source) == .unknown {
        checkUpload(mounts: source, at: item.place)
      } else if surroundings.entry(source) == .missing {
        if item.at("bind.create_host_path")?.flag == true {
          folders.append((source, item.place))
        } else {
          findings.error(item.place, "\(source) does not exist; create it, or write bind: {create_host_path: true}")
        }
      }
      return bind(source, target, isReadOnly: isReadOnly, propagation: propagation)
    case "volume":
      let volume = project.declarations["volumes"]?[source]
      if let folder = folder(of: volume) {
        if project.isUpload { checkUpload(mounts: folder, at: item.place) }
        let path = Paths.resolved(item.at("volume.subpath")?.text ?? "", in: folder)
        let isVolumeReadOnly = mountOptions(of: volume).last(where: ["ro", "rw"].contains) == "ro"
        return bind(path, target, isReadOnly: isReadOnly || isVolumeReadOnly, propagation: propagation)
      }
      if source.isEmpty, service.replicas > 1 { findings.warn(item.place, "the replicas share this volume") }
      return Mount(fields: [
        .volume: source.isEmpty ? anonymous(target, of: name, service) : .string(self.name(of: source, in: "volumes")),
        .target: .string(target), .mode: isReadOnly ? "readOnly" : .none,
        .subPath: item.at("volume.subpath")?.filled?.json,
        .copy: item.at("volume.nocopy")?.flag == true ? false : .none,
      ])
    case "tmpfs":
      let size = item.at("tmpfs.size")?.integer ?? 0
      let permissions = item.at("tmpfs.mode")?.integer.flatMap { $0 > 0 ? DockerSyntax.Tmpfs.permissions($0) : nil }
      return Mount(target: target, permissions: permissions, tmpfs: .integer(size > 0 ? size : Self.tmpfsBytes))
    case let type?:
      findings.error(item.place, "is of the type \(type), which is not supported; write bind, volume or tmpfs")
    case nil: break
    }
    return .none
  }

  /// The daemon looks at no path for an upload, so a missing one shows only when the service starts.
  private mutating func checkUpload(mounts source: String, at place: Place) {
    if Workspace.isUploaded(source) {
      findings.error(
        place,
        "mounts a relative path, which works only with aether compose up in the project's directory; "
          + "here, write a named volume, configs, or an absolute path on the node")
    } else {
      findings.warn(place, "\(source) must exist on the node; only aether compose up creates it")
    }
  }

  /// Returns the checked `bind.propagation` of a mount, or Docker's default.
  private mutating func propagation(of item: Value) -> String {
    guard let field = item.at("bind.propagation")?.filled, let word = field.text else { return "rprivate" }
    let volume = project.declarations["volumes"]?[item["source"]?.text ?? ""]
    let isHostPath = item["type"]?.text == "bind" || folder(of: volume) != nil
    if !Mount.propagationWords.contains(word) {
      findings.error(field.place, "is \"\(word.prefix(80))\"; write rprivate, rslave or rshared")
    } else if !isHostPath, !word.hasSuffix("private") {
      findings.error(field.place, "applies only to a path of the node; remove it")
    }
    return word
  }

  private func bind(_ source: String, _ target: String, isReadOnly: Bool, propagation: String = "rprivate") -> Mount {
    var mount = Mount(fields: [
      .source: .string(source), .target: .string(target), .mode: isReadOnly ? "readOnly" : "readWrite",
      .keepOwners: isReadOnly && surroundings.isAdministrator ? true : .none,
    ])
    mount.setPropagation(word: propagation)
    return mount
  }

  /// `TARGET[:OPTIONS]`
  private mutating func tmpfs(_ item: Value) -> Mount {
    let tmpfs = DockerSyntax.Tmpfs(item.text ?? "")
    for option in tmpfs.others {
      findings.warn(item.place, "\(option.prefix(80)) has no effect: a tmpfs takes size, mode, uid, gid and noexec")
    }
    let size = tmpfs.size.map { Amounts.bytes($0) ?? 0 } ?? Self.tmpfsBytes
    if size <= 0 { findings.error(item.place, "has no valid size; write size=64m") }
    return Mount(
      target: Paths.resolved(tmpfs.target), permissions: tmpfs.permissions, user: tmpfs.user, group: tmpfs.group,
      tmpfs: .integer(size > 0 ? size : Self.tmpfsBytes), noexec: tmpfs.noexec)
  }

  /// - Parameter kind: `secret` or `config`.
  private mutating func file(_ item: Value, _ kind: Mount.Field, in directory: String) -> Mount? {
    let key = item["source"]?.text ?? ""
    guard let declaration = project.declarations[kind.rawValue + "s"]?[key],
      findings.spend(declaration.cost, at: item.place)
    else { return .none }
    Unsupported.report(declaration, Unsupported.ofValues, &findings)
    let (target, path) = (Paths.resolved(item["target"]?.text ?? key, in: directory), declaration["file"]?.text)
    let (name, title) = (name(of: key, in: kind.rawValue + "s"), kind == .secret ? V1.Secret.kind : V1.Config.kind)
    if declaration["external"]?.flag == true {
      share(title, [:], declaration)
    } else {
      if let path, [.directory, .largeFile].contains(surroundings.entry(path)) {
        return bind(path, target, isReadOnly: true)
      }
      guard let bytes = project.content(of: declaration, surroundings, &findings) else { return .none }
      guard findings.spend(bytes.count + Findings.valueCost, at: item.place) else { return .none }
      if let path, bytes.count > Surroundings.valueBytesMax {
        guard project.isUpload else { return bind(path, target, isReadOnly: true) }
        findings.error(
          declaration["file"]?.place,
          "has more than \(Surroundings.valueBytesMax) bytes; only aether compose up can mount it")
        return .none
      }
      values.append(resource(title, name, Self.spec(bytes), for: declaration["name"]?.text ?? "", of: declaration))
    }
    func number(_ field: String) -> JSON? {
      guard let given = item[field]?.filled else { return .none }
      if let number = given.text.flatMap({ Int64($0) }) { return .integer(number) }
      findings.error(given.place, "is not a number")
      return .none
    }
    let mode = item["mode"]?.integer ?? (path.map(surroundings.entry) == .program ? 0o555 : nil)
    return Mount(fields: [
      .key: Self.valueKey, .target: .string(target), kind: .string(name),
      .permissions: mode.map { .string(String(String(0o1000 | $0 & 0o777, radix: 8).dropFirst())) },
      .user: number("uid"), .group: number("gid"),
    ])
  }

  static func spec(_ bytes: [UInt8]) -> JSON {
    guard let text = String(validating: bytes, as: UTF8.self), !text.hasPrefix("sealed:"), !bytes.contains(0) else {
      return V1.Secret.Spec(binary: ["value": Base64.encode(bytes)]).json
    }
    return V1.Secret.Spec(fields: [.data: ["value": .string(text)]]).json
  }
}

extension Project {
  /// The bytes of a secret or config; `nil`, and an error, if it has none.
  public func content(of declaration: Value, _ surroundings: Surroundings, _ findings: inout Findings) -> [UInt8]? {
    if let text = declaration["content"]?.text { return Array(text.utf8) }
    if let variable = declaration["environment"], let name = variable.text {
      if let text = variables[name] { return Array(text.utf8) }
      findings.error(variable.place, "the variable \(name.prefix(80)) is not set; set it in .env")
    } else if let file = declaration["file"], let path = file.text {
      do {
        if let bytes = try surroundings.read(path) { return bytes }
        let shown = path.trimmingPrefix(Workspace.uploadDirectory + "/")
        findings.error(
          file.place, isUpload ? "\(shown) is not among the files; add it" : "\(path) does not exist; create it")
      } catch { findings.error(file.place, error.message) }
    } else {
      findings.error(declaration.place, "has no value; write file, environment or content")
    }
    return nil
  }
}
