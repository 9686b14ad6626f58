#if !hasFeature(Embedded)
  import Glibc

  extension FileAccess {
    /// Files on disk, relative to a folder. Paths may lead out of it: a document may refer to any file that its user can
    /// read.
    public static func disk(folder: String) -> FileAccess {
      FileAccess { path in
        path.hasPrefix("/") || folder.isEmpty ? readFile(path) : readFile(folder + "/" + path)
      }
    }

    private static func readFile(_ path: String) -> Content {
      let descriptor = open(path, O_RDONLY | O_CLOEXEC)
      guard descriptor >= 0 else {
        return errno == ENOENT || errno == ENOTDIR ? .missing : .failed(String(cString: strerror(errno)))
      }
      defer { close(descriptor) }
      var bytes: [UInt8] = []
      var chunk = [UInt8](repeating: 0, count: 65_536)
      while true {
        let count = Glibc.read(descriptor, &chunk, chunk.count)
        if count < 0, errno == EINTR { continue }
        guard count >= 0 else { return .failed(String(cString: strerror(errno))) }
        if count == 0 { return .bytes(bytes) }
        bytes += chunk[..<count]
        guard bytes.count <= sizeMax else { return .failed("it is larger than \(sizeMax) bytes") }
      }
    }
  }
#endif
