import Async
import JSON
import KubernetesClient
import Model
import Testing

@testable import KubernetesService

@Suite struct SandboxPodTests {
  private func pod(version: String) -> SandboxPod { SandboxPod(["metadata": ["resourceVersion": .string(version)]]) }

  @Test func aChangeWakesOnlyThoseWhoWaitForThatPod() {
    let cache = SandboxPodCache()
    let own = cache.subscribe(to: "a")
    let other = cache.subscribe(to: "b")
    let abandoned = cache.subscribe(to: "a")
    cache.unsubscribe(abandoned, from: "a")
    cache.observe(pod(version: "1"), of: "a")
    #expect(own.isOpen)
    #expect(!other.isOpen)
    #expect(!abandoned.isOpen)
  }

  @Test func aSlowAnswerDoesNotUndoAnEvent() {
    let cache = SandboxPodCache()
    cache.store(pod(version: "1"), of: "a", readSince: cache.subscribe(to: "a"))
    #expect(cache["a"]?.json.resourceVersion == "1")

    let change = cache.subscribe(to: "a")
    cache.observe(nil, of: "a")
    cache.store(pod(version: "2"), of: "a", readSince: change)
    #expect(cache.ids.isEmpty)
  }

  @Test func aLateEventDoesNotStartARunningPodAgain() {
    let starting = SandboxPod(["metadata": ["uid": "1"]])
    let container: JSON = ["state": ["running": ["startedAt": "2026-01-01T00:00:00Z"]]]
    let running = SandboxPod(["metadata": ["uid": "1"], "status": ["containerStatuses": [container]]])
    let cache = SandboxPodCache()
    let change = cache.subscribe(to: "a")
    cache.observe(starting, of: "a")
    cache.store(running, of: "a", readSince: change)
    #expect(cache["a"]?.isRunning == true)
    cache.observe(starting, of: "a")
    #expect(cache["a"]?.isRunning == true)

    let successor = SandboxPod(["metadata": ["uid": "2"]])
    cache.observe(successor, of: "a")
    #expect(cache["a"]?.isRunning == false)
  }

  @Test func aPodOnALostNodeIsNotAbandonedBeforeMoveAfter() throws {
    let deadline = try #require(Timestamp("2026-01-01T00:00:00Z"))
    let metadata: JSON = [
      "deletionTimestamp": .string(deadline.description),
      "annotations": JSON(strings: [PodManifest.patienceAnnotation: "3600"]),
    ]
    let lost = SandboxPod(["metadata": metadata])
    #expect(!lost.isAbandoned(at: deadline + .seconds(3599), isErasing: false))
    #expect(lost.isAbandoned(at: deadline + .seconds(3601), isErasing: false))
    #expect(lost.isAbandoned(at: deadline + .seconds(61), isErasing: true))

    let waiting = SandboxPod(["metadata": metadata.with(["annotations": .none])])
    #expect(!waiting.isAbandoned(at: deadline + .seconds(86_400), isErasing: false))
  }
}
