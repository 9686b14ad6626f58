import DataItems
import DeviceRuntime

/// Finds the mistakes in a setting for Aether's device runtime before it reaches a device.
enum SettingCheck {
  /// Returns why the runtime would refuse a setting, or would store it without effect.
  static func problem(name: String, value: String) -> String? {
    if let accepted = acceptedNames(like: name), !accepted.contains(name) {
      return "\(name) is not a setting; accepted: \(accepted.joined(separator: ", "))"
    }
    return refusal(name: name, value: value)
  }

  /// Returns the reason with which the runtime would refuse a setting.
  static func refusal(name: String, value: String) -> String? {
    let setting = DataItem.Member(Array(name.utf8), .text(Array(value.utf8)))
    return Device.problem(with: setting).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Returns the settings of Wi-Fi, Bluetooth or the LoRa radio, if a name looks like one of them. A board would show a
  /// password under any other name in its list of settings.
  private static func acceptedNames(like name: String) -> [String]? {
    switch name.prefix(while: { $0 != "." }).lowercased() {
    case "wifi": ["wifi.ssid", "secret.wifi"]
    case "bluetooth": ["bluetooth.baud", "bluetooth.capabilities"]
    case "radio", "lora": ["radio"]
    default: nil
    }
  }
}
