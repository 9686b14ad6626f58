import Governance
import JSON
import Model
import Testing

@testable import SwarmService

@Suite struct AnswerTests {
  @Test func theLastLineWithAVerdictCounts() throws {
    let verdict = try #require(Verdict(text: "Approve? Let me see.\n**Rejected** - too costly\nThank you."))
    #expect(verdict.choice == .reject)
    #expect(verdict.ballotDetails.text() == #"{"reason":"too costly"}"#)
    #expect(Verdict(text: "I would approve") == nil)
  }

  @Test func aValidatorMayAnswerWithAnObject() throws {
    #expect(try Verdict(answer: ["verdict": false]).choice == .reject)
    let reason = String(repeating: "é", count: 300)
    let verdict = try Verdict(answer: ["verdict": "Abstain", "reason": .string(reason), "impact": 7, "answered": 1])
    #expect(verdict.choice == .abstain)
    #expect(verdict.ballotDetails == ["reason": .string(String(reason.prefix(280))), "impact": 7])
  }

  @Test(arguments: [JSON?.none, "Perhaps", ["verdict": "perhaps"], ["verdict": 1], true])
  func anAnswerWithoutAVerdictIsRefused(answer: JSON?) {
    #expect(throws: APIError.self) { try Verdict(answer: answer) }
  }

  @Test func onlyTheLastLineMayEndATaskInSmallLetters() {
    #expect(TaskOutcome(answer: "Working.\ndone: 42") == .finished(succeeded: true, message: "42"))
    #expect(TaskOutcome(answer: "FAILED: no disk\nSorry.") == .finished(succeeded: false, message: "no disk"))
    #expect(TaskOutcome(answer: "Failed tests were mended.\nThat is all.") == nil)
  }

  @Test func reportsHaveTheFormatThatMembersRead() {
    let lease = TaskLease(initiative: 7, taskIndex: 0, attempt: 2)
    let start = #"{"initiative":7,"task":0,"attempt":2"#
    #expect(lease.report(.finished(succeeded: true, message: nil)).text() == start + #","succeeded":true}"#)
    #expect(lease.report(.aborted(reason: "late")).text() == start + #","message":"late"}"#)
  }
}
