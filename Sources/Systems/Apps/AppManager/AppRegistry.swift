import Records
import System
import AppFormat
import Bytes
import Crypto
import Glibc

/// The apps on disk, with one folder per app:
///
///     apps/<name>/record                    current version, grants, counters; replaced atomically
///     apps/<name>/versions/<id>/app.wasm    with manifest.json, and optionally model.tflite and icon_32.bmp
///     apps/<name>/data/                     the app's own files
///     apps/.partial/                        unfinished changes; emptied on opening
///     apps/.damaged/                        unreadable entries, moved aside
///
/// Every change is written to a temporary place, synced, and activated by one `rename`: a process killed at any point
/// leaves either the old or the new state.
struct AppRegistry: Sendable {
  let root: String
  let files: FileSteps

  var apps: String { "\(root)/apps" }
  var partial: String { "\(apps)/.partial" }
  var damaged: String { "\(apps)/.damaged" }

  init(root: String, faults: FaultPoint? = nil) {
    self.root = root
    files = FileSteps(before: faults)
  }

  func folder(_ name: AppName) -> String { "\(apps)/\(name.text)" }
  func recordPath(_ name: AppName) -> String { "\(folder(name))/record" }
  func dataFolder(_ name: AppName) -> String { "\(folder(name))/data" }
  func versions(_ name: AppName) -> String { "\(folder(name))/versions" }
  func version(_ name: AppName, _ id: AppVersionID) -> String { "\(versions(name))/\(id.hex)" }

  // MARK: Changes

  /// Adds a new app with its first version.
  func add(_ record: AppRecord, _ image: AppImage) throws(SystemError) {
    let staging = try freshPartial("install-\(record.name.text)")
    do throws(SystemError) {
      try files.makeDirectory(staging)
      try files.makeDirectory("\(staging)/data")
      try files.makeDirectory("\(staging)/versions")
      try writeVersion(image, "\(staging)/versions/\(image.id.hex)")
      try files.sync(directory: "\(staging)/versions")
      try files.write("\(staging)/record", record.encoded())
      try files.sync(directory: staging)
      try files.rename(staging, folder(record.name))
    } catch {
      try? files.removeTree(staging)
      throw error
    }
    do throws(SystemError) {
      try files.sync(directory: apps)
    } catch {
      // The caller sees a failure, so that nothing may remain.
      try? remove(record.name)
      throw error
    }
  }

  /// Adds a version to an app. An intact copy on disk is left as it is.
  func addVersion(_ image: AppImage, to name: AppName) throws(SystemError) {
    let place = version(name, image.id)
    if isSound(place, image.id) { return }
    let staging = try freshPartial("version-\(image.id.hex)")
    let worn = try freshPartial("worn-\(image.id.hex)")
    do throws(SystemError) {
      try writeVersion(image, staging)
      if Files.exists(place) { try files.rename(place, worn) }
      try files.rename(staging, place)
    } catch {
      try? files.removeTree(staging)
      throw error
    }
    try files.sync(directory: versions(name))
    try files.removeTree(worn)
  }

  func write(_ record: AppRecord) throws(SystemError) {
    try files.replace(recordPath(record.name), record.encoded(), in: folder(record.name))
  }

  /// Deletes all versions of an app except these.
  func discardVersions(_ name: AppName, keeping kept: Set<AppVersionID>) throws(SystemError) {
    for entry in try Files.names(in: versions(name)).sorted() where !kept.contains(where: { $0.hex == entry }) {
      try files.removeTree("\(versions(name))/\(entry)")
    }
  }

  /// Deletes an app and all its files.
  func remove(_ name: AppName) throws(SystemError) {
    let away = try freshPartial("removed-\(name.text)")
    try files.rename(folder(name), away)
    // From here on the app is gone; its files are deleted now or at the next opening.
    try files.sync(directory: apps)
    try? files.removeTree(away)
  }

  /// An unused path in the folder for unfinished changes.
  private func freshPartial(_ label: String) throws(SystemError) -> String {
    let path = "\(partial)/\(label)"
    try files.removeTree(path)
    return path
  }

  private func writeVersion(_ image: AppImage, _ path: String) throws(SystemError) {
    try files.makeDirectory(path)
    for member in image.members { try files.write("\(path)/\(member.name)", member.bytes) }
    try files.sync(directory: path)
  }

  // MARK: Reading

  /// The files of a version, whose names and contents determine its identity.
  func readVersion(_ path: String) throws(SystemError) -> AppImage.Members {
    var members = AppImage.Members(
      module: try Files.readWhole("\(path)/app.wasm", limit: Self.fileBytesMax),
      manifest: try Files.readWhole("\(path)/manifest.json", limit: Self.fileBytesMax))
    for (name, member) in [("model.tflite", \AppImage.Members.model), ("icon_32.bmp", \.icon)]
    where Files.exists("\(path)/\(name)") {
      members[keyPath: member] = try Files.readWhole("\(path)/\(name)", limit: Self.fileBytesMax)
    }
    return members
  }

  func isSound(_ path: String, _ id: AppVersionID) -> Bool {
    guard let members = try? readVersion(path) else { return false }
    return members.id == id
  }

  static let fileBytesMax = 64 << 20
}
