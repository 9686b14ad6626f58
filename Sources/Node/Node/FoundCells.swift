import Glibc
import Linux
import System

/// The records of the cells that an earlier runtime has left behind.
///
/// They are all read before any cell is touched. Adoption ends the cells and processes that have no record, so a record
/// that merely cannot be read must not be taken for a missing one.
struct FoundCells {
  /// The cells with a valid record, ordered by id.
  private(set) var recorded: [(configuration: CellConfiguration, processes: [ProcessConfiguration])] = []
  /// The ids of cells without a valid record, whose daemon died while it created or removed them.
  private(set) var incomplete: [String] = []
  /// The ids of cells that no longer run and whose record cannot be read at present. Their files are kept.
  private(set) var unreadable: [String] = []
  /// The ids of the cells that have a directory for sockets, whether they have a record or not.
  let withRunDirectory: [String]

  /// - Throws: `unreadable` if a list of cells cannot be read, or a record of a cell that may still run.
  init(in directories: NodeDirectories) throws(NodeError) {
    withRunDirectory = try Self.names(in: directories.runCells)
    for id in try Self.names(in: directories.cells).sorted() { try read(id, in: directories) }
  }

  /// Reads the records of one cell, and adds it to ``recorded``, ``incomplete`` or ``unreadable``.
  private mutating func read(_ id: String, in directories: NodeDirectories) throws(NodeError) {
    let path = directories.configuration(id)
    let bytes: [UInt8]
    do throws(SystemError) { bytes = try Files.read(path) } catch {
      if Self.isAbsent(path, after: error) { return incomplete.append(id) }
      if Self.mayRun(id, in: directories) { throw Self.failure(path, error) }
      return unreadable.append(id)
    }
    guard let configuration = CellConfiguration(bytes: bytes), configuration.id == id else {
      if Self.mayRun(id, in: directories) { throw .unreadable(path: path, reason: "it is not the record of this cell") }
      // Records are not synced, so a crash of the host can leave them empty.
      return incomplete.append(id)
    }
    // Adoption ends a cell whose supervisor it cannot reach through this directory.
    do throws(SystemError) { _ = try FileDescriptor.directory(directories.runCell(id)) } catch {
      guard Self.isAbsent(directories.runCell(id), after: error) else {
        throw Self.failure(directories.runCell(id), error)
      }
    }
    var processes: [ProcessConfiguration] = []
    do throws(NodeError) { processes = try Self.processes(in: directories.processes(id)) } catch {
      if Self.mayRun(id, in: directories) { throw error }
    }
    recorded.append((configuration, processes))
  }

  private static func processes(in directory: String) throws(NodeError) -> [ProcessConfiguration] {
    try names(in: directory).filter { $0.hasSuffix(".json") }.map { name throws(NodeError) in
      let path = "\(directory)/\(name)"
      let bytes: [UInt8]
      do throws(SystemError) { bytes = try Files.read(path) } catch { throw failure(path, error) }
      guard let process = ProcessConfiguration(bytes: bytes) else {
        throw .unreadable(path: path, reason: "it is not the record of a process")
      }
      return process
    }
  }

  /// Returns whether a cell may still be running. It is `false` only if its supervisor is known to be gone.
  private static func mayRun(_ id: String, in directories: NodeDirectories) -> Bool {
    do throws(SystemError) {
      let directory = try FileDescriptor.directory(directories.runCell(id))
      _ = try MessageSocket.connected(in: directory, name: "init.sock")
      return true
    } catch {
      return error.errno != ECONNREFUSED && !isAbsent(directories.runCell(id) + "/init.sock", after: error)
    }
  }

  /// Lists a directory. One that does not exist is empty.
  private static func names(in directory: String) throws(NodeError) -> [String] {
    do throws(SystemError) { return try Files.names(in: directory) } catch {
      guard isAbsent(directory, after: error) else { throw failure(directory, error) }
      return []
    }
  }

  /// Returns whether an error means that nothing is at a path. A dangling link on the way, such as one to a disk that is
  /// not mounted, gives the same error.
  private static func isAbsent(_ path: String, after error: SystemError) -> Bool {
    guard error.errno == ENOENT else { return false }
    var nearest = path
    var status = stat()
    while lstat(nearest, &status) != 0 {
      guard errno == ENOENT else { return false }
      guard let slash = nearest.lastIndex(of: "/"), slash != nearest.startIndex else { return true }
      nearest = String(nearest[..<slash])
    }
    return access(nearest, F_OK) == 0
  }

  private static func failure(_ path: String, _ error: SystemError) -> NodeError {
    .unreadable(path: path, reason: SystemError.message(errno: error.errno))
  }
}
