import HTTP
import JSON
import Model
import PythonPeer
import SwarmFormats
import Testing

struct FeedTests {
  static let now = Timestamp("2026-03-31T12:00:00Z")!
  static let long = String(repeating: "x", count: 501)
  static let feeds = [
    """
    {"items": [{"full_name": "a/b", "html_url": "https://github.com/a/b", "url": "https://api.github.com/a/b",
      "description": "Sensors", "stargazers_count": 125, "updated_at": "2026-03-30T00:00:00Z", "topics": ["iot", "dao"]}]}
    """,
    """
    {"articles": [{"title": "Carbon", "url": "https://n.test/1", "description": null, "content": "\(long)",
      "publishedAt": "2026-03-31T01:00:00Z", "urlToImage": "https://n.test/1.png"}]}
    """,
    #"{"hits": [{"title": "A school", "url": null, "objectID": "7", "created_at": "2026-03-29T12:00:01.000Z"}]}"#,
    """
    {"data": {"children": [{"data": {"title": "Hospital", "permalink": "/r/x/1", "thumbnail": "self",
      "created_utc": \(now.milliseconds / 1000 - 60).0}}]}}
    """,
    #"{"items": [{"id": "1", "title": "Plain", "url": "https://f.test/1", "tags": ["Climate"]}]}"#,
    #"[{"title": " Two\n lines ", "url": "HTTP://me:pw@F.test:80/a?key=secret&id=1#top"}, {"title": "no link"}, 3]"#,
  ]

  func read(_ text: String, category: String? = nil) throws -> [Discovery] {
    try Feed.read(
      Array(text.utf8), from: AbsoluteURL(link: "http://f.test/?key=secret")!, category: category, now: Self.now)
  }

  @Test func readsEveryShape() throws {
    let lines = try Self.feeds.flatMap { try read($0) }.map { "\($0.title)|\($0.url)|\($0.category)|\($0.score)" }
    #expect(
      lines == [
        "a/b|https://github.com/a/b|depin|48", "Carbon|https://n.test/1|climate|100",
        "A school|https://news.ycombinator.com/item?id=7|education|65",
        "Hospital|https://www.reddit.com/r/x/1|healthcare|80", "Plain|https://f.test/1|climate|50",
        "Two lines|http://f.test/a?id=1#top|other|50",
      ])
    #expect(try read("\u{FEFF}" + Self.feeds[0], category: "mine").map(\.category) == ["mine"])
    #expect(try read(#"{"items": []}"#).isEmpty)
  }

  @Test(arguments: ["", "<html>", "{}", "7", #"{"message": "secret"}"#, #"[{"title": "a", "url": "file:///a"}]"#])
  func refusesWhatIsNoFeed(_ text: String) {
    let error = #expect(throws: APIError.self) { try read(text) }
    #expect(error?.message.contains("secret") == false)
  }

  @Test func keepsTheBestOnce() throws {
    let items = (0..<300).map { #"{"name": "r", "html_url": "https://g.test/\#($0 / 2)", "stargazers_count": \#($0)}"# }
    let found = try read(#"{"items": [\#(items.joined(separator: ","))]}"#)
    #expect(Set(found.map(\.url)).count == Feed.discoveriesMax && found.first?.score == 30)
  }

  @Test func verifies() throws {
    var discovery = try read(Self.feeds[0])[0]
    #expect(discovery.verification(isReachable: false).points == 15)
    (discovery.title, discovery.description, discovery.score) = ("Eleven long", Self.long, 71)
    #expect(discovery.verification(isReachable: true).points == 100)
    (discovery.title, discovery.score) = ("Ten, short", 70)
    #expect(discovery.verification(isReachable: false).points == 35)
  }

  @Test(arguments: ["http://f.test@other.test/", "http://f.test:81/", "https://f.test/", "http://f.test\\@other.test/"])
  func tellsOriginsApart(_ url: String) { #expect(AbsoluteURL(link: url)?.origin != "http://f.test") }

  @Test func survivesMutations() throws {
    var random = SeededNumbers.forTest("feeds")
    for _ in 0..<3000 {
      var bytes = try JSON.parse(Self.feeds.randomElement(using: &random)!).mutated(&random).bytes()
      if random.next() % 4 == 0 { bytes[Int.random(in: bytes.indices, using: &random)] = UInt8(random.next() % 256) }
      for found in (try? Feed.read(bytes, from: AbsoluteURL(link: "http://f.test/")!, now: Self.now)) ?? [] {
        #expect((0...100).contains(found.score) && (1...200).contains(found.title.unicodeScalars.count))
        #expect(AbsoluteURL(link: found.url) != nil && found.json.bytes().count <= 3600)
      }
    }
  }
}

extension JSON {
  private static let oddValues: [JSON] = [
    .null, true, 0, -1, 256, .integer(.max), .integer(.min), 1e308, -1e308, 0.5, 1e-9, "", " ", "-", "\u{0}", "\u{301}",
    "http://", "http://@", "https://a?#", .string(String(repeating: "😀", count: 900)), [], [:], [[]], ["", "é/_"],
    .string("http://a/" + String(repeating: "\"", count: 1000)),
  ]

  /// With one value somewhere replaced or removed.
  func mutated(_ random: inout SeededNumbers) -> JSON {
    guard random.next() % 8 != 0 else { return Self.oddValues.randomElement(using: &random)! }
    if var object = objectValue, let member = object.members.randomElement(using: &random) {
      object[member.name] = random.next() % 8 == 0 ? .none : .some(member.value.mutated(&random))
      return .object(object)
    }
    guard var items = arrayValue, let index = items.indices.randomElement(using: &random) else {
      return Self.oddValues.randomElement(using: &random)!
    }
    items[index] = items[index].mutated(&random)
    return .array(items)
  }
}
