import Bytes
import DataItems
import DeviceRuntime

/// Keeps a radio within the airtime that each band allows in any hour, also across resets.
///
/// Flash has an upper bound of the last hour's airtime, so that few transmissions need a write. After a reset, that airtime
/// counts for another hour, unless the time of day shows that it is older. Times are milliseconds.
struct DutyCycle {
  private struct Entry {
    var band: Int
    var airtime: Int
    var expiresAt: UInt64
  }

  private static var recordName: [UInt8] { .text("sys.airtime") }
  private static var minute: UInt64 { 60_000 }
  /// An hour, and a minute more for a transmission that was still running.
  private static var lifetime: UInt64 { 61 * minute }
  /// The record counts airtime in this many parts of a band's limit.
  private static var shareCount: Int { 32 }
  /// The time after which a transmission renews the record, even if that has enough airtime.
  private static var recordInterval: UInt64 { 10 * minute }

  private let device: Device
  /// The limit of each band, or 0 if it has none.
  private let limits: [Int]
  /// The transmissions since the reset, added up by band and minute.
  private var entries: [Entry] = []
  /// The shares of each band from before the reset.
  private var earlierShares: [UInt8] = []
  /// The time of day at which those expire, or 0 if it is unknown.
  private var earlierExpiry: UInt64 = 0
  private var recordedShares: [UInt8] = []
  private var recordValidUntil: UInt64 = 0

  init(_ bands: [Band], on device: Device) {
    self.device = device
    limits = bands.map { $0.airtimeMax ?? 0 }
    var reader = ByteReader(device.kept(Self.recordName) ?? [])
    guard let expiry = try? reader.u64(), let shares = try? reader.bytes16(), shares.count == bands.count
    else { return }
    earlierExpiry = expiry
    earlierShares = shares
  }

  /// Returns the airtime that counts against a band's limit.
  func used(inBand band: Int, now: UInt64) -> Int {
    var total = 0
    if !earlierShares.isEmpty, !hasEarlierAirtimeExpired(now: now) {
      total = (Int(earlierShares[band]) * limits[band] + Self.shareCount - 1) / Self.shareCount
    }
    for entry in entries where entry.band == band && now < entry.expiresAt { total += entry.airtime }
    return total
  }

  func allows(_ airtime: Int, inBand band: Int, now: UInt64) -> Bool {
    limits[band] == 0 || used(inBand: band, now: now) + airtime <= limits[band]
  }

  /// Accounts for a transmission that is about to begin. If this throws, it must not take place.
  mutating func spend(_ airtime: Int, inBand band: Int, now: UInt64) throws(RadioError) {
    guard limits[band] > 0 else { return }
    guard allows(airtime, inBand: band, now: now) else { throw .dutyCycle }
    try record(airtime, inBand: band, now: now)
    entries.removeAll { $0.expiresAt <= now }
    let expiresAt = (now + UInt64(airtime)) / Self.minute * Self.minute + Self.lifetime
    if let index = entries.firstIndex(where: { $0.band == band && $0.expiresAt == expiresAt }) {
      entries[index].airtime += airtime
    } else {
      entries.append(Entry(band: band, airtime: airtime, expiresAt: expiresAt))
    }
  }

  private func hasEarlierAirtimeExpired(now: UInt64) -> Bool {
    if now >= Self.lifetime { return true }
    guard earlierExpiry > 0, let wallTime = device.wallTime else { return false }
    return wallTime >= earlierExpiry
  }

  /// Makes sure that the record in flash covers this transmission too.
  private mutating func record(_ airtime: Int, inBand band: Int, now: UInt64) throws(RadioError) {
    var shares: [UInt8] = []
    for index in limits.indices {
      let total = used(inBand: index, now: now) + (index == band ? airtime : 0)
      let limit = max(limits[index], 1)
      shares.append(UInt8(min((total * Self.shareCount + limit - 1) / limit, Self.shareCount)))
    }
    if now < recordValidUntil, shares[band] <= recordedShares[band] { return }
    var writer = ByteWriter()
    writer.put(device.wallTime.map { $0 + Self.recordInterval + Self.lifetime } ?? 0)
    writer.put16(shares)
    guard device.keep(Self.recordName, writer.bytes) else { throw .storage }
    recordedShares = shares
    recordValidUntil = now + Self.recordInterval
  }
}
