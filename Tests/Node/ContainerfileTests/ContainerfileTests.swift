import Checkout
import JSON
import PythonPeer
import Testing

@testable import Containerfile

private let node = BuildPlatform(architecture: "amd64")

/// Goes through all stages, each from nothing, as a build would.
private func evaluate(_ text: String, _ given: [String: String] = [:]) throws(ContainerfileError) -> (
  config: JSON, steps: [Step]
) {
  let file = try Containerfile(text)
  let arguments = try BuildArguments(file, given: given, node: node)
  var (document, steps) = (JSON.null, [Step]())
  for stage in file.stages {
    _ = try arguments.base(of: stage)
    var state = StageState(base: [:], platform: node)
    for instruction in stage.instructions {
      if let step = try state.apply(instruction, arguments) { steps.append(step) }
      state.record(instruction.text, layer: nil)
    }
    document = state.document
    _ = try state.begin(stage.from)
  }
  return (document["config"] ?? .null, steps)
}

@Suite struct ContainerfileTests {
  private static let words: [(String, String)] = [
    ("$A/${A}x", "a.b.c/a.b.cx"), (#"'$A' "$A" \$A $"#, "$A a.b.c $A $"), (#""a\b\"""#, #"a\b""#),
    ("${E:-d}|${E-d}|${N-d}", "d||d"), ("${E:+d}|${E+d}|${N+d}", "|d|"), ("${A:-${N:?}}", "a.b.c"),
    ("${A#*.}|${A##*.}|${A%.*}|${A%%.*}", "b.c|c|a.b|a"), ("${A/./-}|${A//./-}|${A//b}", "a-b.c|a-b-c|a..c"),
    (#"${A#\*}"#, "a.b.c"),
  ]

  @Test(arguments: words) func expands(_ word: String, _ expected: String) throws {
    var expansion = Expansion(["A": "a.b.c", "E": ""], escape: "\\")
    #expect(try expansion.word(word) == expected)
  }

  @Test func readsFilesFromWindows() throws {
    let text = "\u{FEFF}# escape=`\r\nfrom a\r\nENV P=c:\\é ` \r\n# no\r\n\r\n  Q=2\r\n"
    let wide = text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    for bytes in [Array(text.utf8), wide] {
      let variables = try evaluate(Containerfile.text(of: bytes)).config["Env"].words
      #expect(variables.dropFirst() == [#"P=c:\é"#, "Q=2"])
    }
  }

  @Test func argumentsHaveTheirScopes() throws {
    let text = """
      ARG G=global H=hidden
      FROM a
      ARG G TARGETARCH
      ENV E=env
      ARG E=argument B=default
      ENV E=later F=$E
      LABEL all="$G $H $TARGETARCH $F $B"
      """
    #expect(try evaluate(text, ["B": "given", "H": "x"]).config["Labels"]?["all"] == "global  amd64 env given")
  }

  @Test func commandsTakeTheShell() throws {
    let (config, steps) = try evaluate(
      "FROM a\nSHELL [\"bash\", \"-ec\"]\nRUN [ -f x ] && echo $((1 << 4))\nRUN << END\na\nEND\nCMD ['x']")
    #expect(config["Cmd"] == ["bash", "-ec", "['x']"])
    let commands = steps.map { step -> String? in if case .run(let run) = step { run.command.last } else { nil } }
    #expect(commands == ["[ -f x ] && echo $((1 << 4))", "a\n"])
  }

  private static let platforms: [(String, String?)] = [
    ("Linux/x86_64", "linux/amd64"), ("linux/amd64/v1", "linux/amd64"), ("linux", "linux/amd64"),
    ("local", "linux/amd64"), ("amd64/v3", "linux/amd64/v3"), ("aarch64", "linux/arm64"),
    ("linux/arm64/8", "linux/arm64"), ("linux/arm", "linux/arm/v7"), ("armel", "linux/arm/v6"), ("linux/", nil),
    ("", nil), ("linux/arm/new", nil), ("linux/arm/v7/1", nil),
  ]

  @Test(arguments: platforms) func readsPlatforms(_ text: String, _ expected: String?) {
    #expect(BuildPlatform(text, on: node)?.description == expected)
  }

  private static let fileNames: [(String, String)] = [
    ("https://a/b/c.tar?d=/e#f", "c.tar"), ("http://a/b%20c/", "b c"), ("http://a/b%2F..", "__unnamed__"),
    ("http://a.git", "__unnamed__"), ("http://u:p@a/b@c", "b@c"), ("http://a/%00", "__unnamed__"),
  ]

  @Test(arguments: fileNames) func namesDownloads(_ url: String, _ name: String) throws {
    let source = try #require(try RemoteSource(url))
    #expect(source.name == Array(name.utf8) && source.repository == nil)
  }

  @Test func readsRepositories() throws {
    let commit = String(repeating: "a", count: 40)
    let pinned = try #require(try RemoteSource("https://u:p%40@a/b.git#\(commit):c/d"))
    #expect(pinned.url == "https://a/b.git" && pinned.login == Array("u:p@".utf8))
    #expect(pinned.pinnedVersion == commit && pinned.repository?.folder == "c/d")
    let tagged = try #require(try RemoteSource("https://a/b.git?tag=v1&checksum=aa&keep-git-dir&submodules=false"))
    #expect(tagged.repository == .init(ref: "refs/tags/v1", keepsGitFolder: true, hasSubmodules: false))
    #expect(tagged.checksum == "aa" && tagged.pinnedVersion == nil)
  }

  private static let mistakes: [(String, String)] = [
    ("RUN a", "f:1: only ARG"), ("FROM a\nRUN a\n && b", "f:3: \"&&\" is not an instruction; does the line before"),
    ("FROM a\n\nRUN \\\n <<E\nx", "f:3: no line \"E\""), ("FROM a\nCOPY --form=b c d", "accepted: --from"),
    ("FROM a\nADD git@example.com:x.git /", "f:2: repositories are fetched"), ("FROM $X", "f:1: \"$X\" is empty"),
    ("FROM a\nADD --checksum=md5:00 https://a/x /", "sha256: and 64"), ("FROM a\nADD --checksum=0 x /", "one source"),
    ("FROM a\nADD https://a/x.git#--all /", "not a branch"), ("FROM a\nADD https://a/x.git?tag=a#b /", "more than one"),
    ("FROM a\nADD https://a/x.git?depth=1 /", "accepted: ref"), ("FROM a\nADD --keep-git-dir https://a/x /", ".git"),
    ("FROM --platform=linux/z80 a", "accepted: OS/"), ("FROM a\nENV a=b c", "needs quotes"),
    ("FROM a\nENV a=\"${b:?set b}\"", "f:2: b: set b"), ("FROM a\nEXPOSE 70000", "not a port"), ("F\0R\0", "UTF-16"),
    ("FROM a AS b\nFROM a AS B", "in line 1"), ("# syntax=other/frontend\nFROM a", "f:1: the frontend"),
    ("FROM a\nRUN --mount=type=ssh x", "--secret"), ("FROM a\nHEALTHCHECK --interval=5 CMD x", "such as 30s"),
    ("FROM a\nENV a=12345678\n" + String(repeating: "ENV a=$a$a$a$a\n", count: 40), "MiB"),
    ("FROM a\nENV a=" + String(repeating: "${a:-", count: 99), "deeper"),
  ]

  @Test(arguments: mistakes) func errorsNameTheLine(_ text: String, _ expected: String) {
    let error = #expect(throws: ContainerfileError.self) { try evaluate(text) }
    #expect(error?.description(in: "f").contains(expected) == true, "\(String(describing: error))")
  }

  private static let patterns: [(String, String, Bool)] = [
    ("*.md", "a.md", true), ("*.md", "d/a.md", false), ("**/*.md", "a.md", true), ("**.md", "d/e/a.md", true),
    ("/d/", "d/e/f", true), ("d/**", "d", false), ("d/**/f", "d/f", true), ("./d/../[a-c]?", "bx", true),
    ("*\n!d/e", "d/e/f", false), ("*\n!d/e", "d/g", true), ("!a\na", "a", true), ("#a", "#a", false),
  ]

  @Test(arguments: patterns) func ignores(_ rules: String, _ path: String, _ isIgnored: Bool) throws {
    let place = try path.utf8.split(separator: 0x2F).reduce(IgnoreRules(rules).top) { $0.entering(Array($1)) }
    #expect(place.isIgnored == isIgnored)
  }

  @Test func changesModes() {
    #expect(ModeChange("u=rwX,go=rX")?.apply(to: 0o600, isFolder: true) == 0o755)
    #expect(ModeChange("+x,o-rx")?.apply(to: 0o644, isFolder: false) == 0o750)
    #expect(ModeChange("888") == nil)
  }

  /// Any text ends in an image or in an error with one of its lines.
  @Test func readsTheFileOfOurOwnImage() throws {
    let path = checkout.path + "/deploy/Containerfile"
    let (config, steps) = try evaluate(try PythonPeer.run("import sys; print(open(sys.argv[1]).read())", [path]))
    #expect(steps.count == 1 && config["User"] == "10001:10001" && config["Entrypoint"].words.first == "aetherd")
  }

  @Test func fuzz() throws {
    var random = SeededNumbers.forTest("ContainerfileTests.fuzz")
    let sample = Array(
      #"""
      # escape=\
      ARG V=1.2
      FROM --platform=$BUILDPLATFORM a:${V%.*} AS b
      ENV A="x ${V:-'y'}" \
        B=${PATH//[u-x]?/z}
      COPY --from=b --chmod=u+x,go=r --exclude=**/*.c ["a*", "./b/"]
      ADD --checksum=ab --keep-git-dir https://u:p@a/b.git?tag=%41#:c /d
      ADD <<-"E" /c
      $A
      E
      RUN --mount=type=tmpfs,target=t,size=1m --mount=type=secret,id=s,mode=0400 cat << F
      F
      ONBUILD WORKDIR ../${B:?}
      HEALTHCHECK --timeout=1m3.5s --retries=3 CMD ["a"]
      EXPOSE 1-3/udp
      """#.utf8)
    let special = Array("$\\{}[]\"'<-=:/*!#%, \n\r\t`9".utf8)
    _ = try evaluate(String(decoding: sample, as: UTF8.self))
    for _ in 0..<400 {
      var bytes = sample
      for _ in 0..<Int.random(in: 1...4, using: &random) {
        let index = Int.random(in: bytes.indices, using: &random)
        switch Int.random(in: 0..<5, using: &random) {
        case 0: bytes[index] = .random(in: 0...255, using: &random)
        case 1: bytes.removeSubrange(index..<min(bytes.count, index + Int.random(in: 1...12, using: &random)))
        case 2: bytes.removeSubrange(index..<(bytes[index...].firstIndex(of: 0x0A) ?? index))
        default: bytes.insert(special[Int.random(in: special.indices, using: &random)], at: index)
        }
      }
      let lines = 1...(bytes.count { $0 == 0x0A } + 1)
      do throws(ContainerfileError) {
        let text = try Containerfile.text(of: bytes)
        _ = try IgnoreRules(text).top.entering(bytes).entering([0x61]).mayHaveExceptions
        _ = try evaluate(text)
      } catch {
        #expect(lines.contains(error.line ?? 1), "\(error)")
      }
    }
  }
}
