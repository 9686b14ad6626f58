import Bytes
import DataItems
import Flash

/// Randomness for chips without a source of it: a secret that is written at provisioning, and a count of the starts.
///
/// It has sectors of its own, so that neither full nor erased storage makes a count repeat.
public struct StoredSeed {
  private let store: FlashSettings

  public static func region(behind layout: FlashLayout) -> FlashRegion { layout.seed }

  public init(_ flash: any Flash, _ layout: FlashLayout) throws(StorageError) {
    store = try FlashStorage(flash, layout.seed).secrets
  }

  private var secret: [UInt8]? { store[.text("seed")] }
  public var isProvisioned: Bool { secret != nil }

  /// Mixes bytes into the secret, so that known bytes do not weaken it.
  public func add(_ bytes: [UInt8]) throws(StorageError) {
    try store.set(.text("seed"), SHA256.digest((secret ?? []) + bytes))
  }

  /// 32 bytes that were never given before: the count is in flash before they are.
  public func nextKey() throws(StorageError) -> [UInt8] {
    let count = [UInt8].digits((store[.text("starts")]?.decimal ?? 0) + 1)
    try store.set(.text("starts"), count)
    return SHA256.digest(.text("key % %", count, secret ?? []))
  }
}
