import Bytes
import Crypto
import JSON

/// The certificates that a daemon issued on request, and those that were revoked. A value without I/O.
///
/// A certificate is valid unless it is revoked here, so that several daemons can share an authority.
public struct IssuedCertificates: Sendable, Equatable {
  public static let countMax = 200_000
  static let format: Int64 = 1
  /// For certificates of others: the end of the year 9999, the latest time in a certificate.
  static let unknownExpiry = UnixTime(253_402_300_799)

  public struct Entry: Sendable, Equatable {
    /// Hexadecimal, in lower case.
    public var serial: String
    /// The holder as a user, such as `ada` or `node/worker-1`; empty for a certificate that another daemon issued.
    public var holder: String
    public var createdAt: UnixTime
    public var expiresAt: UnixTime
    public var revokedAt: UnixTime?
  }

  private var bySerial: [String: Entry] = [:]

  public init() {}

  /// What is valid, sorted by holder.
  public func valid(at now: UnixTime) -> [Entry] {
    bySerial.values.filter { $0.revokedAt == nil && $0.expiresAt >= now }
      .sorted { ($0.holder, $0.expiresAt, $0.serial) < ($1.holder, $1.expiresAt, $1.serial) }
  }

  /// `nil` for a certificate that is not revoked, whoever issued it.
  public func revocation(of serial: String) -> UnixTime? { bySerial[serial]?.revokedAt }

  mutating func add(
    _ certificate: Certificate, holder: String, now: UnixTime, retention: ExpiredRetention
  ) throws(IdentityError) {
    bySerial = bySerial.filter { !retention.isOver(forExpiry: $0.value.expiresAt, now: now) }
    guard bySerial.count < IssuedCertificates.countMax else {
      throw .invalidArgument(
        field: "name",
        reason: "the maximum of \(IssuedCertificates.countMax) certificates is reached; "
          + "issue them for a shorter time, or wait until some have expired")
    }
    bySerial[certificate.serialHex] = Entry(
      serial: certificate.serialHex, holder: holder, createdAt: now, expiresAt: certificate.notAfter)
  }

  /// Revokes all certificates of a holder. That includes expired ones, which a corrected clock could make valid again.
  ///
  /// - Returns: how many of them were valid, or `nil` if the holder had none to revoke.
  mutating func revoke(holder: String, now: UnixTime) -> Int? {
    let held = bySerial.values.filter { $0.holder == holder && $0.revokedAt == nil }
    guard !holder.isEmpty, !held.isEmpty else { return nil }
    for entry in held { bySerial[entry.serial]?.revokedAt = now }
    return held.count { $0.expiresAt >= now }
  }

  /// Revokes the certificates of a holder, or one certificate.
  ///
  /// - Parameter text: the holder, or a serial number (``serial(_:)``), which may be one that another authority issued.
  /// - Returns: how many were revoked.
  mutating func revoke(_ text: String, now: UnixTime) throws(IdentityError) -> Int {
    if let count = revoke(holder: text, now: now) { return count }
    guard let serial = IssuedCertificates.serial(text) else { throw .noCertificate(text) }
    if bySerial[serial]?.revokedAt != nil { return 0 }
    var entry =
      bySerial[serial]
      ?? Entry(serial: serial, holder: "", createdAt: now, expiresAt: IssuedCertificates.unknownExpiry)
    entry.revokedAt = now
    bySerial[serial] = entry
    return 1
  }

  /// A serial number as `openssl`, browsers or `aether pki inspect` write it, in the form that is used here; `nil` for
  /// anything else.
  ///
  /// Short numbers need the prefix `0x`: `ada` is a name.
  public static func serial(_ text: String) -> String? {
    let isMarked = text.lowercased().hasPrefix("0x")
    var digits = text.dropFirst(isMarked ? 2 : 0).filter { $0 != ":" }
    guard isMarked || digits.utf8.count >= 16 else { return nil }
    if !digits.utf8.count.isMultiple(of: 2) { digits = "0" + digits }
    guard (2...64).contains(digits.utf8.count), let bytes = try? Hex.decode(digits) else { return nil }
    let significant = bytes.drop { $0 == 0 }
    return significant.isEmpty ? "00" : Hex.encode(Array(significant))
  }
}

extension IssuedCertificates {
  var json: JSON {
    [
      "format": .integer(IssuedCertificates.format),
      "certificates": .array(
        bySerial.values.sorted { $0.serial < $1.serial }.map { entry in
          var item: JSONObject = [
            "serial": .string(entry.serial), "holder": .string(entry.holder),
            "createdAt": .integer(entry.createdAt.seconds), "expiresAt": .integer(entry.expiresAt.seconds),
          ]
          if let revokedAt = entry.revokedAt { item["revokedAt"] = .integer(revokedAt.seconds) }
          return .object(item)
        }),
    ]
  }

  /// - Throws: `malformedCertificates` for anything that ``json`` does not write.
  init(_ json: JSON) throws(IdentityError) {
    guard let format = json["format"]?.integerValue else { throw .malformedCertificates("it has no format") }
    guard format == IssuedCertificates.format else {
      throw .malformedCertificates("its format is \(format); this version supports \(IssuedCertificates.format)")
    }
    for item in json["certificates"]?.arrayValue ?? [] {
      guard let serial = item["serial"]?.stringValue, bySerial[serial] == nil,
        let holder = item["holder"]?.stringValue, let createdAt = item["createdAt"]?.integerValue,
        let expiresAt = item["expiresAt"]?.integerValue
      else { throw .malformedCertificates("it has a certificate without a serial number, or a duplicate one") }
      bySerial[serial] = Entry(
        serial: serial, holder: holder, createdAt: UnixTime(createdAt), expiresAt: UnixTime(expiresAt),
        revokedAt: item["revokedAt"]?.integerValue.map { UnixTime($0) })
    }
  }
}
