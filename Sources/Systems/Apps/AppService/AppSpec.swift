import AppFormat
import AppManager
import AppsSchema
import Bytes
import Control
import Crypto
import JSON
import Model

/// The specification of an app, with all defaults filled in (schemas/app.json).
public struct AppSpec: WorkloadSpec, Equatable {
  public enum Source: Sendable, Equatable {
    /// SHA-256 of an uploaded artifact, 64 lower-case hexadecimal digits.
    case artifact(String)
    case data([UInt8])

    /// SHA-256 of the bytes, 64 lower-case hexadecimal digits.
    public var digest: String {
      switch self {
      case .artifact(let digest): digest
      case .data(let bytes): Hex.encode(Digest.sha256(bytes))
      }
    }
  }

  public struct Restart: Sendable, Equatable {
    public var isEnabled: Bool
    /// Consecutive failures after which the app stays stopped.
    public var retriesMax: Int
    /// Delay before the first restart.
    public var delayMilliseconds: Int
  }

  public var source: Source
  /// A manifest for a module that has none; `nil`: none.
  public var manifest: [UInt8]?
  /// The upper limit of its capabilities, as names; `nil`: all that its manifest requests except privileged ones.
  public var capabilities: [String]?
  /// `nil`: the node's limits, lowered by the manifest.
  public var quotas: AppQuotas?
  /// `nil`: as the manifest says.
  public var restart: Restart?
  public var isAutostarted: Bool
  public var isStopped: Bool
  /// `nil`: as the manifest says.
  public var priority: Int?
  public var arguments: [String]
  public var environment: [String: String]
  /// Whether it may also connect to this machine and to link-local networks.
  public var allowsLocalAddresses: Bool
  public var allowsUnsigned: Bool
  /// Identifies the whole specification except ``isStopped``, which the node reports by itself.
  public var fingerprint: Fingerprint

  static let dataBytesMax = 256 << 10
  static let memoryRange: ClosedRange<Int64> = 64 << 10...4 << 30
  static let executionRange: ClosedRange<Int64> = 10...600_000
  static let cpuRange: ClosedRange<Int64> = 10...1000
  static let storageBytesMax: Int64 = 64 << 30
  static let delayRange: ClosedRange<Int64> = 0...86_400_000

  /// - Parameter json: `spec` of a resource, with or without defaults.
  /// - Throws: for the first invalid field.
  public init(_ json: JSON) throws(APIError) {
    let declared = try V1.App.schema.validated(json, as: V1.App.Spec.self)
    if let restart = declared.restart, restart.has(.limit), restart.has(.maxRetries) {
      throw .invalid("spec.restart", "has both limit and maxRetries", accepted: "only one of them")
    }
    let spec = V1.App.schema.completed(declared)
    source = try Self.source(spec.source)
    if let manifest = spec.manifest { self.manifest = try Self.manifest(manifest) }
    if spec.has(.capabilities) {
      try Self.check(capabilities: spec.capabilities)
      capabilities = spec.capabilities
    }
    quotas = try spec.quotas.map(Self.quotas)
    restart = try spec.restart.map(Self.restart)
    isAutostarted = spec.autostart
    isStopped = spec.stopped == true
    priority = spec.priority.map { Int($0) }
    arguments = spec.arguments
    for (name, _) in spec.environment where name.isEmpty || name.contains("=") {
      throw .invalid("spec.environment", "has the name \"\(name.prefix(80))\"", accepted: "a name without =")
    }
    environment = spec.environment.dictionary
    allowsLocalAddresses = spec.network.allowLocal
    allowsUnsigned = spec.trust.unsigned == .allow
    // The bytes are identified by their digest.
    var identity = spec.without(.stopped)
    identity[.source] = .string(source.digest)
    fingerprint = Fingerprint(identity.json)
  }

