import Bytes
import Crypto
import FirmwareFiles
import Flash
import PythonPeer
import Testing

@testable import Update

@Suite struct ImageTests {
  /// Reads key, code, our image and our bundle; writes images of its own.
  private static let imgtool = """
    import contextlib, io, os, struct, sys, tempfile, zlib
    from cryptography.hazmat.primitives.serialization import load_pem_private_key
    from imgtool.main import imgtool
    def run(line):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            imgtool(line.split(), standalone_mode=False)
        return output.getvalue()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        key, code, ours, bundle = parts = [bytes.fromhex(line) for line in sys.stdin.read().split()]
        for name, part in zip(["key.pem", "code.bin", "ours.bin"], parts):
            with open(name, "wb") as file:
                file.write(part)
        assert "Image version: 1.2.3+4" in run("verify -k key.pem ours.bin")
        dump = run("dumpinfo ours.bin")
        assert all(word in dump for word in ["SEC_CNT", "SHA256", "KEYHASH", "ED25519"]), dump
        assert bundle[:6] == b"AKFW\\1\\0" and bundle[70:] == struct.pack("<II", len(ours), zlib.crc32(ours)) + ours
        load_pem_private_key(key, None).public_key().verify(bundle[6:70], bundle[70:])
        for options in ["-s 7", "--public-key-format full --custom-tlv 0xa0 hello", "--pad", "--pad --confirm",
                        "--load-addr 0x2000", "-d (1,1.0.0)", "--sha 512"]:
            run(f"sign -k key.pem -v 1.2.3+4 -H 0x400 --pad-header --align 8 -S 20480 -M 20 {options} code.bin out.bin")
            with open("out.bin", "rb") as file:
                print(file.read().hex())
    """

  @Test func imgtoolReadsOurImagesAndWeBootItsImages() throws {
    var numbers = SeededNumbers.forTest("imgtoolReadsOurImagesAndWeBootItsImages")
    let (code, version) = (numbers.bytes(1001), FirmwareVersion(1, 2, 3, build: 4))
    let ours = try FirmwareFile.sign(code: code, version: version, securityCounter: 7, key: releaseKey)
    let input = [try releaseKey.pem().exposed(), code, ours.bytes, try ours.bundled(key: releaseKey).bytes]
    let theirs = try PythonPeer.run(Self.imgtool, input: input.map { Hex.encode($0) }.joined(separator: "\n"))
      .split(separator: "\n").map { try Hex.decode(String($0)) }
    try #require(theirs.count == 7)
    #expect(theirs[0] == ours.bytes)
    for bytes in theirs[..<4] {
      #expect(try FirmwareFile(bytes).isSigned(by: releaseKey.publicKey))
      let flash = try MemoryFlash(running: image(1))
      try flash.boot().stage(try FirmwareFile(bytes))
      #expect(try flash.boot().running.release.version == version)
    }
    // Written into the slot by a programmer, its trailer asks for a test or a permanent swap.
    for (bytes, minors) in [(theirs[2], [2, 1]), (theirs[3], [2, 2])] {
      let flash = try MemoryFlash(running: image(1))
      try flash.write(padding: bytes, at: tiny.secondary.offset)
      #expect(try [Int(flash.boot().minor), Int(flash.boot().minor)] == minors)
    }
    for bytes in theirs[4...] { #expect(throws: FirmwareError.unsupported) { try FirmwareImage(bytes) } }
  }

  @Test func versionsAreReadAndWritten() {
    for (text, read) in [("1", "1.0.0"), ("1.2+0", "1.2.0"), ("255.255.65535+4294967295", "255.255.65535+4294967295")] {
      #expect(FirmwareVersion(text)?.description == read)
    }
    for text in ["", "1.", "256", "1.2.3.4", "1+", "1+2+3", "-0", "v1"] { #expect(FirmwareVersion(text) == nil) }
  }

  @Test func deltasRestoreAnyImageAndAreShortForSimilarOnes() throws {
    var numbers = SeededNumbers.forTest("deltasRestoreAnyImageAndAreShortForSimilarOnes")
    func file(_ code: [UInt8]) throws -> FirmwareFile {
      try FirmwareFile.sign(code: code, version: FirmwareVersion(1, 0, 0), headerSize: 32, key: releaseKey)
    }
    for _ in 0..<5 * effort {
      let old = numbers.bytes(3000) + [UInt8](repeating: 0, count: 1000)
      var new = Array(old[2000...] + old[..<2000])
      new.insert(contentsOf: numbers.bytes(50), at: numbers.below(4000))
      for _ in 0..<40 { new[numbers.below(4000)] &+= 1 }
      for (base, target, sizeMax) in [(old, new, 800), (old, numbers.bytes(500), 950), ([], old, 4450), (old, [], 450)]
      {
        let (base, target) = (try file(base), try file(target))
        let delta = try target.delta(from: base)
        #expect(try delta.applied(to: base).bytes == target.bytes && delta.bytes.count <= sizeMax)
        #expect(delta.digest == target.digest && delta.base?.digest == base.digest)
        #expect(delta.isSigned(by: releaseKey.publicKey) && !delta.isSigned(by: otherKey.publicKey))
      }
    }
  }

  @Test func fuzzedFilesAreRefusedOrTheSameImage() throws {
    var numbers = SeededNumbers.forTest("fuzzedFilesAreRefusedOrTheSameImage")
    let (old, new) = (image(1, size: 120, counter: 1), image(2, size: 150, counter: 2))
    let flash = try MemoryFlash(running: old)
    for sound in [new, try new.bundled(key: releaseKey), try new.delta(from: old)] {
      for _ in 0..<200 * effort {
        let damaged = numbers.damage(sound.bytes)
        if let file = try? FirmwareFile(damaged),
          let result = file.format == .delta ? try? file.applied(to: old) : file,
          result.isSigned(by: releaseKey.publicKey)
        {
          #expect(result.image.release == new.image.release)
        }
        let copy = flash.copy()
        let updater = try FirmwareUpdater(copy, tiny, verify: check)
        if (try? updater.receive(damaged)) != nil { #expect(updater.state == .ready(new.image.release)) }
        #expect(copy.violations == 0)
      }
    }
  }
}
