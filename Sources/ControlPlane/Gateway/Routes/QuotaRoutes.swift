import CommonSchema
import HTTP
import HTTPServer
import Identity
import JSON
import Model
import Store

/// The service that measures what owners have on the disks of this node.
public protocol DiskMeter: Sendable {
  func bytes(of owner: String) async throws -> Int64
  /// - Throws: if the owner's quota is used up.
  func requireRoom(for owner: String) async throws
}

/// Quotas of owners and their current use.
extension Gateway {
  /// - Throws: if the owner's disk quota is used up.
  public func requireDiskRoom(for owner: String) async throws {
    try await service((any DiskMeter).self)?.requireRoom(for: owner)
  }

  /// The checks of quotas that the store does not make, for a new resource with data that no request declares.
  public func requireRoom(for resource: Resource) async throws {
    do throws(APIError) { try requireDeclaredLimits(resource, kinds.require(resource.kind)) } catch {
      throw APIError(error.code, "\(resource.kind.lowercased()) \(resource.metadata.name): \(error.message)")
    }
    try await requireDiskRoom(for: resource.metadata.owner)
  }

  /// The bytes that are left of the disk quota; `nil` without a quota.
  public func diskRoom(for owner: String) async throws -> Int64? {
    guard case let limit = limits(of: owner)[.disk], limit != .max else { return nil }
    return limit - (try await service((any DiskMeter).self)?.bytes(of: owner) ?? 0)
  }

  var quotaRoutes: [Route] {
    [Route(.get, "/v1/quota", quota), Route(.put, "/v1/quota", setQuotas), Route(.get, "/v1/stats", stats)]
  }

  public func limitsAnybody(_ quota: Quota) -> Bool {
    let configured = [configuration.quotas.everyone] + configuration.quotas.users.values
    return configured.contains { $0[quota] != .max } || access.users.hasQuota(quota.name)
  }

  /// Those of the configuration, unless an administrator has set others.
  public func limits(of owner: String) -> QuotaAmounts {
    var limits = configuration.quotas.limits(of: owner)
    let stored = access.users.quotas(of: owner)
    guard !stored.isEmpty, let read = try? Quotas(.object(stored), path: "") else { return limits }
    for quota in Quota.allCases where stored[quota.name] != nil { limits[quota] = read.everyone[quota] }
    return limits
  }

  @Sendable private func setQuotas(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try requireAdministrator(request, context)
    let (owner, document) = (try context.caller().user, try await request.document())
    var reader = try FieldReader(document, path: "")
    for quota in Quota.allCases { _ = reader.optional(quota.name) }
    try reader.refuseUnknown()
    _ = try Quotas(document, path: "")
    try await change(access.users) { (list) throws(IdentityError) in
      try list.changeQuotas(document.objectValue ?? [:], of: owner)
    }
    return try await quota(request, context)
  }

  @Sendable private func stats(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let usage = await controller.usage(owner: try context.caller().user)
    let items = usage.sorted { $0.key < $1.key }.map { key, usage, cpuMillicores -> JSON in
      V1.StatsList.Item(
        kind: key.kind, name: key.name, cpuMillicores: cpuMillicores,
        cpuNanoseconds: Int64(clamping: usage.cpuNanoseconds), memoryBytes: Int64(clamping: usage.memoryBytes),
        memoryLimitBytes: usage.memoryLimitBytes.map { Int64(clamping: $0) }, processes: Int64(usage.taskCount)
      ).json
    }
    return .json(["items": .array(items)])
  }

  @Sendable private func quota(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let owner = try context.caller().user
    let limits = self.limits(of: owner)
    var used = try await store.use(of: owner)
    (used[.requests], used[.requestBytes]) = shares.amounts(of: owner)
    used[.disk] = try await service((any DiskMeter).self)?.bytes(of: owner) ?? 0
    var answer: JSONObject = [:]
    for quota in Quota.allCases {
      var item = V1.Quota(used: quota == .requestsPerSecond ? nil : used[quota])
      if limits[quota] != .max {
        item.limit = limits[quota]
      } else if quota == .requestsPerSecond {
        item.limit = Int64(configuration.requestsPerSecond)
      }
      answer[quota.name] = item.json
    }
    return .json(["owner": .string(owner), "quotas": .object(answer)])
  }

  /// The quota that the caller's writes must respect.
  public func storeQuota(of owner: String) -> StoreQuota {
    StoreQuota(owner: owner, limits: limits(of: owner))
  }

  /// A quota on a sum of declared limits is useless for workloads without a limit, so these are required.
  func requireDeclaredLimits(_ resource: Resource, _ kind: KindDefinition) throws(APIError) {
    let limits = self.limits(of: resource.metadata.owner)
    for (quota, path) in kind.quotaFields where limits[quota] != .max {
      let value = path.split(separator: ".").reduce(Optional(resource.spec)) { $0?[String($1)] }
      if value ?? .null == .null {
        throw .invalid(
          "spec.\(path)", "is missing",
          accepted: "an amount, since quotas.\(quota.name) is set in the daemon's configuration"
            + " or with aether user quota")
      }
    }
  }
}
