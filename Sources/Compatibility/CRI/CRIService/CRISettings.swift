import Gateway
import JSON
import Model
import Net

/// The section `cri` of the configuration.
public struct CRISettings: ServiceSettings {
  public static let section = "cri"

  private(set) var isEnabled = true
  /// `nil`: `cri.sock` in the run folder.
  private(set) var socket: String?
  /// Whose images the kubelet uses. It deletes those that it does not need, so by default they are nobody else's.
  private(set) var owner = "system:kubernetes"
  /// `nil`: pods are in a network of cells.
  private(set) var cni: CNIFolders?

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    isEnabled = try reader.optionalBool("enabled") ?? true
    socket = try reader.optionalString("socket")
    if let socket, !socket.hasPrefix("/") || socket.utf8.count > SocketAddress.unixPathBytesMax {
      throw .invalid(
        "cri.socket", "is \"\(socket.prefix(200))\"",
        accepted: "an absolute path of up to \(SocketAddress.unixPathBytesMax) bytes")
    }
    owner = try reader.optionalString("owner") ?? owner
    guard (1...255).contains(owner.utf8.count) else {
      throw .invalid("cri.owner", "is not a name", accepted: "1 to 255 bytes")
    }
    if let section = try reader.optionalObject("cni") {
      var reader = try FieldReader(section, path: "cri.cni")
      var folders = CNIFolders()
      folders.configurations = try reader.optionalString("configurations") ?? folders.configurations
      if reader.optional("plugins") != nil { folders.plugins = try reader.stringArray("plugins") }
      for path in [folders.configurations] + folders.plugins where !path.hasPrefix("/") || path.contains(":") {
        throw .invalid("cri.cni", "has \"\(path.prefix(200))\"", accepted: "absolute paths without a colon")
      }
      try reader.refuseUnknown()
      cni = folders
    }
    try reader.refuseUnknown()
  }
}
