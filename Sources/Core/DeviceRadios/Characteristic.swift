import Bytes
import DataItems

/// The GATT characteristics of AkiraOS.
public enum Characteristic: CaseIterable, Sendable {
  case appData, appStatus, appControl
  case command, response, dataUp, dataDown, status
  case otaControl, otaData
  case echo, shellInput, shellOutput

  /// In the order in which it is printed.
  public var uuid: [UInt8] {
    let digits: StaticString =
      switch self {
      case .appData: "414B4952000100010001000000000002"
      case .appStatus: "414B4952000100010001000000000003"
      case .appControl: "414B4952000100010001000000000004"
      case .command: "A1524C0200024E568D4E494B52413001"
      case .response: "A1524C0200034E568D4E494B52413001"
      case .dataUp: "A1524C0200044E568D4E494B52413001"
      case .dataDown: "A1524C0200054E568D4E494B52413001"
      case .status: "A1524C0200064E568D4E494B52413001"
      case .otaControl: "0000FE5A00001000800000805F9B34FB"
      case .otaData: "0000FE5B00001000800000805F9B34FB"
      case .echo: "D5B1B7E17F5A4EEF8FD01A2B3C4D5E70"
      case .shellInput: "D5B1B7E37F5A4EEF8FD01A2B3C4D5E72"
      case .shellOutput: "D5B1B7E47F5A4EEF8FD01A2B3C4D5E73"
      }
    return (try? Hex.decode([UInt8](digits))) ?? []
  }
}
