extension DockerSyntax {
  /// Whether a device is given as `VENDOR/CLASS=NAME` instead of by its path.
  public static func isDeviceName(_ text: String) -> Bool { !text.hasPrefix("/") && text.contains("=") }

  /// A request for GPUs, from `--gpus` or from `gpus` or a device reservation in a Compose file.
  public struct GPURequest: Sendable {
    public static let accepted =
      "all, a count up to 64, or device IDs; the drivers nvidia, amd and cdi; and the capabilities of a GPU"

    public var driver = ""
    /// A number or `all`. If it is `nil` and there are no `ids`, all GPUs are requested.
    public var count: String?
    public var ids: [String] = []
    /// The capabilities, by which Docker chooses among a driver's libraries. They are only validated, because a CDI
    /// device has all libraries.
    public var capabilities: [String] = []

    public init() {}

    /// Parses the fields of `--gpus`, such as `all`, `2` or `device=0,1`.
    public init?(fields: [String]) {
      var key = "count"
      for field in fields {
        // Docker needs quotes around a list. Here, a field without a key continues the list of the previous field.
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

    /// The CDI names of the requested devices, or `nil` if the request is not valid. Without a driver the names have no
    /// vendor, and the node chooses one.
    public var deviceNames: [String]? {
      if driver == "cdi" { return !ids.isEmpty && ids.allSatisfy(isDeviceName) ? ids : nil }
      let gpuCapabilities: Set = [
        "gpu", "nvidia", "amd", "all", "compute", "compat32", "graphics", "utility", "video", "display",
      ]
      guard let kind = ["": "gpu", "nvidia": "nvidia.com/gpu", "amd": "amd.com/gpu"][driver],
        gpuCapabilities.isSuperset(of: capabilities)
      else { return nil }
      guard ids.isEmpty else { return count == nil ? ids.map { "\(kind)=\($0)" } : nil }
      guard let count, count != "all", count != "-1" else { return ["\(kind)=all"] }
      guard let number = Int(count), (0...64).contains(number) else { return nil }
      return (0..<number).map { "\(kind)=\($0)" }
    }
  }
}
