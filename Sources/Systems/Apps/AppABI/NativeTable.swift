import AppFormat

/// The single list of functions that guests can call. Names, types and meaning are those of AkiraOS 1.6; where its
/// versions differ there is a row for each.
public enum NativeTable {
  /// Of a string parameter, without its NUL.
  public static let textBytesMax: UInt32 = 4095

  /// Every row. No two have the same module, name and types.
  public static let functions: [NativeFunction] =
    basics + screen + pins + storage + exchange + apps + services + radios + cLibrary + older

  /// Named numbers for guests.
  public static let constants: [NativeConstant] = errors + flags

  /// Rows with this name; several if versions of AkiraOS differ in the types.
  public static func functions(module: String, name: String) -> [NativeFunction] {
    functions.filter { $0.module == module && $0.name == name }
  }
}
