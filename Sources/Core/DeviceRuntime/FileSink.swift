import Bytes
import DataItems
import DeviceProtocol
import Flash

/// Takes a transfer with `{purpose: "file", name}`. The file appears when all of it has arrived.
final class FileSink: TransferSink {
  let name: [UInt8]
  private let files: FlashFiles
  private var writer: FlashFileWriter?
  private var expected: [UInt8] = []
  private var digest = SHA256()

  init(_ name: [UInt8], in files: FlashFiles) {
    self.name = name
    self.files = files
  }

  /// - Returns: `nil` if users may write a file of that name.
  static func refusal(of name: [UInt8]) -> Outcome? {
    guard name.isEmpty || name.starts(with: [UInt8].text("sys.")) else { return nil }
    return .refused(.invalidMessage, "the name of a file must not be empty or begin with sys.")
  }

  func begin(size: Int, sha256: [UInt8]) -> Outcome {
    if let refusal = Self.refusal(of: name) { return refusal }
    if let writer, sha256 == expected, writer.size <= size { return .done(.integer(Int64(writer.size))) }
    abort()
    (expected, digest) = (sha256, SHA256())
    do throws(StorageError) { writer = try files.create(name, size: size) } catch { return Outcome(error) }
    return .done(.integer(0))
  }

  func write(_ bytes: [UInt8]) -> Outcome {
    digest.update(bytes)
    do throws(StorageError) { try writer?.append(bytes) } catch {
      abort()
      return Outcome(error)
    }
    return .done([:])
  }

  func finish() -> Outcome {
    defer { writer = nil }
    guard let writer, digest.finish() == expected else {
      return .refused(.invalidMessage, "the bytes do not have this sha256")
    }
    do throws(StorageError) { try writer.commit() } catch { return Outcome(error) }
    return .done([:])
  }

  func abort() { writer = nil }
}

extension Device {
  /// - Returns: `nil` if users may write a file of that name.
  public static func refusal(ofFile name: [UInt8]) -> Outcome? { FileSink.refusal(of: name) }
}
