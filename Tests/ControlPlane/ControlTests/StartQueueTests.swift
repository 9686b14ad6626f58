import CellService
import JSON
import Model
import Testing

@testable import Control

@Suite struct StartQueueTests {
  private func start(_ number: Int, owner: String) throws -> any NodeCommand {
    CellCommand.createCell(
      "\(owner)\(number)", ResourceKey(owner: owner, kind: "Cell", name: "c\(number)"), inside: nil, try CellSpec([:]))
  }

  @Test func eachOwnerStartsSoManyAtATime() throws {
    var queue = StartQueue()
    let many = try (0..<100).map { try start($0, owner: "ada") }
    var running = many.filter { queue.begin($0) }
    #expect(running.map(\.workload) == many.prefix(StartQueue.atOnceMax).map(\.workload))
    // Owners do not wait for each other, and commands that end workloads never wait.
    let other = try start(0, owner: "bob")
    let begun = [queue.begin(other), queue.begin(CellCommand.removeCell("ada0"))]
    #expect(begun == [true, true])
    let next = [queue.finish(CellCommand.removeCell("ada0")), queue.finish(other)]
    #expect(next.allSatisfy { $0 == nil })
    var finished: [WorkloadID] = []
    while !running.isEmpty {
      let command = running.removeFirst()
      finished.append(command.workload)
      if let next = queue.finish(command) { running.append(next) }
      #expect(running.count <= StartQueue.atOnceMax)
    }
    #expect(finished == many.map(\.workload))
    // All starts have completed, so the next ones start immediately.
    let isBegun = queue.begin(many[0])
    #expect(isBegun)
  }
}
