import AppFormat

extension NativeTable {
  /// Files in the app's own folder, which no path can leave, and its settings.
  static var storage: [NativeFunction] {
    let storage = Row(family: .storage, capabilities: [.storageRead], rate: .storage)
    let files = Row(family: .files, capabilities: [.fsRead], rate: .storage)
    let settings = Row(family: .settings, capabilities: [.settings], rate: .storage)
    let either: CapabilitySet = [.storageRead, .storageWrite]
    let any: CapabilitySet = [.fsRead, .fsWrite]
    // Closing is not rate limited: a refused close would leak the handle.
    let closeStorage = Row(family: .storage, capabilities: either)
    let closeFile = Row(family: .files, capabilities: any)
    return [
      storage(
        "storage_open", "path$ mode", needs: either,
        "Mode 0 read, 1 write (truncates), 2 append, 3 read and write (truncates); writing needs storage.write."),
      storage("storage_read", "file into[]=", "Returns the number of bytes; 0 at the end."),
      storage(
        "storage_write", "file data[]", needs: [.storageWrite],
        "Returns the number of bytes; −ENOSPC if the quota is used up."),
      closeStorage("storage_close", "file", gives: .nothing, "Closes the file."),
      storage("storage_delete", "path$", needs: [.storageWrite], "Deletes a file."),
      storage(
        "storage_list", "path$ into[]=",
        "Names, one a line, folders with a trailing /; as many whole lines as fit, NUL-terminated. Returns the bytes with the NUL."
      ),

      files(
        "fs_open", "path$ flags", needs: any,
        "Flags 0 read, 1 write, 2 append, 4 both, 8 create, 16 truncate; writing needs fs.write."),
      closeFile("fs_close", "file", "Closes the file."),
      files("fs_read", "file into[]=", "Returns the number of bytes; 0 at the end."),
      files(
        "fs_write", "file data[]", needs: [.fsWrite], "Returns the number of bytes; −ENOSPC if the quota is used up."),
      files(
        "fs_seek", "file offset whence", needs: any,
        "Seeks from the start (0), the current position (1) or the end (2)."),
      files("fs_tell", "file", needs: any, "The current position."),
      files(
        "fs_stat", "path$ status[16]=",
        "Size (32 bits), type (0 file, 1 folder), 3 reserved bytes, modification time (64 bits, ms)."),
      files("fs_unlink", "path$", needs: [.fsWrite], "Deletes a file or an empty folder."),
      files("fs_mkdir", "path$", needs: [.fsWrite], "Creates a folder."),
      files("fs_readdir", "path$ into[]=", "As storage_list, but returns the number of names."),

      settings(
        "settings_get", "key$ into[]=", "The value, NUL-terminated; −ENOENT if it is not set."
      ),
      settings("settings_set", "key$ value$", "Stored for this app only; survives restarts."),
      settings("settings_delete", "key$", "−ENOENT if it is not set."),
    ]
  }
}
