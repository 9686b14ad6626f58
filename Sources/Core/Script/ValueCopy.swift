extension Machine {
  /// Copies a value of another machine: a boolean, a number, a string, or a table of these without a metatable.
  ///
  /// - Returns: `nil` for anything else, and for tables that contain themselves or exceed the bounds below.
  public func copy(_ value: ScriptValue) -> Reference? {
    wake()
    var entriesLeft = Machine.copyEntriesMax
    do throws(Trap) { return try copy(value, 0, &entriesLeft).map { Reference(pin: $0) } } catch { return nil }
  }

  private static var copyDepthMax: Int { 16 }
  private static var copyEntriesMax: Int { 1 << 20 }

  /// - Returns: the pin of the copy.
  private func copy(_ value: Value, _ depth: Int, _ entriesLeft: inout Int) throws(Trap) -> Int32? {
    switch value.kind {
    case .none, .boolean, .number: return pin(value)
    case .string: return pin(Value(try makeString(Array(StringObject.buffer(value.string)))))
    case .function, .coroutine: return nil
    case .table: break
    }
    let source = value.table
    guard depth < Machine.copyDepthMax, source.pointee.metatable == nil else { return nil }
    let table = try makeTable()
    let result = pin(Value(table))
    let listed = Int(source.pointee.arrayCount)
    for index in 0..<listed + Int(source.pointee.entryCount) {
      let key =
        index < listed ? .integer(Int64(index + 1)) : source.pointee.entries.unsafelyUnwrapped[index - listed].key
      let item =
        index < listed
        ? source.pointee.array.unsafelyUnwrapped[index] : source.pointee.entries.unsafelyUnwrapped[index - listed].value
      if item.isNone { continue }
      entriesLeft -= 1
      guard entriesLeft >= 0, let newKey = try copy(key, depth + 1, &entriesLeft),
        let newItem = try copy(item, depth + 1, &entriesLeft)
      else { return nil }
      try set(table, pinned(newKey), pinned(newItem))
      unpin(newKey)
      unpin(newItem)
    }
    return result
  }
}
