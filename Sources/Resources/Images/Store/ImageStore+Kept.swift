import System

/// Snapshots that their holders use again after a reboot. Such a snapshot has an empty folder that names its purpose.
extension ImageStore {
  private func mark(_ holder: String, _ purpose: String) -> String {
    "\(store.folder.snapshot(of: holder))/kept-\(purpose)"
  }

  private func hold(of holder: String) -> Hold? { store.state.withLock { $0.holds.first { $0.holder.text == holder } } }

  public func keepSnapshot(of holder: String, for purpose: String) async throws(ImageError) {
    let mark = mark(holder, purpose)
    guard !Files.exists(mark), let hold = hold(of: holder) else { return }
    let result = await Thread.run(name: "image-keep") { [folder = store.folder] in
      Result { () throws(SystemError) in
        try Files.makeDirectory(mark, mode: 0o700)
        try folder.add(hold, isDurable: true)
        for path in [folder.snapshot(of: holder), folder.snapshots] { try Files.sync(directory: path) }
      }
    }
    try withDisk { () throws(SystemError) in try result.get() }
  }

  public func keptImage(of holder: String, for purpose: String) throws(ImageError) -> StoredImage? {
    guard Files.exists(mark(holder, purpose)), let hold = hold(of: holder) else { return nil }
    // Version 0.1.0 mounted it as volatile, and overlayfs refuses to mount that again while this exists.
    let volatile = store.folder.snapshot(of: holder) + "/work/work/incompat"
    if Files.exists(volatile) { try withDisk { () throws(SystemError) in try Files.removeTree(volatile) } }
    return try image(hold.digest, owner: hold.owner.text)
  }
}
