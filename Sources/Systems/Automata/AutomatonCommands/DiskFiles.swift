import AutomatonFiles
import AutomatonTools
import Client
import Model

/// Gives the files of this machine to code that also runs where there are none.
enum DiskFiles {
  /// - Throws: the reason why a file could not be read, or else what `body` throws.
  static func reading<Result>(_ body: (FileReader) throws(RefusedInput) -> Result) throws -> Result {
    var unreadable: APIError?
    do {
      return try body { path, sizeMax throws(RefusedInput) in
        do throws(APIError) { return try File.read(path, sizeMax: sizeMax ?? File.sizeMax) ?? [] } catch {
          unreadable = error
          throw RefusedInput(text: error.message)
        }
      }
    } catch {
      if let unreadable { throw unreadable }
      throw error
    }
  }
}

extension AutomatonDocuments {
  init(_ path: String) throws { self.init(try File.read(path) ?? [], path) }

  init(_ bytes: [UInt8], _ path: String) { self.init(bytes, path, access: .disk(folder: FileAccess.folder(of: path))) }
}

extension AutomatonReport {
  init(_ bytes: [UInt8], _ path: String, options: LoadOptions, lints: Bool) {
    self.init(AutomatonDocuments(bytes, path), options: options, lints: lints)
  }
}