  private static func source(_ spec: V1.App.Spec.Source) throws(APIError) -> Source {
    switch (spec.artifact, spec.data) {
    case (let text?, nil):
      let digits = (text.hasPrefix("sha256:") ? String(text.dropFirst(7)) : text).lowercased()
      guard let bytes = try? Hex.decode(digits), bytes.count == 32 else {
        throw .invalid(
          "spec.source.artifact", "is \"\(text.prefix(80))\"",
          accepted: "64 hexadecimal digits, optionally after sha256:")
      }
      return .artifact(digits)
    case (nil, let text?):
      guard let bytes = try? Base64.decode(text) else { throw .invalid("spec.source.data", "is not valid Base64") }
      guard bytes.count <= dataBytesMax else {
        throw .invalid("spec.source.data", "has \(bytes.count) bytes", accepted: "up to \(dataBytesMax)")
      }
      guard bytes.starts(with: ModuleOutline.magic) || Gzip.isGzip(bytes) else {
        throw .invalid(
          "spec.source.data", "is not an app", accepted: "a module (.wasm) or a package (.akpkg), in Base64")
      }
      return .data(bytes)
    case (_?, _?): throw .invalid("spec.source", "has both artifact and data", accepted: "only one of them")
    case (nil, nil):
      guard spec.file != nil else {
        throw .invalid("spec.source", "is empty", accepted: "artifact, data, or file with \"aether apply -f\"")
      }
      throw .invalid(
        "spec.source.file", "names a local file, which the daemon cannot read",
        accepted: "\"aether apply -f\", which uploads it, or spec.source.artifact, or spec.source.data")
    }
  }

  private static func manifest(_ json: JSON) throws(APIError) -> [UInt8] {
    let bytes = json.bytes()
    do throws(AppFormatError) {
      _ = try AppManifest(json: bytes, bytesMax: AppManifest.sidecarBytesMax)
      return bytes
    } catch {
      if case .manifestField(let field, let wanted) = error {
        throw .invalid("spec.manifest.\(field)", "is not valid", accepted: wanted)
      }
      throw .invalid("spec.manifest", "\(error)")
    }
  }

  static func check(capabilities names: [String]) throws(APIError) {
    let registry = CapabilityRegistry()
    for (index, name) in names.enumerated() where registry.capabilities(named: name).isEmpty {
      throw .invalid(
        "spec.capabilities[\(index)]", "is \"\(name.prefix(80))\"",
        accepted: "*, PREFIX.*, " + registry.names(of: .core).joined(separator: ", "))
    }
  }

  private static func quotas(_ spec: V1.App.Spec.Quotas) throws(APIError) -> AppQuotas {
    let bounds: [(V1.App.Spec.Quotas.Field, Int64?, ClosedRange<Int64>, String)] = [
      (.memory, spec.memory, memoryRange, "64Ki to 4Gi"), (.storage, spec.storage, 0...storageBytesMax, "0 to 64Gi"),
      (.cpu, spec.cpu, cpuRange, "10m to 1"),
      (.executionTimeout, spec.executionTimeout?.inMilliseconds, executionRange, "10ms to 10m"),
      (.network, spec.network, 1...1 << 40, "1 to 1Ti"),
    ]
    for case (let field, let value?, let range, let accepted) in bounds where !range.contains(value) {
      throw .invalid("spec.quotas.\(field)", "is \(spec[field]?.text() ?? "")", accepted: accepted)
    }
    var quotas = AppQuotas()
    if let bytes = spec.memory { quotas.memoryBytesMax = Int(bytes) }
    if let bytes = spec.storage { quotas.storageBytesMax = Int(bytes) }
    if let millicores = spec.cpu { quotas.cpuPercentMax = Int(millicores / 10) }
    if let count = spec.handles { quotas.handlesMax = Int(count) }
    if let time = spec.executionTimeout { quotas.executionTimeout = time }
    if let count = spec.logLines { quotas.logLinesPerSecondMax = Int(count) }
    if let bytes = spec.network { quotas.networkBytesPerSecondMax = Int(bytes) }
    if let fuel = spec.fuel { quotas.fuelMax = UInt64(clamping: fuel) }
    return quotas
  }

  private static func restart(_ spec: V1.App.Spec.Restart) throws(APIError) -> Restart {
    guard delayRange.contains(spec.delay.inMilliseconds) else {
      throw .invalid("spec.restart.delay", "is \(spec[.delay]?.text() ?? "")", accepted: "0s to 24h")
    }
    // The failure that follows the last restart counts too.
    let failures = spec.limit.map { $0 + 1 } ?? spec.maxRetries
    return Restart(
      isEnabled: spec.policy != .never, retriesMax: Int(failures),
      delayMilliseconds: Int(spec.delay.inMilliseconds))
  }
}

extension AppSpec {
  /// The upper limit of the app's capabilities.
  ///
  /// - Parameter registry: the node's registry.
  func ceiling(_ registry: CapabilityRegistry) -> CapabilitySet {
    guard let capabilities else {
      return CapabilitySet(mask: registry.registered.mask & ~CapabilitySet.privileged.mask)
    }
    return registry.capabilities(named: capabilities)
  }
}
