import Signing
import AppFormat
import AppSigning
import Crypto
import JSON

/// Packages and keys.
public enum Packaging {
  /// Optional package members besides the module.
  public struct Extras: Sendable {
    /// A manifest to use instead of the module's, in JSON or the older TOML format.
    public var manifest: [UInt8]?
    public var model: [UInt8]?
    public var icon: [UInt8]?

    public init(manifest: [UInt8]? = nil, model: [UInt8]? = nil, icon: [UInt8]? = nil) {
      self.manifest = manifest
      self.model = model
      self.icon = icon
    }
  }

  /// Packages a module; an existing package is kept except for the members in `extras`. Signatures that no longer match
  /// are dropped.
  ///
  /// - Parameter path: path of the bytes, for error messages.
  public static func pack(_ bytes: [UInt8], path: String, _ extras: Extras = Extras()) throws(ProjectError)
    -> AppPackage
  {
    do throws(AppFormatError) {
      var package: AppPackage
      if bytes.starts(with: [0x1F, 0x8B]) {
        package = try AppPackage(bytes, unpackedBytesMax: AppPackage.largeBytesMax)
      } else {
        let outline = try ModuleOutline(bytes)
        let section = outline.custom(AppManifest.sectionName)
        package = AppPackage(module: bytes, manifest: section.map { Array(bytes[$0.contents]) } ?? [])
      }
      let signed = package.signedBytes
      if let manifest = extras.manifest {
        package.manifest =
          manifest.first == UInt8(ascii: "{") ? manifest : JSON.object(try LegacyManifest(manifest).json).bytes()
        // The embedded manifest applies when the app runs, so that both must be the same.
        package.module = try AppManifest.embed(package.manifest, in: package.module)
      }
      if let model = extras.model { package.model = model }
      if let icon = extras.icon { package.icon = icon }
      if package.signedBytes != signed { package.signatures = [] }
      guard !package.manifest.isEmpty else { throw .missingMember("manifest; add one with --manifest FILE") }
      if try AppManifest(json: package.manifest, bytesMax: AppManifest.packageBytesMax).name.isEmpty {
        throw .manifestField("name", wanted: "a name")
      }
      return package
    } catch {
      throw .format(path: path, error)
    }
  }

  /// Signs with a key from a PEM file.
  public static func sign(_ package: inout AppPackage, keyPath: String) throws(ProjectError) {
    let key = try key(keyPath)
    do throws(SigningError) { try package.sign(with: key) } catch { throw .signing(error) }
  }

  /// Reads a private key from a PEM file.
  public static func key(_ path: String) throws(ProjectError) -> PrivateKey {
    let key: PrivateKey?
    do throws(CryptoError) { key = try PrivateKey.load(path) } catch { throw .key(path: path, error) }
    guard let key else { throw .project(path: path, reason: "no such key; create one with `aether app keygen`") }
    return key
  }

  /// The contents of the `.akpkg` file.
  public static func packed(_ package: AppPackage, path: String) throws(ProjectError) -> [UInt8] {
    do throws(AppFormatError) { return try package.packed(unpackedBytesMax: AppPackage.largeBytesMax) } catch {
      throw .format(path: path, error)
    }
  }

  /// Generates a key pair: the private key at the path, readable by its owner only, the public one next to it with the
  /// extension `.pub`.
  ///
  /// - Returns: the path of the public key.
  @discardableResult
  public static func makeKey(_ algorithm: KeyAlgorithm, at path: String) throws(ProjectError) -> String {
    let publicPath = "\(path).pub"
    for path in [path, publicPath] where Disk.isThere(path) { throw .exists(path) }
    let text: String
    do throws(CryptoError) {
      let key = try PrivateKey.generate(algorithm)
      try key.store(path)
      text = try key.publicKey.pem()
    } catch {
      throw .key(path: path, error)
    }
    try Disk.write(Array(text.utf8), to: publicPath, isNew: true)
    return publicPath
  }
}
