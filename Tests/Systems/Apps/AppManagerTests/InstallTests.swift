import Signing
import Compression
import AppFormat
import AppSigning
import Bytes
import Crypto
import PythonPeer
import Testing

@testable import AppManager

@Suite struct InstallTests {
  private func error(_ body: () throws -> Void) -> AppError? {
    do {
      try body()
      return nil
    } catch { return error as? AppError }
  }

  @Test func largeModulesAreAccepted() throws {
    let large = try module() + [0, 0x80, 0x80, 0x80, 3, 1, 0x61] + [UInt8](repeating: 1, count: (6 << 20) - 2)
    #expect(try AppImage(large, rules: rules()).requested.isEmpty)
  }

  @Test func namesComeFromTheArgumentTheManifestOrTheBytes() throws {
    #expect(try AppImage(demo("1.0"), name: "other", rules: rules()).name.text == "other")
    #expect(try AppImage(demo("1.0"), rules: rules()).name.text == "demo")
    let bare = try module()
    let digits = String(Compression.crc32(bare), radix: 16)
    #expect(
      try AppImage(bare, rules: rules()).name.text == "app_" + String(repeating: "0", count: 8 - digits.count) + digits)
    var long = try module()
    long += [0, 0x84, 2, 1, 0x61] + [UInt8](repeating: 1, count: 258)
    #expect(
      try AppImage(long, rules: rules()).name.text.hasSuffix(
        String(Compression.crc32(Array(long[..<256])), radix: 16)))
    for wrong in [
      "", ".", "..", ".hidden", "a/b", "a\\b", "a\nb", " a", "a ", "a*", "x+y", "#", String(repeating: "n", count: 32),
    ] {
      #expect(AppName(wrong) == nil)
      #expect(error { _ = try AppImage(demo("1.0"), name: wrong, rules: rules()) } == .invalidName(wrong))
    }
    for right in ["a", "akira_shell", "Hello World", "ümlaut", "a.b-c", String(repeating: "n", count: 31)] {
      #expect(AppName(right)?.text == right)
    }
  }

  @Test func anEmbeddedManifestReplacesAnyOther() throws {
    let sidecar = Array(#"{"name":"side","capabilities":["network.use"]}"#.utf8)
    let inside = try AppImage(module(#"{"capabilities":["timer"]}"#), sidecar: sidecar, rules: rules())
    #expect(inside.requested == [.timer] && inside.isManifestEmbedded && inside.manifest.name.isEmpty)
    let beside = try AppImage(module(), sidecar: sidecar, rules: rules())
    #expect(beside.requested == [.network] && !beside.isManifestEmbedded && beside.name.text == "side")
    let none = try AppImage(module(), rules: rules())
    #expect(none.requested.isEmpty && none.warning == nil)
  }

  @Test func refusalsHaveTheErrorNumbersOfAkiraOS() throws {
    var small = try rules()
    small.moduleBytesMax = 20
    let cases: [(Int32, () throws -> Void)] = [
      (-22, { _ = try AppImage([], rules: rules()) }),
      (-22, { _ = try AppImage([0, 0x61, 0x73], rules: rules()) }),
      (-22, { _ = try AppImage(Array("#!/bin/sh".utf8), rules: rules()) }),
      (-22, { _ = try AppImage(Gzip.magic + [8, 0, 0], rules: rules()) }),
      (-95, { _ = try AppImage(Array("\0aot".utf8) + [3, 0, 0, 0], rules: rules()) }),
      (-27, { _ = try AppImage(demo("1.0"), rules: small) }),
      (-27, { _ = try AppImage([UInt8](repeating: 0, count: 69 << 20), rules: rules()) }),
      (-95, { _ = try AppImage(module(#"{"abi":"2.0"}"#), rules: rules()) }),
      (-95, { _ = try AppImage(module(#"{"min_akiraos_version":"1.6.5"}"#), rules: rules()) }),
      (-22, { _ = try AppImage(module(), sidecar: Array("[]".utf8), rules: rules()) }),
      (-13, { _ = try AppImage(demo("1.0"), rules: rules(TrustedKeys(keys: []))) }),
    ]
    for (index, test) in cases.enumerated() { #expect(error(test.1)?.errno == test.0, "case \(index)") }
    #expect(
      error { _ = try AppImage(Array("\0aot".utf8) + [3, 0, 0, 0], rules: rules()) }?.description.contains(
        "ahead-of-time") == true)
    let newer = try AppImage(module(#"{"abi":"1.9"}"#), rules: rules())
    #expect(newer.warning == .newerMinor(wanted: ABIVersion(1, 9), offered: .host))
  }

  @Test func signaturesAreRequiredExceptInDevelopmentMode() throws {
    let key = try PrivateKey.generate(.ed25519)
    var package = AppPackage(module: try module(), manifest: Array(#"{"name":"p","capabilities":["crypto"]}"#.utf8))
    package.model = [1, 2, 3]
    let unsigned = try package.packed()
    try package.sign(with: key)
    let strict = try rules(TrustedKeys(keys: [key.publicKey]))
    let image = try AppImage(package.packed(), rules: strict)
    #expect(image.name.text == "p" && image.signers.count == 1 && image.requested == [.crypto])
    #expect(image.version(.http, installedAt: 1).isAttested && image.files.model == [1, 2, 3])
    #expect(error { _ = try AppImage(unsigned, rules: strict) } == .signing(.unsigned))
    #expect(error { _ = try AppImage(module(), rules: strict) } == .signing(.unsigned))
    let open = try AppImage(unsigned, rules: rules())
    #expect(!open.version(.http, installedAt: 1).isAttested && open.id == image.id)
    // An existing signature must be valid even in development mode.
    package.module.append(contentsOf: [0, 2, 1, 0x61])
    let changed = try package.packed()
    #expect(error { _ = try AppImage(changed, rules: rules()) } == .signing(.unknownSigner(.ed25519)))
  }

  @Test func identityCoversAllFiles() throws {
    let files = AppImage.Members(module: [1], manifest: [2], model: [3], icon: nil)
    var others = [files, files, files, files, files]
    others[0].module = [2]
    others[1].manifest = [1]
    others[2].model = nil
    others[3].model = []
    (others[4].model, others[4].icon) = (nil, [3])
    #expect(Set(others.map(\.id) + [files.id]).count == 6)
  }

  @Test func damagedPackagesAreRefused() throws {
    var numbers = SeededNumbers.forTest(#function)
    let key = try PrivateKey.generate(.ed25519)
    var package = AppPackage(
      module: try demo("1.0"), manifest: Array(#"{"name":"p"}"#.utf8), model: [UInt8](repeating: 7, count: 600))
    try package.sign(with: key)
    let sound = try package.packed()
    let strict = try rules(TrustedKeys(keys: [key.publicKey]))
    let id = try AppImage(sound, rules: strict).id
    var refused = 0
    for _ in 0..<2000 {
      do throws(AppError) {
        // An accepted package has exactly the signed bytes; damage to the names of other members may be ignored.
        #expect(try AppImage(numbers.damage(sound), rules: strict).files.module == package.module)
      } catch {
        refused += 1
        #expect(error.errno < 0 && !error.description.isEmpty)
      }
    }
    #expect(refused > 1000)
    #expect(try AppImage(sound, rules: strict).id == id)
    let plain = try demo("1.0")
    for _ in 0..<3000 { _ = try? AppImage(numbers.damage(plain), rules: rules()) }
  }
}
