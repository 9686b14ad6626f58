import Linux

/// Signals as specifications and statuses write them.
public enum SignalName {
  public static func number(_ name: String) -> Int32? { PosixSignal(name: name)?.rawValue }
  public static func number(_ field: TextOr<Int64>) -> Int32? { number(field.text ?? field.json.text()) }

  public static func name(_ number: Int32) -> String {
    let name = PosixSignal(rawValue: number).description
    return name.hasPrefix("SIG") ? name : "signal \(name)"
  }
}
