import AppABI
import AppFormat
import Wasmtime

/// The host's implementation of the functions in the table. The checks that the table describes run first: capability,
/// rate limit, addresses and lengths.
struct NativeLibrary: Sendable {
  typealias Body = @Sendable (borrowing NativeCall) throws(NativeError) -> Int32
  typealias LongBody = @Sendable (borrowing NativeCall) throws(NativeError) -> Int64

  static let textBytesMax = NativeTable.textBytesMax

  /// An enum and not the closures themselves, because a dictionary would wrap each of them for its generic type, which
  /// takes as long as a call.
  enum Implementation: Sendable {
    /// `atOnce` is the whole call, if the row needs a capability only.
    case int32(Body, atOnce: @Sendable (HostFrame) -> HostOutcome)
    case int64(LongBody)
  }

  /// By module and name.
  private(set) var implementations: [String: Implementation] = [:]

  /// Defines all families.
  init() {
    addBLE()
    addBasics()
    addBuses()
    addCLibrary()
    addCPrinting()
    addControl()
    addCrypto()
    addDisplay()
    addFiles()
    addHID()
    addHostUpdate()
    addInput()
    addMQTT()
    addMessages()
    addNetwork()
    addPins()
    addPower()
    addSettings()
    addWASI()
  }

  /// Defines the implementation of a function in the table. Rows with the same name share it;
  /// ``HostCall/argumentCount`` distinguishes them.
  ///
  /// Inlined, and `atOnce` captures nothing but `body`: so the compiler merges the check and the body into one function.
  @inline(__always)
  mutating func define(_ name: String, module: String = "env", _ body: @escaping Body) {
    let atOnce: @Sendable (HostFrame) -> HostOutcome = { frame in
      frame.withAttachment(Entry.self) { $0.answerAtOnce(frame, body) }
    }
    add(module, name, .int32(body, atOnce: atOnce))
  }

  /// The same for a function with a 64-bit result.
  mutating func defineLong(_ name: String, module: String = "env", _ body: @escaping LongBody) {
    add(module, name, .int64(body))
  }

  @inline(never)
  private mutating func add(_ module: String, _ name: String, _ implementation: Implementation) {
    let key = "\(module).\(name)"
    precondition(implementations.updateValue(implementation, forKey: key) == nil, "\(key) is defined twice")
  }

  /// A linker with everything that modules can import.
  func linker() throws(WasmtimeError) -> Linker<AppHost> {
    var linker = Linker<AppHost>()
    linker.missing = { module, name, signature in
      let support = NativeTable.support(ofUnlisted: module, name)
      return { (call) throws(HostTrap) in
        guard let errno = support?.errno, signature.result == .i32 || signature.result == nil else {
          throw HostTrap("\(module).\(name) \(signature) is not offered by this host")
        }
        return signature.result.map { _ in .i32(-errno) }
      }
    }
    for row in NativeTable.functions + NativeTable.wasi {
      let types = row.types.map { $0 == .i64 ? ValueType.i64 : .i32 }
      let entry: Entry
      let implementation = implementations["\(row.module).\(row.name)"]
      switch implementation {
      case .int64(let body):
        entry = Entry(row)
        try linker.define(row.module, row.name, Signature(types, .i64)) {
          (call) throws(HostTrap) in .i64(try entry.run(call, body) ?? 0)
        }
        continue
      case .int32(let body, _): entry = Entry(row, body)
      case nil: entry = Entry(row)
      }
      // AkiraOS's runtime ignores whether a result is declared, and modules of both kinds exist. WASI functions must
      // match exactly.
      let isExact = row.family == .wasi
      if !isExact || row.result == .nothing {
        try linker.define(row.module, row.name, Signature(types, nil)) { (call) throws(HostTrap) in
          _ = try entry.run(call, entry.body)
          return nil
        }
      }
      if isExact, row.result == .nothing { continue }
      let signature = Signature(types, .i32)
      if entry.needsCapabilityOnly, case .int32(_, let atOnce) = implementation {
        try linker.define(row.module, row.name, signature, attachment: entry, answering: atOnce)
      } else {
        try linker.define(row.module, row.name, signature, answering: { frame in entry.answer(frame) })
      }
    }
    return linker
  }
}

/// A row prepared for calls. A class, so that a closure that captures only this is called without a thunk.
final class Entry: Sendable {
  let row: NativeFunction
  let body: NativeLibrary.Body
  let mask: UInt64
  /// Added to the permissions of every app: all if the function needs none.
  private let granted: UInt64
  private let needsNothing: Bool
  private let checks: [Check]
  /// The error for a buffer at address 0; `nil`: accepted, since a WASI program may have data at that address.
  private let nullError: NativeError?

