import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import MicroWasm

/// Receives a module into flash. The installed version keeps running until the new one has proved valid.
final class AppSink: TransferSink {
  // The part owns this.
  private unowned(unsafe) let part: AppsPart
  var arguments = DataItem.null
  private var candidate: App?
  /// `nil` if the module is installed already.
  private var writer: FlashFileWriter?
  private var digest = SHA256()

  init(_ part: AppsPart) { self.part = part }

  func begin(size: Int, sha256: [UInt8]) -> Outcome {
    let previous = candidate
    if let refusal = chooseCandidate(sha256: sha256) { return refusal }
    guard let app = candidate else { return Self.noTransfer }
    let isSame = previous?.name == app.name && previous?.record.sha256 == sha256
    if isSame, let writer, writer.size <= size { return .done(.integer(Int64(writer.size))) }
    writer = nil
    digest = SHA256()
    if part.app(app.name)?.record.sha256 == sha256, part.modules.size(of: app.modulePath) == size {
      return .done(.integer(Int64(size)))
    }
    do throws(AppRefusal) { writer = try part.createModule(app.modulePath, size: size) } catch { return error.outcome }
    return .done(.integer(0))
  }

  /// Installs a module that has been written to flash already.
  func install(_ module: FlashFileWriter, digest: SHA256) -> Outcome {
    if let refusal = chooseCandidate(sha256: digest.finish()) { return refusal }
    writer = module
    self.digest = digest
    return finish()
  }

  private static var noTransfer: Outcome { .refused(.invalidState, "no transfer has begun") }

  /// Makes the app that ``arguments`` describe the candidate. Returns the refusal if they are not acceptable.
  private func chooseCandidate(sha256: [UInt8]) -> Outcome? {
    let (limits, name) = (part.limits, arguments["name"].text ?? [])
    guard App.isName(name) else {
      return .refused(.invalidMessage, "name: 1 to 31 bytes without / \\ * + # and a leading dot")
    }
    for field: StaticString in ["memory", "storage", "tag"] where arguments[field] != .null {
      guard arguments[field].integer ?? -1 >= 0 else {
        return .failed(.invalidMessage, reason: .text("%: a whole number from 0", [UInt8](field)))
      }
    }
    guard let capabilities = arguments["capabilities"] == .null ? 0 : arguments["capabilities"].integer else {
      return .refused(.invalidMessage, "capabilities: a whole number, with a bit for each")
    }
    guard let environment else {
      return .refused(.invalidMessage, "environment: up to 4096 bytes of texts by name, without zero bytes")
    }
    let policy = arguments["network"] == .null ? [] : JSONText.encode(arguments["network"])
    guard policy.isEmpty || NetworkPolicy(json: policy) != nil else {
      return .refused(.invalidMessage, NetworkPolicy.accepted)
    }
    guard part.apps.count < limits.apps || part.app(name) != nil else {
      return .failed(.noSpace, reason: .text("the device holds up to % apps", .digits(limits.apps)))
    }
    let record = AppRecord(
      sha256: sha256, capabilities: UInt64(bitPattern: capabilities),
      memoryBytes: Int(min(arguments["memory"].integer ?? Int64(limits.memoryBytes), Int64(limits.totalBytes))),
      storageBytes: Int(min(arguments["storage"].integer ?? Int64(limits.storageBytes), 1 << 30)),
      tag: arguments["tag"].integer ?? -1, shouldRun: arguments["start"].bool ?? true, environment: environment,
      networkPolicy: policy)
    if let refusal = checkNeeds(of: record, replacing: part.app(name)) { return refusal }
    candidate = App(name: name, record: record)
    return nil
  }

  /// Refuses a module that cannot fit into RAM, by what the server says about it in the argument `needs`. Without that,
  /// the same is found out after the transfer.
  private func checkNeeds(of record: AppRecord, replacing installed: App?) -> Outcome? {
    let needs = arguments["needs"]
    guard needs != .null else { return nil }
    // The bounds keep the sum within 31 bits. They are beyond what any device can run.
    func number(_ name: StaticString, upTo bound: Int64) -> Int { Int(min(max(needs[name].integer ?? 0, 0), bound)) }
    let memoryBytes = number("memory", upTo: 1 << 30)
    let isBelowTotal = record.memoryBytes < part.limits.totalBytes
    if memoryBytes > record.memoryBytes, isBelowTotal {
      let reason = [UInt8].text(
        "memory: the module begins with % bytes, more than the quota of % bytes", .digits(memoryBytes),
        .digits(record.memoryBytes))
      return .failed(.parseError, reason: reason)
    }
    let overhead = Store.bytesNeeded(
      functions: number("functions", upTo: 1 << 22), largestFunctionBytes: number("largestFunction", upTo: 1 << 24))
    let lack = part.lackOfRAM(needed: memoryBytes + part.limits.stackBytes + overhead, replacing: installed)
    return lack.map { .failed(.outOfMemory, reason: $0) }
  }

  private var environment: Pairs? {
    var pairs = Pairs()
    guard let members = arguments["environment"] == .null ? [] : arguments["environment"].members else { return nil }
    for member in members {
      guard let value = member.value.text, !member.name.isEmpty, !(member.name + value).contains(0) else { return nil }
      pairs[member.name] = value
      guard pairs.bytes.count <= Pairs.bytesMax else { return nil }
    }
    return pairs
  }

  func write(_ bytes: [UInt8]) -> Outcome {
    digest.update(bytes)
    do throws(StorageError) { try writer?.append(bytes) } catch {
      abort()
      return .refused(.noSpace, error.reason)
    }
    return .done([:])
  }

  func finish() -> Outcome {
    guard let app = candidate else { return Self.noTransfer }
    defer {
      abort()
      part.sweep()
    }
    guard writer == nil || digest.finish() == app.record.sha256 else {
      return .refused(.invalidMessage, "sha256: the bytes have another digest")
    }
    do throws(StorageError) {
      try writer?.commit(as: app.modulePath)
      do throws(Guest.LoadFailure) { _ = try Guest.load(app, part: part, validatesCode: true) } catch {
        // The RAM that it lacks may be that of the version it replaces.
        guard error.lacksMemory, part.app(app.name)?.guest != nil else {
          return .failed(error.lacksMemory ? .outOfMemory : .parseError, reason: error.message)
        }
      }
      try part.device.files.write(app.path("record"), app.record.bytes)
    } catch { return .refused(.noSpace, error.reason) }
    let installed = part.app(app.name) ?? app
    if installed === app { part.apps.append(app) }
    part.stop(installed)
    (installed.record, installed.restarts) = (app.record, 0)
    if app.record.shouldRun { part.launch(installed) }
    return .done(installed.description)
  }

  func abort() { (candidate, writer) = (nil, nil) }
}
