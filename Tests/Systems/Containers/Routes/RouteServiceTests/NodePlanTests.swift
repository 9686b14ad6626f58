import JSON
import Testing

@testable import RouteService

@Suite struct NodePlanTests {
  private let document: JSON = [
    "routes": [], "nodes": [["index": 2, "token": "theirs", "cells": ["b"]]], "targets": [["cell": "a", "port": 80]],
    "token": "ours", "origins": ["10.0.0.1"], "serving": ["b"],
  ]

  @Test func aPlanIsEncodedAsItWasReceived() throws {
    let challenges: [String: ChallengeAnswer] = ["shop.example": .http(path: "/token", content: "answer")]
    let plan = try #require(NodePlan(json: NodePlan.message(document, challenges: challenges)))
    #expect(plan.json.bytes() == document.bytes())
    #expect(plan.challenges == challenges)
    #expect(NodePlan(json: NodePlan.message(document, challenges: nil))?.challenges.isEmpty == true)
  }

  @Test func savedPlansAreAccepted() {
    #expect(NodePlan(json: NodePlan.savedForm(of: document))?.serving == [])
    #expect(NodePlan(json: NodePlan.savedForm(of: NodePlan.emptyDocument))?.peers == PeerPlan())
  }

  @Test(arguments: ["routes", "nodes", "targets", "token", "origins"])
  func anIncompletePlanIsRefused(field: String) {
    #expect(NodePlan(json: document.with([field: .none])) == nil)
  }
}
