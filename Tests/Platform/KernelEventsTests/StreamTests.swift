import Synchronization
import Testing

@testable import KernelEvents

@Suite struct StreamTests {
  private func event(_ number: Int, group: UInt64 = 1) -> ObservedEvent {
    var groups = ObservedEvent.Groups(repeating: 0)
    groups[0] = group
    groups[1] = 100
    return ObservedEvent(
      event: KernelEvent(
        .executed, time: UInt64(number), cgroup: group, process: Int32(number), innerProcess: 0, name: ""),
      groups: groups)
  }

  @Test func aSlowListenerIsToldWhatItLost() async {
    let listeners = Listeners { _ in }
    let stream = listeners.stream(groups: nil)
    let max = EventQueue.elementsMax
    listeners.deliver((0..<max).map { event($0) }, lost: 7)
    listeners.deliver((max..<max + 10).map { event($0) }, lost: 0)
    listeners.finish()
    var iterator = stream.makeAsyncIterator()
    // One for the loss of 7, ten for the later events.
    #expect(await iterator.next() == .lost(11))
    for number in 11..<max { #expect(await iterator.next() == .event(event(number).event)) }
    #expect(await iterator.next() == .lost(7))
    for number in max..<max + 10 { #expect(await iterator.next() == .event(event(number).event)) }
    #expect(await iterator.next() == nil)
    // Also losses that are themselves dropped.
    let queue = EventQueue(groups: nil)
    for _ in 0..<max + 5 { queue.add([], lost: 3) }
    #expect(await queue.next() == .lost(15))
  }

  @Test func listenersGetTheirGroups() async {
    let watched = Recorder()
    let listeners = Listeners { watched.add($0) }
    do {
      let first = listeners.stream(groups: [1])
      let parent = listeners.stream(groups: [100, 5])
      let all = listeners.stream(groups: nil)
      listeners.deliver([event(1), event(2, group: 2), event(3)], lost: 0)
      for (stream, expected) in [(first, [1, 3]), (parent, [1, 2, 3]), (all, [1, 2, 3])] {
        var iterator = stream.makeAsyncIterator()
        for number in expected {
          #expect(await iterator.next() == .event(event(number, group: number == 2 ? 2 : 1).event))
        }
      }
    }
    #expect(watched.values.prefix(3) == [[1], [1, 5, 100], nil])
    #expect(watched.values.count == 6 && watched.values.last == [])
  }

  @Test func cancellationEndsAStream() async {
    let listeners = Listeners { _ in }
    let stream = listeners.stream(groups: nil)
    let task = Task { for await _ in stream {} }
    task.cancel()
    await task.value
    let late = Task { for await _ in listeners.stream(groups: nil) {} }
    try? await Task.sleep(for: .milliseconds(10))
    late.cancel()
    await late.value
  }
}

/// What a `Listeners` object wants to watch, in the order of the changes.
private final class Recorder: Sendable {
  private let state = Mutex<[Set<UInt64>?]>([])

  var values: [Set<UInt64>?] { state.withLock { $0 } }

  func add(_ groups: Set<UInt64>?) { state.withLock { $0.append(groups) } }
}
