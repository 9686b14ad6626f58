import DataItems

/// Who uses a pin or a channel.
public struct PinOwner: Equatable {
  public enum Kind: UInt8 {
    /// The `spec.io` of an automaton.
    case binding
    /// The scripts of an automaton.
    case script
    case app, display, button, radio
    /// The shell has a pin only until a workload asks for it.
    case shell
  }

  public var kind: Kind
  /// The name of the automaton or app.
  public var name: [UInt8]

  public init(_ kind: Kind, name: [UInt8] = []) {
    self.kind = kind
    self.name = name
  }

  /// The owner as messages name it.
  public var title: [UInt8] {
    switch kind {
    case .binding: .text("automaton % (spec.io)", name)
    case .script: .text("automaton %", name)
    case .app: .text("app %", name)
    case .display: .text("the display")
    case .button: .text("a button")
    case .radio: .text("the radio")
    case .shell: .text("the shell")
    }
  }
}

/// One owner's use of a pin or a channel.
public struct PinClaim {
  /// The use in which other owners of the same kind may have the pin too.
  public enum Sharing: UInt8 { case exclusive, reading, oneWireBus, chipSelect }

  public var line: HardwareLine
  public var owner: PinOwner
  public var sharing: Sharing

  public init(_ line: HardwareLine, for owner: PinOwner, sharing: Sharing = .exclusive) {
    self.line = line
    self.owner = owner
    self.sharing = sharing
  }

  /// Tells somebody else why the line is not available.
  public var refusal: [UInt8] {
    switch line {
    case .pin(let pin): .text("pin % belongs to %", .digits(pin), owner.title)
    case .pulses(let channel): .text("PWM channel % belongs to %", .digits(channel), owner.title)
    case .analogOutput(let channel): .text("analog output % belongs to %", .digits(channel), owner.title)
    }
  }
}

/// The table of who owns each pin and channel of a device. Whoever configures or writes one must claim it here first.
public final class PinOwners {
  private let peripherals: Peripherals
  private var claims: [PinClaim] = []

  init(_ peripherals: Peripherals) { self.peripherals = peripherals }

  /// The first owner of a line.
  public func owner(of line: HardwareLine) -> PinOwner? { claims.first { $0.line == line }?.owner }

  func sharing(of line: HardwareLine) -> PinClaim.Sharing? { claims.first { $0.line == line }?.sharing }

  public func holds(_ line: HardwareLine, _ owner: PinOwner) -> Bool {
    claims.contains { $0.line == line && $0.owner == owner }
  }

  /// Returns the claim that is in the way of a new one.
  ///
  /// - Parameter isReplaced: Tells which owners are about to give up their claims.
  public func conflict(with new: PinClaim, ignoring isReplaced: (PinOwner) -> Bool = { _ in false }) -> PinClaim? {
    for other in claims where other.line == new.line && other.owner != new.owner && other.owner.kind != .shell {
      let isCompatible = new.sharing != .exclusive && other.sharing == new.sharing && other.owner.kind == new.owner.kind
      if !isCompatible, !isReplaced(other.owner) { return other }
    }
    return nil
  }

  /// Enters a claim unless another one is in its way. A line that the shell has used is switched off first.
  ///
  /// - Returns: The claim that is in the way, or `nil` if the line now belongs to the new owner.
  @discardableResult
  public func claim(_ new: PinClaim) -> PinClaim? {
    if let other = conflict(with: new) { return other }
    guard
      let index = claims.firstIndex(where: { $0.line == new.line && ($0.owner == new.owner || $0.owner.kind == .shell) }
      )
    else {
      claims.append(new)
      return nil
    }
    if claims[index].owner != new.owner { peripherals.switchOff(new.line) }
    claims[index] = new
    return nil
  }

  /// Removes an owner's claim on one line, or on all lines. It does not touch the hardware.
  public func release(_ line: HardwareLine? = nil, of owner: PinOwner) {
    claims.removeAll { $0.owner == owner && (line == nil || $0.line == line) }
  }

  /// Returns why nobody can have this pin, or `nil` if the board offers it.
  func unavailability(ofPin pin: Int) -> [UInt8]? {
    if peripherals.has(pin: pin) { return nil }
    guard pin >= 0, pin < peripherals.pinCount else { return .text("the board has no pin %", .digits(pin)) }
    return .text("pin % belongs to a bus, a converter or another part of the board", .digits(pin))
  }
}

extension Peripherals {
  /// Stops driving a line, as after a reset.
  public final func switchOff(_ line: HardwareLine) {
    switch line {
    case .pin(let pin):
      _ = configure(pin: pin, as: .input)
      // Some pins, such as those of LEDs, cannot be inputs. The others would remember a high level.
      _ = write(pin: pin, false)
    case .pulses(let channel): _ = setPulses(channel: channel, hertz: 0, duty: 0)
    case .analogOutput(let channel): _ = writeAnalog(channel: channel, 0)
    }
  }
}
