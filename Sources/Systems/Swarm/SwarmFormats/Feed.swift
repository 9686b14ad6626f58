import HTTP
import JSON
import Model

/// Reads JSON feeds, and scores their items by Aether Swarm's heuristics.
public enum Feed {
  /// Of one reading, the best are kept.
  public static let discoveriesMax = 100
  private static let itemsMax = 1000
  private static let urlBytesMax = 1024

  /// Each field has its paths in an item; the first with a value counts.
  private struct Shape {
    var name: String
    var list: String
    /// A path that tells it from another shape with the same list.
    var mark: String?
    var isRepository = false
    var title = ["title"]
    var url = ["url"]
    var description: [String]
    var content: [String]
    var time: [String]
    var image: [String] = []
    /// For items that link to nothing but themselves.
    var page: (prefix: String, path: String)?
  }

  private static let shapes = [
    Shape(
      name: "GitHub repository search", list: "items", mark: "html_url", isRepository: true,
      title: ["full_name", "name"], url: ["html_url"], description: ["description"], content: [], time: ["updated_at"]),
    Shape(
      name: "NewsAPI", list: "articles", description: ["description", "content"], content: ["content"],
      time: ["publishedAt"], image: ["urlToImage"]),
    Shape(
      name: "Hacker News search", list: "hits", description: ["story_text"], content: ["story_text"],
      time: ["created_at", "created_at_i"], page: ("https://news.ycombinator.com/item?id=", "objectID")),
    Shape(
      name: "Reddit listing", list: "data.children", title: ["data.title"], url: ["data.url"],
      description: ["data.selftext"], content: ["data.selftext"], time: ["data.created_utc"],
      image: ["data.thumbnail"], page: ("https://www.reddit.com", "data.permalink")),
    Shape(
      name: "JSON Feed", list: "items", url: ["url", "external_url", "id"],
      description: ["summary", "content_text", "description"], content: ["content_text", "content_html"],
      time: ["date_published", "date_modified"], image: ["image", "banner_image"]),
    Shape(
      name: "an array of {title, url, description}", list: "", description: ["description"],
      content: ["content", "description"], time: ["publishedAt"], image: ["image"]),
  ]

  private static let categories: KeyValuePairs = [
    "depin": ["depin", "iot", "helium", "filecoin"], "climate": ["climate", "carbon", "environment"],
    "education": ["education", "learning", "school"], "healthcare": ["health", "medical", "hospital"],
  ]
  private static let valuedTopics: Set = ["blockchain", "web3", "depin", "climate", "dao"]

  /// Items without a title or an `http` or `https` URL are left out. Errors repeat nothing of the feed.
  ///
  /// - Parameter category: for all items; `nil`: by keywords.
  /// - Returns: the best first, each URL once.
  public static func read(_ bytes: [UInt8], from source: AbsoluteURL, category: String? = nil, now: Timestamp)
    throws(APIError) -> [Discovery]
  {
    guard let json = try? JSON.parse(Array(bytes.trimmingPrefix([0xEF, 0xBB, 0xBF]))) else {
      throw .invalid("the response", "is not valid JSON")
    }
    for shape in shapes {
      guard let items = json.at(shape.list)?.arrayValue?.prefix(itemsMax),
        shape.mark.map({ mark in items.contains { $0[mark] != nil } }) ?? true
      else { continue }
      let found = items.compactMap { discovery($0, shape, source, category, now) }.sorted { $0.score > $1.score }
      guard items.isEmpty || !found.isEmpty else {
        throw .invalid("the response", "has no item with a title and an http or https URL")
      }
      var seen: Set<String> = []
      return Array(found.filter { seen.insert($0.url).inserted }.prefix(discoveriesMax))
    }
    throw .invalid("the response", "is not a known feed", accepted: shapes.map(\.name).joined(separator: ", "))
  }

  /// The whole characters at the start of a text that fit into the title of an initiative.
  public static func title(from text: String) -> String {
    var room = 200
    let fitting = text.unicodeScalars.prefix { scalar in
      room -= scalar.utf8.count
      return room >= 0
    }
    return String(fitting)
  }

  private static func discovery(
    _ item: JSON, _ shape: Shape, _ source: AbsoluteURL, _ category: String?, _ now: Timestamp
  ) -> Discovery? {
    func texts(_ paths: [String]) -> [String] { paths.compactMap { item.at($0)?.stringValue }.filter { !$0.isEmpty } }
    let (title, description) = (line(texts(shape.title).first, 200), line(texts(shape.description).first, 500))
    let page = shape.page.map { page in texts([page.path]).map { page.prefix + $0 } } ?? []
    guard !title.isEmpty, let address = (texts(shape.url) + page).compactMap(AbsoluteURL.init(link:)).first,
      case let url = address.removingParameters(of: source).description, url.utf8.count <= urlBytesMax
    else { return nil }

    let seconds = shape.time.compactMap { path in
      item.at(path)?.doubleValue ?? Timestamp(item.at(path).text).map { Double($0.milliseconds) / 1000 }
    }
    let hours = seconds.first.map { (Double(now.milliseconds) / 1000 - $0) / 3600 } ?? .infinity
    let topics = item["topics"].words + item["tags"].words
    var score: Double
    if shape.isRepository {
      score = min(max(0, item["stargazers_count"]?.doubleValue ?? 0) / 10, 50)
      score += hours < 30 * 24 ? 20 : hours < 90 * 24 ? 10 : 0
      score += Double((description.isEmpty ? 0 : 10) + 5 * topics.count(where: valuedTopics.contains))
    } else {
      score = hours < 24 ? 80 : hours < 72 ? 65 : 50
      if texts(shape.image).contains(where: { AbsoluteURL(link: $0) != nil }) { score += 10 }
      if texts(shape.content).contains(where: { $0.unicodeScalars.count > 500 }) { score += 10 }
    }
    let words = line((topics + [shape.isRepository ? "" : title, description]).joined(separator: " "), 2000)
      .lowercased()
    var found = Discovery(
      title: title, url: url, description: description,
      category: category ?? categories.first { $1.contains { words.contains($0) } }?.key ?? "other",
      score: Int(min(score, 100).rounded()))
    while found.json.bytes().count > Discovery.bytesMax, !found.description.isEmpty {
      found.description = line(found.description, found.description.unicodeScalars.count / 2)
    }
    return found
  }

  /// Up to that many characters, with one space for each run of white space and control characters.
  private static func line(_ text: String?, _ count: Int) -> String {
    let words = (text ?? "").unicodeScalars.prefix(4 * count).split { $0.value <= 32 || (127..<160).contains($0.value) }
    return String(String.UnicodeScalarView(words.joined(separator: " ".unicodeScalars).prefix(count)))
  }
}

extension JSON {
  /// - Parameter path: names joined by dots.
  fileprivate func at(_ path: String) -> JSON? { path.split(separator: ".").reduce(self) { $0?[String($1)] } }
}
