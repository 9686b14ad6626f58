import CRocksDB

/// Options for opening a database. The defaults limit memory to about 100 MiB and info logs to 3 MiB.
public struct DatabaseOptions: Sendable {
  /// The column families in addition to `default`, which always exists and is the first one.
  public var columnFamilies: [String]
  public var createsIfMissing = true
  /// Opens the database without locking or writing.
  public var isReadOnly = false
  /// Size of the block cache in bytes.
  public var blockCacheBytes = 32 << 20
  /// Maximum size of one column family's memtable before it is flushed.
  public var writeBufferBytes = 8 << 20
  /// Maximum size of all memtables together.
  public var writeBufferTotalBytes = 48 << 20
  /// Size of the write-ahead log above which the oldest memtables are flushed.
  public var walBytesMax: UInt64 = 64 << 20
  /// Maximum number of open files.
  public var openFilesMax: Int32 = 256
  /// Number of threads for flushes and compactions.
  public var backgroundJobs: Int32 = 2
  /// Maximum size of one info log file (`LOG`).
  public var messageFileBytes = 1 << 20
  /// Number of info log files to keep.
  public var messageFiles = 3

  public init(columnFamilies: [String] = []) { self.columnFamilies = columnFamilies }

  /// Creates the options of the C API, which the caller must destroy.
  func makeHandle() -> OpaquePointer? {
    let options = rocksdb_options_create()
    rocksdb_options_set_create_if_missing(options, createsIfMissing ? 1 : 0)
    rocksdb_options_set_create_missing_column_families(options, createsIfMissing ? 1 : 0)
    rocksdb_options_set_paranoid_checks(options, 1)
    // An incomplete last record is the result of a crash and was never acknowledged; any other damage must be reported,
    // not skipped (RocksDB wiki, "WAL Recovery Modes": kTolerateCorruptedTailRecords).
    rocksdb_options_set_wal_recovery_mode(options, Int32(rocksdb_tolerate_corrupted_tail_records_recovery))
    rocksdb_options_set_write_buffer_size(options, writeBufferBytes)
    rocksdb_options_set_db_write_buffer_size(options, writeBufferTotalBytes)
    rocksdb_options_set_max_total_wal_size(options, walBytesMax)
    rocksdb_options_set_max_open_files(options, openFilesMax)
    rocksdb_options_set_max_background_jobs(options, backgroundJobs)
    rocksdb_options_set_max_log_file_size(options, messageFileBytes)
    rocksdb_options_set_keep_log_file_num(options, messageFiles)
    // Only fatal messages: Debian's build aborts when it cannot write a warning, such as one about the full disk.
    rocksdb_options_set_info_log_level(options, 4)
    rocksdb_options_set_stats_dump_period_sec(options, 0)
    rocksdb_options_set_stats_persist_period_sec(options, 0)
    rocksdb_options_set_compression(options, Int32(rocksdb_lz4_compression))
    rocksdb_options_set_level_compaction_dynamic_level_bytes(options, 1)
    let table = rocksdb_block_based_options_create()
    let cache = rocksdb_cache_create_lru(blockCacheBytes)
    rocksdb_block_based_options_set_block_cache(table, cache)
    rocksdb_block_based_options_set_cache_index_and_filter_blocks(table, 1)
    // The cache has shards of 512 KiB. The whole index of a large file fits into none, and would be read for each key.
    rocksdb_block_based_options_set_index_type(
      table, Int32(rocksdb_block_based_table_index_type_two_level_index_search))
    rocksdb_block_based_options_set_partition_filters(table, 1)
    rocksdb_block_based_options_set_filter_policy(table, rocksdb_filterpolicy_create_bloom_full(10))
    rocksdb_options_set_block_based_table_factory(options, table)
    rocksdb_cache_destroy(cache)
    rocksdb_block_based_options_destroy(table)
    return options
  }
}

/// A column family; valid only for the database that returned it.
public struct ColumnFamily: Sendable, Hashable {
  let index: Int
}
