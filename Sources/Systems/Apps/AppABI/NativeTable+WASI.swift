import AppFormat

/// WASI preview 1, the interface that standard toolchains compile programs for. Not part of ``NativeTable/functions``,
/// since those toolchains bring their own declarations.
extension NativeTable {
  public static let wasiModule = "wasi_snapshot_preview1"

  /// Every function of preview 1 (witx/wasi_snapshot_preview1.witx). Buffer lists are passed as an address and a count.
  public static let wasi: [NativeFunction] = wasiProgram + wasiDescriptors + wasiPaths + wasiSockets

  private static let reading: CapabilitySet = [.fsRead, .storageRead]
  private static let writing: CapabilitySet = [.fsWrite, .storageWrite]

  private static var wasiProgram: [NativeFunction] {
    let row = Row(module: wasiModule, family: .wasi)
    return [
      row("args_get", "pointers:u texts:u", "Arguments."),
      row("args_sizes_get", "count[4]= bytes[4]=", "Number of arguments, and their total bytes with NULs."),
      row("environ_get", "pointers:u texts:u", "The environment."),
      row("environ_sizes_get", "count[4]= bytes[4]=", "Number of variables, and their total bytes with NULs."),
      row("clock_res_get", "clock:u resolution[8]=", "Nanoseconds."),
      row("clock_time_get", "clock:u precision:l time[8]=", "Nanoseconds."),
      row("poll_oneoff", "subscriptions:u events:u count:u happened[4]=", "Waits for clocks and descriptors."),
      row("proc_exit", "code", gives: .nothing, "Ends the program."),
      row("proc_raise", "signal", support: .notBuilt, "Signals are not supported."),
      row("random_get", "into[]=", "Random bytes."),
      row("sched_yield", "", "Yields to other threads."),
    ]
  }

  private static var wasiDescriptors: [NativeFunction] {
    let row = Row(module: wasiModule, family: .wasi)
    let change = Row(module: wasiModule, family: .wasi, capabilities: writing)
    return [
      row("fd_advise", "fd offset:l length:l advice", "The advice is ignored."),
      change("fd_allocate", "fd offset:l length:l", "Extends a file to at least this length."),
      row("fd_close", "fd", "Closes the descriptor."),
      change("fd_datasync", "fd", "Writes a file's data to disk."),
      row("fd_fdstat_get", "fd status[24]=", "Type, flags and rights of a descriptor."),
      row("fd_fdstat_set_flags", "fd flags", "Sets whether writes append."),
      row("fd_fdstat_set_rights", "fd base:l inheriting:l", "Removes rights from a descriptor."),
      row("fd_filestat_get", "fd status[64]=", "Type, size and times of a file."),
      change("fd_filestat_set_size", "fd size:l", "Truncates or extends a file."),
      change("fd_filestat_set_times", "fd accessed:l modified:l flags", "Sets a file's times."),
      row("fd_pread", "fd buffers:u count:u offset:l bytes[4]=", "Reads at an offset."),
      row("fd_prestat_get", "fd status[8]=", "Whether the descriptor is the app's own folder."),
      row("fd_prestat_dir_name", "fd name[]=", "The name of that folder."),
      row("fd_pwrite", "fd buffers:u count:u offset:l bytes[4]=", "Writes at an offset: all bytes, or none."),
      row("fd_read", "fd buffers:u count:u bytes[4]=", "Reads; 0 bytes at the end."),
      row("fd_readdir", "fd into[]= cookie:l bytes[4]=", needs: reading, "Lists a folder."),
      row("fd_renumber", "fd to", "Renumbers a descriptor."),
      row(
        "fd_seek", "fd distance:l whence place[8]=",
        "Seeks from the start (0), the current position (1) or the end (2)."),
      change("fd_sync", "fd", "Writes a file to disk."),
      row("fd_tell", "fd place[8]=", "The current position."),
      row("fd_write", "fd buffers:u count:u bytes[4]=", "Writes; to a file all bytes, or none."),
    ]
  }

  private static var wasiPaths: [NativeFunction] {
    let row = Row(module: wasiModule, family: .wasi, capabilities: writing)
    return [
      row("path_create_directory", "fd path[]", "Creates a folder."),
      row("path_filestat_get", "fd lookup path[] status[64]=", needs: reading, "As fd_filestat_get."),
      row("path_filestat_set_times", "fd lookup path[] accessed:l modified:l flags", "Sets a file's times."),
      row("path_link", "fd lookup path[] to_fd to_path[]", support: .refused, "Hard links are not supported."),
      row(
        "path_open", "fd lookup path[] flags rights:l inheriting:l mode opened[4]=", needs: reading.union(writing),
        "Opens a file or a folder."),
      row("path_readlink", "fd path[] into[]= bytes[4]=", needs: reading, "There are no symbolic links."),
      row("path_remove_directory", "fd path[]", "Deletes an empty folder."),
      row("path_rename", "fd path[] to_fd to_path[]", "Moves or renames a file or a folder."),
      row("path_symlink", "target[] fd path[]", support: .refused, "Symbolic links are not supported."),
      row("path_unlink_file", "fd path[]", "Deletes a file."),
    ]
  }

  private static var wasiSockets: [NativeFunction] {
    let row = Row(module: wasiModule, family: .wasi)
    return [
      row("sock_accept", "fd flags accepted[4]=", "Sockets are not supported."),
      row("sock_recv", "fd buffers:u count:u flags bytes[4]= about[2]=", "Sockets are not supported."),
      row("sock_send", "fd buffers:u count:u flags bytes[4]=", "Sockets are not supported."),
      row("sock_shutdown", "fd how", "Sockets are not supported."),
    ]
  }
}

/// Error numbers of WASI preview 1 (witx/typenames.witx, errno).
public enum WASIErrno {
  public static let success: Int32 = 0
  /// The descriptor lacks the rights.
  public static let notCapable: Int32 = 76

  /// From a Linux error number; any that no function here returns become EIO.
  public static func number(linux errno: Int32) -> Int32 {
    switch errno {
    case 0: success
    case 1: 63  // EPERM
    case 2: 44  // ENOENT
    case 9: 8  // EBADF
    case 11: 6  // EAGAIN
    case 12: 48  // ENOMEM
    case 13: 2  // EACCES
    case 14: 21  // EFAULT
    case 16: 10  // EBUSY
    case 17: 20  // EEXIST
    case 18: notCapable  // EXDEV, as from openat2 with RESOLVE_BENEATH
    case 19: 43  // ENODEV
    case 20: 54  // ENOTDIR
    case 21: 31  // EISDIR
    case 22: 28  // EINVAL
    case 24: 33  // EMFILE
    case 27: 22  // EFBIG
    case 28: 51  // ENOSPC
    case 29: 70  // ESPIPE
    case 36: 37  // ENAMETOOLONG
    case 38: 52  // ENOSYS
    case 39: 55  // ENOTEMPTY
    case 84: 25  // EILSEQ
    case 88: 57  // ENOTSOCK
    case 95: 58  // ENOTSUP
    default: 29  // EIO
    }
  }
}
