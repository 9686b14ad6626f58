/// The loop. It runs the common case of the common instructions, and returns for everything else, traps included.
///
/// It allocates nothing and touches no object, so it counts no references. Its only calls are those of host functions
/// and, where the processor lacks an operation, of the compiler's arithmetic.
@inline(never) @_optimize(speed) func interpret(_ machine: UnsafeMutablePointer<Machine>) -> Exit {
  var r = Registers(machine)
  var memory = MemoryView(machine)
  var fuel = machine.pointee.fuel
  running: while true {
    switch r.operation {
    case .copy32: r.finish(r.get(2, UInt32.self), words: 3)
    case .copy64: r.finish(r.get(2, UInt64.self), words: 3)
    case .constant32: r.finish(r.constant(2), words: 4)
    case .constant64: r.finish(Unaligned<UInt64>.load(r.next + 4), words: 6)
    case .select32: r.finish(r.get(r.get(4, UInt32.self) != 0 ? 2 : 3, UInt32.self), words: 5)
    case .select64: r.finish(r.get(r.get(4, UInt32.self) != 0 ? 2 : 3, UInt64.self), words: 5)
    case .getGlobal32: r.finish(r.address(2, of: UInt32.self).pointee, words: 2 + Registers.addressWords)
    case .getGlobal64: r.finish(r.address(2, of: UInt64.self).pointee, words: 2 + Registers.addressWords)
    case .setGlobal32:
      r.address(2, of: UInt32.self).pointee = r.get(1)
      r.skip(2 + Registers.addressWords)
    case .setGlobal64:
      r.address(2, of: UInt64.self).pointee = r.get(1)
      r.skip(2 + Registers.addressWords)
    case .clear:
      // From both ends, or the compiler would call memset for what is mostly one or two slots.
      var low = r.slot(1).assumingMemoryBound(to: UInt64.self)
      var high = low + (r.word(2) &- 1)
      repeat {
        (low.pointee, high.pointee) = (0, 0)
        (low, high) = (low + 1, high - 1)
      } while UInt(bitPattern: low) <= UInt(bitPattern: high)
      r.skip(3)

    case .call:
      let function = r.address(2, of: FunctionRecord.self)
      guard r.enter(function, words: 2 + Registers.addressWords, machine) else { break running }
      fuel &-= r.callCost
      if _slowPath(fuel < 0) { break running }
    case .callIndirect:
      let (index, table) = (r.get(2, UInt32.self), r.address(3, of: TableRecord.self))
      guard _fastPath(index < table.pointee.count),
        let function = UnsafeMutablePointer<FunctionRecord>(
          bitPattern: table.pointee.elements.unsafelyUnwrapped[Int(truncatingIfNeeded: index)]),
        function.pointee.type == r.address(3 + Registers.addressWords, of: FunctionType.self),
        function.pointee.instance == machine.pointee.instance,
        r.enter(function, words: 3 + 2 * Registers.addressWords, machine)
      else { break running }
      fuel &-= r.callCost
      if _slowPath(fuel < 0) { break running }
    case .callHost:
      let host = r.address(2, of: HostFunction.self).pointee
      (machine.pointee.next, machine.pointee.frame, machine.pointee.fuel) = (r.next, r.frame, fuel)
      let status = host.body(host.context, r.slot(1).assumingMemoryBound(to: UInt64.self), host.tag)
      if _slowPath(status != HostFunction.done) { return .host(status) }
      // Nothing but `machine` lives across the call, which leaves all registers to the other instructions.
      (r, memory, fuel) = (Registers(machine), MemoryView(machine), machine.pointee.fuel)
      r.skip(2 + Registers.addressWords)
    case .callLeaf:
      let host = r.address(2, of: HostFunction.self).pointee
      _ = host.body(host.context, r.slot(1).assumingMemoryBound(to: UInt64.self), host.tag)
      r.skip(2 + Registers.addressWords)
    case .return: r.leave(machine)
    case .return32:
      r.frame.storeBytes(of: r.get(1), as: UInt32.self)
      r.leave(machine)
    case .return64:
      r.frame.storeBytes(of: r.get(1), as: UInt64.self)
      r.leave(machine)

    case .jump: if r.jump(if: true, at: 1, &fuel) { break running }
    case .jumpIfZero: if r.jump(if: r.get(1, UInt32.self) == 0, at: 2, &fuel) { break running }
    case .jumpIfNotZero: if r.jump(if: r.get(1, UInt32.self) != 0, at: 2, &fuel) { break running }
    case .jumpTable:
      let (index, last) = (r.get(1, UInt32.self), r.constant(2))
      if r.jump(if: true, at: 4 &+ 2 &* Int(truncatingIfNeeded: index < last ? index : last), &fuel) { break running }
    case .jumpEq: if r.jump(UInt32.self, &fuel, { $0 == $1 }) { break running }
    case .jumpNe: if r.jump(UInt32.self, &fuel, { $0 != $1 }) { break running }
    case .jumpLtS: if r.jump(Int32.self, &fuel, { $0 < $1 }) { break running }
    case .jumpLtU: if r.jump(UInt32.self, &fuel, { $0 < $1 }) { break running }
    case .jumpGtS: if r.jump(Int32.self, &fuel, { $0 > $1 }) { break running }
    case .jumpGtU: if r.jump(UInt32.self, &fuel, { $0 > $1 }) { break running }
    case .jumpLeS: if r.jump(Int32.self, &fuel, { $0 <= $1 }) { break running }
    case .jumpLeU: if r.jump(UInt32.self, &fuel, { $0 <= $1 }) { break running }
    case .jumpGeS: if r.jump(Int32.self, &fuel, { $0 >= $1 }) { break running }
    case .jumpGeU: if r.jump(UInt32.self, &fuel, { $0 >= $1 }) { break running }
    case .jumpEqK: if r.jumpConstant(UInt32.self, &fuel, { $0 == $1 }) { break running }
    case .jumpNeK: if r.jumpConstant(UInt32.self, &fuel, { $0 != $1 }) { break running }
    case .jumpLtSK: if r.jumpConstant(Int32.self, &fuel, { $0 < $1 }) { break running }
    case .jumpLtUK: if r.jumpConstant(UInt32.self, &fuel, { $0 < $1 }) { break running }
    case .jumpGtSK: if r.jumpConstant(Int32.self, &fuel, { $0 > $1 }) { break running }
    case .jumpGtUK: if r.jumpConstant(UInt32.self, &fuel, { $0 > $1 }) { break running }
    case .jumpLeSK: if r.jumpConstant(Int32.self, &fuel, { $0 <= $1 }) { break running }
    case .jumpLeUK: if r.jumpConstant(UInt32.self, &fuel, { $0 <= $1 }) { break running }
    case .jumpGeSK: if r.jumpConstant(Int32.self, &fuel, { $0 >= $1 }) { break running }
    case .jumpGeUK: if r.jumpConstant(UInt32.self, &fuel, { $0 >= $1 }) { break running }

    case .i32Load, .f32Load: if !r.load(memory, { (x: UInt32) in x }) { break running }
    case .i64Load, .f64Load: if !r.load(memory, { (x: UInt64) in x }) { break running }
    case .i32Load8S: if !r.load(memory, { (x: Int8) in Int32(x) }) { break running }
    case .i32Load8U: if !r.load(memory, { (x: UInt8) in UInt32(x) }) { break running }
    case .i32Load16S: if !r.load(memory, { (x: Int16) in Int32(x) }) { break running }
    case .i32Load16U: if !r.load(memory, { (x: UInt16) in UInt32(x) }) { break running }
    case .i64Load8S: if !r.load(memory, { (x: Int8) in Int64(x) }) { break running }
    case .i64Load8U: if !r.load(memory, { (x: UInt8) in UInt64(x) }) { break running }
    case .i64Load16S: if !r.load(memory, { (x: Int16) in Int64(x) }) { break running }
    case .i64Load16U: if !r.load(memory, { (x: UInt16) in UInt64(x) }) { break running }
    case .i64Load32S: if !r.load(memory, { (x: Int32) in Int64(x) }) { break running }
    case .i64Load32U: if !r.load(memory, { (x: UInt32) in UInt64(x) }) { break running }
    case .i32Store, .f32Store, .i64Store32: if !r.store(memory, UInt32.self) { break running }
    case .i64Store, .f64Store: if !r.store(memory, UInt64.self) { break running }
    case .i32Store8, .i64Store8: if !r.store(memory, UInt8.self) { break running }
    case .i32Store16, .i64Store16: if !r.store(memory, UInt16.self) { break running }

    case .i64Eqz: r.unary { (x: UInt64) in x == 0 ? 1 as UInt32 : 0 }
    case .i32Eq: r.compare(UInt32.self) { $0 == $1 }
    case .i32Ne: r.compare(UInt32.self) { $0 != $1 }
    case .i32LtS: r.compare(Int32.self) { $0 < $1 }
    case .i32LtU: r.compare(UInt32.self) { $0 < $1 }
    case .i32GtS: r.compare(Int32.self) { $0 > $1 }
    case .i32GtU: r.compare(UInt32.self) { $0 > $1 }
    case .i32LeS: r.compare(Int32.self) { $0 <= $1 }
    case .i32LeU: r.compare(UInt32.self) { $0 <= $1 }
    case .i32GeS: r.compare(Int32.self) { $0 >= $1 }
    case .i32GeU: r.compare(UInt32.self) { $0 >= $1 }
    case .i64Eq: r.compare(UInt64.self) { $0 == $1 }
    case .i64Ne: r.compare(UInt64.self) { $0 != $1 }
    case .i64LtS: r.compare(Int64.self) { $0 < $1 }
    case .i64LtU: r.compare(UInt64.self) { $0 < $1 }
    case .i64GtS: r.compare(Int64.self) { $0 > $1 }
    case .i64GtU: r.compare(UInt64.self) { $0 > $1 }
    case .i64LeS: r.compare(Int64.self) { $0 <= $1 }
    case .i64LeU: r.compare(UInt64.self) { $0 <= $1 }
    case .i64GeS: r.compare(Int64.self) { $0 >= $1 }
    case .i64GeU: r.compare(UInt64.self) { $0 >= $1 }
    case .i32EqK: r.compareConstant(UInt32.self) { $0 == $1 }
    case .i32NeK: r.compareConstant(UInt32.self) { $0 != $1 }
    case .i32LtSK: r.compareConstant(Int32.self) { $0 < $1 }
    case .i32LtUK: r.compareConstant(UInt32.self) { $0 < $1 }
    case .i32GtSK: r.compareConstant(Int32.self) { $0 > $1 }
    case .i32GtUK: r.compareConstant(UInt32.self) { $0 > $1 }
    case .i32LeSK: r.compareConstant(Int32.self) { $0 <= $1 }
    case .i32LeUK: r.compareConstant(UInt32.self) { $0 <= $1 }
    case .i32GeSK: r.compareConstant(Int32.self) { $0 >= $1 }
    case .i32GeUK: r.compareConstant(UInt32.self) { $0 >= $1 }
    case .f32Eq: r.compare(Float.self) { $0 == $1 }
    case .f32Ne: r.compare(Float.self) { $0 != $1 }
    case .f32Lt: r.compare(Float.self) { $0 < $1 }
    case .f32Gt: r.compare(Float.self) { $0 > $1 }
    case .f32Le: r.compare(Float.self) { $0 <= $1 }
    case .f32Ge: r.compare(Float.self) { $0 >= $1 }
    case .f64Eq: r.compare(Double.self) { $0 == $1 }
    case .f64Ne: r.compare(Double.self) { $0 != $1 }
    case .f64Lt: r.compare(Double.self) { $0 < $1 }
    case .f64Gt: r.compare(Double.self) { $0 > $1 }
    case .f64Le: r.compare(Double.self) { $0 <= $1 }
    case .f64Ge: r.compare(Double.self) { $0 >= $1 }

    case .i32Clz: r.unary { (x: UInt32) in UInt32(truncatingIfNeeded: x.leadingZeroBitCount) }
    case .i32Ctz: r.unary { (x: UInt32) in UInt32(truncatingIfNeeded: x.trailingZeroBitCount) }
    case .i32Popcnt: r.unary { (x: UInt32) in UInt32(truncatingIfNeeded: x.nonzeroBitCount) }
    case .i32Add: r.binary(UInt32.self) { $0 &+ $1 }
    case .i32Sub: r.binary(UInt32.self) { $0 &- $1 }
    case .i32Mul: r.binary(UInt32.self) { $0 &* $1 }
    case .i32And: r.binary(UInt32.self) { $0 & $1 }
    case .i32Or: r.binary(UInt32.self) { $0 | $1 }
    case .i32Xor: r.binary(UInt32.self) { $0 ^ $1 }
    case .i32Shl: r.binary(UInt32.self) { $0 &<< $1 }
    case .i32ShrU: r.binary(UInt32.self) { $0 &>> $1 }
    case .i32ShrS: r.binary(Int32.self) { $0 &>> $1 }
    case .i32Rotl: r.binary(UInt32.self) { $0 &<< $1 | $0 &>> (0 &- $1) }
    case .i32Rotr: r.binary(UInt32.self) { $0 &>> $1 | $0 &<< (0 &- $1) }
    case .i32DivS:
      let (a, b) = (r.get(2, Int32.self), r.get(3, Int32.self))
      if _slowPath(b == 0 || b == -1) { break running }
      r.finish(a / b, words: 4)
    case .i32DivU:
      let (a, b) = (r.get(2, UInt32.self), r.get(3, UInt32.self))
      if _slowPath(b == 0) { break running }
      r.finish(a / b, words: 4)
    case .i32RemS:
      let (a, b) = (r.get(2, Int32.self), r.get(3, Int32.self))
      if _slowPath(b == 0 || b == -1) { break running }
      r.finish(a % b, words: 4)
    case .i32RemU:
      let (a, b) = (r.get(2, UInt32.self), r.get(3, UInt32.self))
      if _slowPath(b == 0) { break running }
      r.finish(a % b, words: 4)

    case .i64Add: r.binary(UInt64.self) { $0 &+ $1 }
    case .i64Sub: r.binary(UInt64.self) { $0 &- $1 }
    case .i64Mul: r.binary(UInt64.self) { $0 &* $1 }
    case .i64And: r.binary(UInt64.self) { $0 & $1 }
    case .i64Or: r.binary(UInt64.self) { $0 | $1 }
    case .i64Xor: r.binary(UInt64.self) { $0 ^ $1 }
    case .i64Shl: r.binary(UInt64.self) { $0 &<< $1 }
    case .i64ShrU: r.binary(UInt64.self) { $0 &>> $1 }
    case .i64ShrS: r.binary(Int64.self) { $0 &>> $1 }
    case .i64Rotl: r.binary(UInt64.self) { $0 &<< $1 | $0 &>> (0 &- $1) }
    case .i64Rotr: r.binary(UInt64.self) { $0 &>> $1 | $0 &<< (0 &- $1) }
    case .i64DivS:
      let (a, b) = (r.get(2, Int64.self), r.get(3, Int64.self))
      if _slowPath(b == 0 || b == -1) { break running }
      r.finish(a / b, words: 4)
    case .i64DivU:
      let (a, b) = (r.get(2, UInt64.self), r.get(3, UInt64.self))
      if _slowPath(b == 0) { break running }
      r.finish(a / b, words: 4)
    case .i64RemS:
      let (a, b) = (r.get(2, Int64.self), r.get(3, Int64.self))
      if _slowPath(b == 0 || b == -1) { break running }
      r.finish(a % b, words: 4)
    case .i64RemU:
      let (a, b) = (r.get(2, UInt64.self), r.get(3, UInt64.self))
      if _slowPath(b == 0) { break running }
      r.finish(a % b, words: 4)

    case .i32AddK: r.withConstant { $0 &+ $1 }
    case .i32MulK: r.withConstant { $0 &* $1 }
    case .i32AndK: r.withConstant { $0 & $1 }
    case .i32OrK: r.withConstant { $0 | $1 }
    case .i32XorK: r.withConstant { $0 ^ $1 }
    case .i32ShlK: r.withConstant { $0 &<< $1 }
    case .i32ShrUK: r.withConstant { $0 &>> $1 }
    case .i32ShrSK: r.withConstant { UInt32(bitPattern: Int32(bitPattern: $0) &>> Int32(bitPattern: $1)) }
    case .i32RotlK: r.withConstant { $0 &<< $1 | $0 &>> (0 &- $1) }
    case .i64AddK: r.withWideConstant { $0 &+ $1 }
    case .i64MulK: r.withWideConstant { $0 &* $1 }
    case .i64AndK: r.withWideConstant { $0 & $1 }
    case .i64ShlK: r.withWideConstant { $0 &<< $1 }
    case .i64ShrUK: r.withWideConstant { $0 &>> $1 }
    case .i64RotlK: r.withWideConstant { $0 &<< $1 | $0 &>> (0 &- $1) }

    case .f32Abs: r.unary { (x: UInt32) in x & (.max >> 1) }
    case .f32Neg: r.unary { (x: UInt32) in x ^ (1 << 31) }
    case .f32Sqrt: r.unary { (x: Float) in x.squareRoot() }
    case .f32Add: r.binary(Float.self) { $0 + $1 }
    case .f32Sub: r.binary(Float.self) { $0 - $1 }
    case .f32Mul: r.binary(Float.self) { $0 * $1 }
    case .f32Div: r.binary(Float.self) { $0 / $1 }
    case .f32ConvertI32S: r.unary { (x: Int32) in Float(x) }
    case .f32ConvertI32U: r.unary { (x: UInt32) in Float(x) }
    case .i32TruncF32S:
      let x = r.get(2, Float.self)
      guard _fastPath(x > -2_147_483_648 && x < 2_147_483_648) else { break running }
      r.finish(Int32(x), words: 3)

    case .f64Abs: r.unary { (x: UInt64) in x & (.max >> 1) }
    case .f64Neg: r.unary { (x: UInt64) in x ^ (1 << 63) }
    case .f64Sqrt: r.unary { (x: Double) in x.squareRoot() }
    case .f64Add: r.binary(Double.self) { $0 + $1 }
    case .f64Sub: r.binary(Double.self) { $0 - $1 }
    case .f64Mul: r.binary(Double.self) { $0 * $1 }
    case .f64Div: r.binary(Double.self) { $0 / $1 }
    case .f64ConvertI32S: r.unary { (x: Int32) in Double(x) }
    case .f64ConvertI32U: r.unary { (x: UInt32) in Double(x) }
    case .i32TruncF64S:
      let x = r.get(2, Double.self)
      guard _fastPath(x > -2_147_483_648 && x < 2_147_483_648) else { break running }
      r.finish(Int32(x), words: 3)

    case .f32Demote: r.unary { (x: Double) in Float(x) }
    case .f64Promote: r.unary { (x: Float) in Double(x) }
    case .i64ExtendS, .i64Extend32: r.unary { (x: Int32) in Int64(x) }
    case .i64ExtendU: r.unary { (x: UInt32) in UInt64(x) }
    case .i32Extend8: r.unary { (x: Int8) in Int32(x) }
    case .i32Extend16: r.unary { (x: Int16) in Int32(x) }
    case .i64Extend8: r.unary { (x: Int8) in Int64(x) }
    case .i64Extend16: r.unary { (x: Int16) in Int64(x) }

    // Not `default`, which would add a check of the range to every dispatch.
    case .i32Eqz, .i64Clz, .i64Ctz, .i64Popcnt, .f32Ceil, .f32Floor, .f32Trunc, .f32Nearest, .f32Min, .f32Max,
      .f32Copysign, .f64Ceil, .f64Floor, .f64Trunc, .f64Nearest, .f64Min, .f64Max, .f64Copysign, .i32Wrap,
      .i32TruncF32U, .i32TruncF64U, .i64TruncF32S, .i64TruncF32U, .i64TruncF64S, .i64TruncF64U, .f32ConvertI64S,
      .f32ConvertI64U, .f64ConvertI64S, .f64ConvertI64U, .i32Reinterpret, .i64Reinterpret, .f32Reinterpret,
      .f64Reinterpret, .truncateSaturating, .memoryInit, .dataDrop, .memoryCopy, .memoryFill, .tableInit, .elementDrop,
      .tableCopy, .tableGrow, .tableSize, .tableFill, .tableGet, .tableSet, .memorySize, .memoryGrow, .trap, .callOther,
      .leaveInstance, .finish:
      break running
    }
  }
  (machine.pointee.next, machine.pointee.frame, machine.pointee.fuel) = (r.next, r.frame, fuel)
  return fuel < 0 ? .outOfFuel : .instruction
}
