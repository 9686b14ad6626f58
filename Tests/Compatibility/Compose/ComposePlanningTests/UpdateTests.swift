import ComposePlanning
import Crypto
import HTTP
import Testing

@Suite struct ImageUpdatePlanTests {
  /// Returns an image that runs as `v1`, and is `v2` in the registry.
  private func image(_ service: String, tag: String = "app", _ change: (inout ImageUpdatePlan.Image) -> Void = { _ in })
    -> ImageUpdatePlan.Image
  {
    var image = ImageUpdatePlan.Image(service: service, tag: tag, running: "v1")
    image.latest = "v2"
    image.onNode = "v1"
    image.history = ["v1"]
    change(&image)
    return image
  }

  private func groups(_ pods: [ImageUpdatePlan.Image]...) -> [[String]] {
    let candidates = pods.map { ImageUpdatePlan.Candidate(pod: $0[0].service, images: $0, isStopped: false) }
    return ImageUpdatePlan(candidates).groups.map { $0.map(\.pod) }
  }

  @Test func podsThatShareANewerImageAreUpdatedTogether() {
    #expect(groups([image("db", tag: "sql")], [image("web")], [image("worker")]) == [["db"], ["web", "worker"]])
    let bridge = [image("both"), image("sidecar", tag: "sql")]
    #expect(groups([image("db", tag: "sql")], [image("web")], bridge) == [["db", "web", "both"]])
  }

  @Test func currentAndOptedOutServicesAreLeftAlone() {
    #expect(groups([image("a") { $0.latest = "v1" }], [image("b") { $0.latest = nil }]) == [])
  }

  @Test func aStoppedPodIsNotUpdated() {
    let plan = ImageUpdatePlan([.init(pod: "web", images: [image("web")], isStopped: true)])
    #expect(plan.groups == [])
    #expect(plan.notes == ["web is not updated while it is stopped"])
  }

  @Test func aRejectedImageIsNotTriedAgain() {
    #expect(groups([image("web") { $0.attempted = "v2" }]) == [])
    #expect(groups([image("web") { $0.history = ["v1", "v2", "v1"] }]) == [])
    var undone = image("web") { $0.isPinned = true }
    undone.onNode = "v2"
    #expect(groups([undone]) == [])
    undone.latest = "v3"
    #expect(groups([undone]) == [["web"]])
  }

  @Test func aPublisherCanWithdrawARelease() {
    #expect(groups([image("web") { $0.history = ["v2", "v1"] }]) == [["web"]])
  }

  @Test func anUpdateChangesNoOtherImageOfThePod() {
    var sidecar = image("sidecar", tag: "proxy") { $0.latest = nil }
    #expect(groups([image("web"), sidecar]) == [["web"]])
    sidecar.onNode = "v2"
    #expect(groups([image("web"), sidecar]) == [])
    #expect(groups([image("web"), image("twin") { $0.latest = nil }]) == [])
  }
}

@Suite struct PushSignatureTests {
  // The example in GitHub's documentation.
  private static let token = "It's a Secret to Everybody"
  private static let signature = "757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17"

  private func isValid(_ headers: HTTPHeaders, body: String = "Hello, World!") -> Bool {
    PushSignature.isValid(headers, body: Array(body.utf8), token: Secret(Array(Self.token.utf8)))
  }

  @Test func eachServerIsAccepted() {
    #expect(isValid(["x-hub-signature-256": "sha256=" + Self.signature]))
    #expect(isValid(["x-gitea-signature": Self.signature]))
    #expect(isValid(["x-gitlab-token": Self.token]))
  }

  @Test func everythingElseIsRefused() {
    #expect(!isValid([:]))
    #expect(!isValid(["x-hub-signature-256": "sha256=" + Self.signature], body: "Hello"))
    #expect(!isValid(["x-hub-signature-256": Self.signature]))
    #expect(!isValid(["x-gitea-signature": ""]))
    #expect(!isValid(["x-gitlab-token": String(Self.token.dropLast())]))
  }
}