  /// A range of guest memory given by arguments.
  struct Check: Sendable {
    enum Length: Sendable {
      case zeroByte
      case fixed(UInt32)
      case argument(Int)
    }
    var address: Int
    var length: Length
    /// Limit for the length argument.
    var limit: LengthLimit?
  }

  /// For a function that has no implementation here.
  convenience init(_ row: NativeFunction) {
    let errno = row.support.errno
    self.init(row) { (_) throws(NativeError) in throw .errno(errno) }
  }

  /// - Parameter body: not optional, since generic code such as `??` wraps a closure in thunks, which would double the
  ///   time of a call.
  init(_ row: NativeFunction, _ body: @escaping NativeLibrary.Body) {
    self.row = row
    self.body = body
    needsNothing = row.capabilities.isEmpty
    granted = needsNothing ? .max : 0
    mask = needsNothing ? .max : row.capabilities.mask
    // The same errors as AkiraOS: EFAULT for messages, EINVAL otherwise.
    nullError = row.family == .wasi ? nil : row.family == .ipc ? .fault : .invalid
    var checks: [Check] = []
    var index = 0
    for parameter in row.parameters {
      switch parameter.kind {
      case .int32, .uint32, .int64: break
      case .text: checks.append(Check(address: index, length: .zeroByte))
      case .bytes, .buffer, .shared:
        checks.append(Check(address: index, length: .argument(index + 1), limit: parameter.lengths))
      case .input(let count), .output(let count): checks.append(Check(address: index, length: .fixed(UInt32(count))))
      case .outputLike: checks.append(Check(address: index, length: .argument(index - 1)))
      }
      index += parameter.kind.types.count
    }
    self.checks = checks
  }

  /// Neither rate limited nor using guest memory.
  var needsCapabilityOnly: Bool { checks.isEmpty && row.rate == nil }

  /// For functions that need a capability only.
  @inline(__always)
  func answerAtOnce(_ frame: HostFrame, _ body: NativeLibrary.Body) -> HostOutcome {
    let call = frame.call(of: AppHost.self)
    guard (call.permissions | granted) & mask != 0 else { return deny(call) }
    do throws(NativeError) { return call.answer(try body(call)) } catch { return fail(call, error) }
  }

  func answer(_ frame: HostFrame) -> HostOutcome {
    let call = frame.call(of: AppHost.self)
    do throws(HostTrap) { return call.answer(try run(call, body) ?? 0) } catch { return call.fail(error) }
  }

  @inline(never) func deny(_ call: borrowing NativeCall) -> HostOutcome { call.answer(refuse(call, .notPermitted)) }

  @inline(never) func fail(_ call: borrowing NativeCall, _ error: NativeError) -> HostOutcome {
    do throws(HostTrap) { return call.answer(try settle(call, error)) } catch { return call.fail(error) }
  }

  /// Runs the checks, then the body.
  func run<Answer: FixedWidthInteger & Sendable>(
    _ call: borrowing NativeCall, _ body: (borrowing NativeCall) throws(NativeError) -> Answer
  ) throws(HostTrap) -> Answer? {
    do throws(NativeError) {
      if call.permissions & mask == 0, !needsNothing { throw .notPermitted }
      if let rate = row.rate, try !call.takesTurn(rate) {
        if let limited = row.limitedResult { return Answer(truncatingIfNeeded: limited) }
        throw .tryAgain
      }
      for check in checks {
        if let limit = check.limit, !limit.range.contains(call.uint(check.address + 1)) { throw .errno(limit.errno) }
      }
      for check in checks { try verify(check, call) }
      return try body(call)
    } catch {
      return Answer(truncatingIfNeeded: try settle(call, error))
    }
  }

  private func verify(_ check: Check, _ call: borrowing NativeCall) throws(NativeError) {
    let address = call.uint(check.address)
    switch check.length {
    case .zeroByte:
      if address != 0 { try call.checkText(check.address) }
    case .fixed(let count):
      if address == 0, nullError != nil { throw .invalid }
      try call.withBytes(at: address, count: count) { _ in }
    case .argument(let index):
      let count = call.uint(index)
      if address == 0, count > 0, let nullError { throw nullError }
      try call.withBytes(at: address, count: count) { _ in }
    }
  }

  private func refuse(_ call: borrowing NativeCall, _ error: NativeError) -> Int32 {
    guard case .errno(let number) = error else { return row.refusal(5) }
    call.host.refused(row, number)
    return row.refusal(number)
  }

  private func settle(_ call: borrowing NativeCall, _ error: NativeError) throws(HostTrap) -> Int32 {
    switch error {
    case .end(let trap): throw trap
    case .errno: return refuse(call, error)
    }
  }
}
