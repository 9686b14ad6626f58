#if !hasFeature(Embedded)
  /// Finds out from a program's instructions which effects it can have.
  extension Program {
    /// Whether the program only computes a result from constants and from globals that `isAllowedGlobal` accepts.
    public func onlyComputes(from isAllowedGlobal: ([UInt8]) -> Bool) -> Bool {
      guard functions.count == 1, !names.usesEnvironment else { return false }
      let main = functions[0]
      return (0..<main.code.count).allSatisfy { index in
        let instruction = Instruction(word: main.code.start[index])
        switch instruction.opcode {
        case .getGlobal:
          let name = main.constants[instruction.c]
          return name.kind == .string && isAllowedGlobal(strings[Int(name.bits)])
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

    /// Whether the program may attach code to the operators of strings or to the lookup of globals.
    public var mayUseMetatables: Bool {
      names.usesEnvironment
        || strings.contains { $0.elementsEqual("getmetatable".utf8) || $0.elementsEqual("setmetatable".utf8) }
    }
  }
#endif
