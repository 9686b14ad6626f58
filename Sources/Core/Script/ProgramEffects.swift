#if !hasFeature(Embedded)
  /// What a program can do, judged by its instructions.
  extension Program {
    /// Whether all that it does is to compute a result from constants and from globals that `isPlain` accepts.
    public func onlyComputes(from isPlain: ([UInt8]) -> Bool) -> Bool {
      guard functions.count == 1, !names.usesEnvironment else { return false }
      let main = functions[0]
      return (0..<main.code.count).allSatisfy { index in
        let instruction = Instruction(word: main.code.start[index])
        switch instruction.opcode {
        case .getGlobal:
          let name = main.constants[instruction.c]
          return name.kind == .string && isPlain(strings[Int(name.bits)])
        case .move, .loadInteger, .loadFloat, .loadConstant, .loadFalse, .loadFalseSkip, .loadTrue, .loadNil,
          .addConstant, .subtractConstant, .multiplyConstant, .moduloConstant, .powerConstant, .divideConstant,
          .floorDivideConstant, .andConstant, .orConstant, .xorConstant, .addInteger, .add, .subtract, .multiply,
          .modulo, .power, .divide, .floorDivide, .and, .or, .xor, .shiftLeft, .shiftRight, .negate, .bitNot, .not,
          .length, .jump, .equal, .less, .lessOrEqual, .equalConstant, .equalInteger, .lessInteger, .lessOrEqualInteger,
          .greaterInteger, .greaterOrEqualInteger, .test, .testSet, .returns, .returnNone, .returnOne, .prepareVarargs:
          return true
        default: return false
        }
      }
    }

    /// Whether it may attach code to the operators of strings, or to the lookup of globals.
    public var mayUseMetatables: Bool {
      names.usesEnvironment
        || strings.contains { $0.elementsEqual("getmetatable".utf8) || $0.elementsEqual("setmetatable".utf8) }
    }
  }
#endif
