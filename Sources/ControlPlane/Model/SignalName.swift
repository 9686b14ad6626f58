import Linux

/// Converts between signal numbers and the names that specs and statuses use.
public enum SignalName {
  public static func number(_ name: String) -> Int32? { PosixSignal(name: name)?.rawValue }
  public static func number(_ field: TextOr<Int64>) -> Int32? { number(field.text ?? field.json.text()) }

  public static func name(_ number: Int32) -> String {
    let name = PosixSignal(rawValue: number).description
    return name.hasPrefix("SIG") ? name : "signal \(name)"
  }
}
