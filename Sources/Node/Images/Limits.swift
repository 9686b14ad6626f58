/// What no real image needs, so that a hostile one cannot fill the machine.
enum Limits {
  /// Uncompressed bytes for each compressed one. Layers shrink to a half or a tenth; only zeros shrink to a thousandth.
  static let inflationMax = 200
  /// Uncompressed bytes that are allowed however small the layer is, for instance for a prepared disk full of zeros.
  static let inflationFloor = 4 << 30
  /// Entries of a layer. Images with whole distributions or machine learning have up to a million.
  static let entriesMax = 3_000_000
  /// What an entry counts for the disk quota beside its contents: its inode, and half a block on average.
  static let entryBytes = 2560
  /// Folders above a file. Dependencies of JavaScript, the deepest in practice, nest to about 60.
  static let depthMax = 256
  /// Symbolic links in one path: as many as Linux follows (path_resolution(7)).
  static let linksMax = 40
  /// Files that are looked up to stack the layers of an image: some seconds of work.
  static let lookUpsMax = 1_000_000
  /// Indexes that are read to find an image. Some tools put one inside another.
  static let indexesMax = 16
  /// Layers of an image: as many as overlayfs stacks.
  static let layersMax = 500
  /// A manifest; registries take 4 MiB.
  static let manifestBytesMax = 4 << 20
  /// A configuration, whose history grows with each build step; 100 kB is much.
  static let configurationBytesMax = 4 << 20
  /// All documents of an archive, which stay in memory until it is read.
  static let documentsBytesMax = 64 << 20
}
