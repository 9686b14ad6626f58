import HTTPClient
import JSON

/// The formats of chat and push services. Messages of problems come from users and their workloads, so each format
/// keeps them from becoming mentions, links or markup.
extension Notice {
  /// The flag of a Discord message that hides previews of links.
  private static let discordSuppressEmbeds: Int64 = 1 << 2

  /// Returns the notice as text for any receiver that is compatible with Slack's.
  func chatText(_ origin: Origin) -> String {
    joined(origin, text: \.withoutLinksOrMentions.slackEscaped, link: \.slackEscaped)
  }

  func textPayload(_ origin: Origin) -> Payload {
    let text = chatText(origin)
    return Payload(json: ["text": .string(text)], text: text)
  }

  func slackPayload(_ origin: Origin) -> Payload {
    let text = joined(origin, text: \.withoutLinksOrMentions.slackEscaped) { url in
      "<\(url.slackEscaped.replacing("|", with: "%7C"))>"
    }
    let body: JSON = [
      "text": .string(text), "mrkdwn": false, "parse": "none", "unfurl_links": false, "unfurl_media": false,
    ]
    return Payload(json: body, text: text)
  }

  func discordPayload(_ origin: Origin) -> Payload {
    let text = joined(origin, text: \.withoutLinksOrMentions.markdownEscaped) { "<\($0.replacing(">", with: "%3E"))>" }
    let body: JSON = [
      "content": .string(text), "allowed_mentions": ["parse": []], "flags": .integer(Self.discordSuppressEmbeds),
    ]
    return Payload(json: body, text: text)
  }

  /// Returns an Adaptive Card. It consists of text runs, which unlike text blocks are not read as Markdown.
  func teamsPayload(_ origin: Origin) -> Payload {
    func textRun(_ text: String) -> JSON { ["type": "TextRun", "text": .string(text.teamsEscaped)] }
    let color: JSON = firingCount > 0 ? "Attention" : "Good"
    var runs = [textRun(title(origin)).with(["weight": "Bolder", "color": color])]
    for line in lines(origin) {
      switch line {
      case .text(let text):
        runs.append(textRun(text))
      case .link(let url):
        let action: JSON = ["type": "Action.OpenUrl", "url": .string(url)]
        runs.append(textRun("Open in the console").with(["selectAction": action]))
      }
    }
    let card: JSON = [
      "type": "AdaptiveCard", "version": "1.2", "msteams": ["width": "Full"],
      "body": .array(runs.map { ["type": "RichTextBlock", "inlines": [$0]] }),
    ]
    let attachment: JSON = ["contentType": "application/vnd.microsoft.card.adaptive", "content": card]
    let message: JSON = ["type": "message", "attachments": [attachment]]
    let body = message.bytes()
    return Payload(headers: ["Content-Type": "application/json"], body: body, length: body.count)
  }

  /// Returns plain text for the URL of an ntfy topic. A notice with firing problems has a high priority.
  func ntfyPayload(_ origin: Origin) -> Payload {
    let lines = lines(origin).map { $0.rendered(text: \.withoutLinksOrMentions, link: \.self) }
    let body = Array(lines.joined(separator: "\n").utf8)
    let isFiring = firingCount > 0
    let headers: HTTPClient.Headers = [
      "Content-Type": "text/plain; charset=utf-8", "Title": title(origin), "Priority": isFiring ? "high" : "default",
      "Tags": isFiring ? "rotating_light" : "white_check_mark",
    ]
    return Payload(headers: headers, body: body, length: body.count)
  }

  /// Returns the title and the lines as one text.
  private func joined(_ origin: Origin, text: (String) -> String, link: (String) -> String) -> String {
    ([.text(title(origin))] + lines(origin)).map { $0.rendered(text: text, link: link) }.joined(separator: "\n")
  }
}

extension Notice.Line {
  fileprivate func rendered(text: (String) -> String, link: (String) -> String) -> String {
    switch self {
    case .text(let content): text(content)
    case .link(let url): "  " + link(url)
    }
  }
}

extension Payload {
  /// Makes a payload whose length is that of the text in it. UTF-16 counts no fewer characters than any service does.
  init(json: JSON, text: String) {
    self.init(headers: ["Content-Type": "application/json"], body: json.bytes(), length: text.utf16.count)
  }
}

// These work on bytes and scalars, because a combining character after a delimiter would hide it among characters.
extension String {
  /// The string with a zero-width space in everything that chats would turn into a mention or a link.
  fileprivate var withoutLinksOrMentions: String { breaking(after: ["@", ":/", "www.", "discord.gg"]) }

  /// The string with the three characters escaped that Slack reads as control characters.
  fileprivate var slackEscaped: String {
    let entities: [Unicode.Scalar: String] = ["&": "&amp;", "<": "&lt;", ">": "&gt;"]
    return unicodeScalars.map { entities[$0] ?? String($0) }.joined()
  }

  /// The string with a backslash before each character that has a meaning within a line of Discord's Markdown.
  fileprivate var markdownEscaped: String {
    unicodeScalars.map { "\\*_~`|<>[]".unicodeScalars.contains($0) ? "\\" + String($0) : String($0) }.joined()
  }

  /// The string without anything that a card reads as a mention tag or as a function such as `{{DATE(…)}}`.
  fileprivate var teamsEscaped: String { withoutLinksOrMentions.breaking(after: ["<", "{"]) }

  /// Returns the string with a zero-width space after each of the markers, which are in lower case and match any case.
  private func breaking(after markers: [String]) -> String {
    let markers = markers.map { Array($0.utf8) }
    var lowered: [UInt8] = []
    var result: [UInt8] = []
    for byte in utf8 {
      let isUpperCase = (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte)
      lowered.append(isUpperCase ? byte | 0x20 : byte)
      result.append(byte)
      let endsMarker = markers.contains { $0.last == lowered.last && lowered.suffix($0.count).elementsEqual($0) }
      if endsMarker { result += "\u{200B}".utf8 }
    }
    return String(decoding: result, as: UTF8.self)
  }
}
