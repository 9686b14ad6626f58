import JSON
import Model
import Testing

@testable import AlertService

private let origin = Notice.Origin(alert: Bench.key, node: "pi", url: "https://console.example")
private let anywhere = HTTPEndpoint.Target("https://a.example/")!
private let hostile =
  "@everyone <!channel> <at>ada</at> [a](HTTPS://a.example) WWW.a.example **b** <\u{301}@1> {{DATE()}}"

private func problem(_ name: String, message: String = "failed", kind: String = "Process") -> Problem {
  Problem(
    subject: Subject(kind: kind, name: name), rule: .failed, message: message, since: Bench.time(0),
    changedAt: Bench.time(0))
}

private func text(of payload: Payload) -> String { String(decoding: payload.body, as: UTF8.self) }

/// Searches bytes, because a comparison of characters would miss a delimiter before a combining mark.
private func contains(_ payload: Payload, _ part: String) -> Bool { payload.body.firstRange(of: part.utf8) != nil }

@Suite struct FormatTests {
  @Test(arguments: [
    ("https://discord.com/api/webhooks/1/x", WebhookFormat.discord),
    ("https://canary.discordapp.com/api/v10/webhooks/1/x?thread_id=2", .discord),
    ("https://relay.example/api/webhooks/123456789012345678/x", .discord),
    ("https://discord.com/api/webhooks/1/x/slack", .text),
    ("https://a.example/api/webhooks/12/x", .alertmanager),
    ("https://notdiscord.com/api/webhooks/1/x", .alertmanager),
    ("https://HOOKS.slack.com/services/T0/B0/x", .slack),
    ("https://hooks.slack.com/triggers/T0/1/x", .alertmanager),
    ("https://a.environment.api.powerplatform.com:443/workflows/1/triggers/manual/paths/invoke?sig=x", .teams),
    ("https://a.webhook.office.com/webhookb2/x", .teams),
    ("https://ntfy.sh/topic", .ntfy),
    ("https://ntfy.a.example/topic?template=alertmanager", .alertmanager),
    ("https://a.example", .alertmanager),
  ])
  func servicesAreRecognizedByTheirURLs(url: String, format: WebhookFormat) throws {
    #expect(WebhookFormat.detected(from: try #require(HTTPEndpoint.Target(url))) == format)
  }

  @Test(
    arguments: [(WebhookFormat.discord, 2000), (.slack, 4000), (.ntfy, 4095), (.teams, 14_000)], ["&", "_", "😀", "{"])
  func theLongestTextsFitTheLimits(service: (format: WebhookFormat, limit: Int), filler: String) {
    var worst = problem("s/" + String(repeating: "_", count: 510), kind: "Initiative")
    worst.message = String(repeating: filler, count: Problem.messageLengthMax)
    worst.details = String(repeating: filler, count: 2000)
    var origin = origin
    origin.url += "/" + String(repeating: "a", count: 2000)
    for count in [1, 30] {
      let notice = Notice(problems: Array(repeating: worst, count: count), truncated: 5)
      let payload = service.format.render(notice, from: origin, for: anywhere).payload
      #expect(payload.length <= service.limit)
      #expect((text(of: payload) + (payload.headers["Title"] ?? "")).contains("\(count + 5) firing"))
    }
  }

  @Test(arguments: [WebhookFormat.text, .slack, .discord, .teams, .ntfy])
  func textOfUsersStaysText(format: WebhookFormat) {
    let notice = Notice(problems: [problem("web", message: hostile)])
    let payload = format.render(notice, from: origin, for: anywhere).payload
    for active in ["@everyone", "@1", "://a.example", "WWW.a"] { #expect(!contains(payload, active)) }
    switch format {
    case .text, .slack: #expect(!contains(payload, "<"))
    case .discord: #expect(!contains(payload, "**") && !contains(payload, " [a") && !contains(payload, " <"))
    case .teams:
      #expect(!contains(payload, "<at>") && !contains(payload, "{{DATE") && !contains(payload, "TextBlock\",\"text"))
    default: #expect(payload.headers["Markdown"] == nil)
    }
  }

  @Test func aTitleIsOneLineOfASCII() {
    let title = Notice(problems: [problem("ü\r\nBcc: a@a.example")]).title(origin)
    #expect(title == "[1 firing] process ????Bcc: a@a.example on pi")
  }

  @Test func detailsGoBeforeProblemsAndTheLinkStays() {
    var vote = problem("s/7", kind: "Initiative")
    vote.details = String(repeating: "+ line\n", count: 300)
    let payload = WebhookFormat.discord.render(Notice(problems: [vote, problem("web")]), from: origin, for: anywhere)
      .payload
    #expect(!contains(payload, "+ line") && contains(payload, "too long") && contains(payload, "process web"))
    #expect(contains(payload, "<https://console.example/#/swarms/s/initiatives/7>"))
  }

  @Test(arguments: [WebhookFormat.alertmanager, .text, .slack, .discord, .teams, .ntfy])
  func eachRefusalGivesAShorterMessageDownToOneProblem(format: WebhookFormat) {
    var notice = Notice(problems: (0..<100).map { problem("p\($0)") })
    var fitted = format.render(notice, from: origin, for: anywhere)
    for _ in 0..<10 where fitted.canBeShorter {
      let refused = fitted.payload
      notice.lengthMax = refused.length / 2
      fitted = format.render(notice, from: origin, for: anywhere)
      #expect(fitted.payload.body.count < refused.body.count)
    }
    #expect(!fitted.canBeShorter && contains(fitted.payload, "p0 failed") && contains(fitted.payload, "and 99 more"))
  }
}
