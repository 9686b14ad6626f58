import CWasmtime

/// A module with all its imports. May be instantiated from any thread.
public final class LinkedModule<Host: AnyObject>: @unchecked Sendable {
  // Thread-safe: only Wasmtime's types change after `init`, and Wasmtime protects them with its own locks.
  public let module: Module
  /// Imports that were replaced by the linker's ``Linker/missing``.
  public let absent: [Module.Import]
  private let imports: [LinkedImport]

  init(module: Module, imports: [LinkedImport], absent: [Module.Import]) {
    self.module = module
    self.imports = imports
    self.absent = absent
  }

  deinit { for item in imports { wasm_functype_delete(item.type) } }

  /// Creates an instance in the store of `state`, with host functions bound to it, and runs the module's start
  /// function.
  func instantiate(_ state: StoreState, _ context: OpaquePointer) throws(WasmtimeError) -> wasmtime_instance_t {
    let slots = state.makeImportSlots(imports.count)
    var externs: [wasmtime_extern_t] = []
    externs.reserveCapacity(imports.count)
    for (index, item) in imports.enumerated() {
      slots.initializeElement(
        at: index,
        to: ImportSlot(
          context: state.call, host: Unmanaged.passUnretained(state.host).toOpaque(),
          function: Unmanaged.passUnretained(item.function),
          attachment: item.function.attachment.map { Unmanaged<AnyObject>.passUnretained($0).toOpaque() },
          permissions: state.permissions.bits))
      var extern = wasmtime_extern_t()
      extern.kind = externFunction
      let environment = slots.baseAddress.map { $0 + index }
      wasmtime_func_new_unchecked(context, item.type, HostFunction.entry, environment, nil, &extern.of.func)
      externs.append(extern)
    }
    var instance = wasmtime_instance_t()
    var trap: OpaquePointer?
    let error = wasmtime_instance_new(context, module.handle, &externs, externs.count, &instance, &trap)
    if error != nil || trap != nil { throw state.failure(error, trap) }
    return instance
  }
}

/// One import of a module, in the module's order.
struct LinkedImport {
  let function: HostFunction
  /// Wasmtime's type object, which belongs to one engine; deleted with the linked module.
  let type: OpaquePointer

  init(_ function: HostFunction) throws(WasmtimeError) {
    guard let type = function.signature.makeType() else { throw .outOfMemory }
    self.function = function
    self.type = type
  }
}
