extension DockerSyntax {
  /// Whether a device is given as `VENDOR/CLASS=NAME` instead of by its path.
  public static func isDeviceName(_ text: String) -> Bool { !text.hasPrefix("/") && text.contains("=") }

  /// What `--gpus`, and `gpus` and device reservations in a Compose file, ask for.
  public struct GPURequest: Sendable {
    public static let accepted =
      "all, a count up to 64, or device IDs; the drivers nvidia, amd and cdi; and the capabilities of a GPU"

    public var driver = ""
    /// A number or `all`; nil: all, unless there are `ids`.
    public var count: String?
    public var ids: [String] = []
    /// They choose among a driver's libraries, of which a CDI device has all.
    public var capabilities: [String] = []

    public init() {}

    /// - Parameter fields: those of `--gpus`, such as `all`, `2` or `device=0,1`.
    public init?(fields: [String]) {
      var key = "count"
      for field in fields {
        // Docker needs quotes around a list. Without them, what follows a comma continues it.
        let parts = field.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        if parts.count == 2 { key = String(parts[0]) }
        let value = parts[parts.count - 1]
        let list = value.split(separator: ",").map(String.init)
        switch key {
        case "count": count = String(value)
        case "driver" where parts.count == 2: driver = String(value)
        case "device" where !list.isEmpty: ids += list
        case "capabilities": capabilities += list
        default: return nil
        }
      }
    }

    /// The CDI names. Without a driver they have no vendor, which the node then chooses.
    public var deviceNames: [String]? {
      if driver == "cdi" { return !ids.isEmpty && ids.allSatisfy(isDeviceName) ? ids : nil }
      let known: Set = [
        "gpu", "nvidia", "amd", "all", "compute", "compat32", "graphics", "utility", "video", "display",
      ]
      guard let kind = ["": "gpu", "nvidia": "nvidia.com/gpu", "amd": "amd.com/gpu"][driver],
        known.isSuperset(of: capabilities)
      else { return nil }
      guard ids.isEmpty else { return count == nil ? ids.map { "\(kind)=\($0)" } : nil }
      guard let count, count != "all", count != "-1" else { return ["\(kind)=all"] }
      guard let number = Int(count), (0...64).contains(number) else { return nil }
      return (0..<number).map { "\(kind)=\($0)" }
    }
  }
}
