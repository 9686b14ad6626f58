/// Functions are translated when they are called, and their code can be discarded to make room.
extension Store {
  /// The RAM that translated code takes, which is part of ``bytesUsed``.
  public var codeBytes: Int { heap.codeBytes }

  /// The free RAM that running may need at once: for the stack to grow, and for translating the largest function.
  public var workingBytes: Int { stackBytesMax - stackBytes + Self.translationBytes(for: largestFunctionBytes) }

  /// The least RAM that a module needs besides its memory and its stack.
  public static func bytesNeeded(functions: Int, largestFunctionBytes: Int) -> Int {
    functions * MemoryLayout<FunctionRecord>.stride + translationBytes(for: largestFunctionBytes)
  }

  /// A function is translated in a block of up to four times its size, which its code can stay in.
  private static func translationBytes(for functionBytes: Int) -> Int { 4 * functionBytes + 2048 }

  /// Releases the code of all functions that no call is running or will return to. They are translated again when they
  /// are next called. It may be called at any time, even by a host function or by the store's own allocator.
  public func discardCode() {
    heap.releaseCode { block in
      guard let function = block.load(as: CodeHeader.self).function else { return false }
      guard function.pointee.instance?.pointee.source != nil, function != entering, !isActive(block) else {
        return false
      }
      markUntranslated(function)
      return true
    }
  }

  /// Whether the next instruction or a return address lies in a block of code.
  private func isActive(_ block: UnsafeRawBufferPointer) -> Bool {
    func contains(_ address: UnsafeRawPointer) -> Bool {
      UInt(bitPattern: address) &- UInt(bitPattern: block.baseAddress) < UInt(bitPattern: block.count)
    }
    var record = machine.pointee.returns
    while record != stackEnd {
      if contains(record.pointee.next) { return true }
      record += 1
    }
    return contains(machine.pointee.next)
  }

  /// Gives a function a frame that fits no stack. The loop then leaves its calls to ``step()``, without a check of
  /// its own.
  func markUntranslated(_ function: UnsafeMutablePointer<FunctionRecord>) {
    function.pointee.entry = untranslatedEntry
  }

  /// Translates a function unless it has its code, and enlarges the stack if the frame at `start` needs that.
  ///
  /// - Returns: The trap that ends the call, if the function cannot be translated.
  func prepare(_ function: UnsafeMutablePointer<FunctionRecord>, frameAt start: UnsafeMutableRawPointer) -> Trap? {
    entering = function
    defer { entering = nil }
    if function.pointee.entry == untranslatedEntry {
      do throws(LoadError) { try translate(function) } catch {
        return error == .outOfMemory || error == .heapLimit ? .noRoomForCode : .unreadableCode
      }
    }
    growStack(toHold: start - stack + Int(CodeHeader.before(function.pointee.entry).pointee.frameBytes))
    return nil
  }

  private func translate(_ function: UnsafeMutablePointer<FunctionRecord>) throws(LoadError) {
    do throws(LoadError) { try translate(function, expectsLongCode: false) } catch {
      guard error == .outOfMemory || error == .heapLimit else { throw error }
      // A block that grows exists twice for a moment, so one that is large from the start may still fit.
      try translate(function, expectsLongCode: true)
    }
  }

  private func translate(_ function: UnsafeMutablePointer<FunctionRecord>, expectsLongCode: Bool) throws(LoadError) {
    guard let instance = function.pointee.instance, let source = instance.pointee.source else { throw .unreadable }
    var loader = try Loader(source, instance: instance, store: self)
    defer { loader.releaseScratch() }
    loader.expectsLongCode = expectsLongCode
    loader.reader.position = Int(function.pointee.position)
    try loader.body(of: function, translates: true)
    // Translating a byte takes as long as running about 50 bytes of code.
    charge(min(loader.reader.position - Int(function.pointee.position) + loader.locals.count, 1 << 23) * 50)
  }
}
