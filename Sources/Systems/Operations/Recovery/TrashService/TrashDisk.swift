import Glibc
import System

/// The state of a file system that holds data of the trash.
struct TrashDisk: Hashable {
  var device: UInt64
  var totalBytes: Int64
  /// How much has to be freed so that it is no longer nearly full.
  var missingBytes: Int64

  /// Returns the file system of each folder that exists. Folders on the same one get equal values.
  static func measure(_ folders: Set<String>) -> [String: TrashDisk] {
    var byDevice: [UInt64: TrashDisk] = [:]
    var byFolder: [String: TrashDisk] = [:]
    for folder in folders {
      var status = stat()
      guard stat(folder, &status) == 0, let space = DiskSpace(at: folder) else { continue }
      let device = UInt64(status.st_dev)
      if byDevice[device] == nil {
        byDevice[device] = TrashDisk(device: device, totalBytes: space.totalBytes, missingBytes: space.missingBytes)
      }
      byFolder[folder] = byDevice[device]
    }
    return byFolder
  }
}
