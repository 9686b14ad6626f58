import Control
import JSON
import Model

extension Notice {
  /// Returns version 4 of the webhook of Prometheus Alertmanager, with the additional field `text`.
  func alertmanagerPayload(_ origin: Origin) -> Payload {
    let group: JSON = [
      "alert": .string(origin.alert.name), "owner": .string(origin.alert.owner), "node": .string(origin.node),
    ]
    let labels = problems.map { problem in
      group.with([
        "alertname": .string(problem.rule.rawValue), "kind": .string(problem.subject.kind),
        "name": .string(problem.subject.name), "resourceOwner": problem.subject.otherOwner.map(JSON.string),
      ])
    }
    let common = (labels.first?.objectValue?.members ?? []).filter { label in
      labels.allSatisfy { $0[label.name] == label.value }
    }
    let alerts = zip(problems, labels).map { problem, labels -> JSON in
      let annotations: JSON = ["summary": .string(problem.sentence)]
      return [
        "status": .string(problem.state.rawValue), "labels": labels,
        "annotations": annotations.with(["description": problem.details.map(JSON.string)]),
        "startsAt": problem.since.json,
        "endsAt": problem.state == .resolved ? problem.changedAt.json : "0001-01-01T00:00:00Z",
        "generatorURL": .string(problem.subject.link(origin) ?? origin.url),
        "fingerprint": .string(Fingerprint(labels).text),
      ]
    }
    let text = chatText(origin)
    let body: JSON = [
      "version": "4", "groupKey": .string("\(origin.node):\(origin.alert)"),
      "truncatedAlerts": .integer(Int64(omittedCount)), "status": firingCount > 0 ? "firing" : "resolved",
      "receiver": .string(origin.alert.name), "groupLabels": group,
      "commonLabels": .object(JSONObject(uniqueMembers: common)), "commonAnnotations": [:],
      "externalURL": .string(origin.url), "alerts": .array(alerts), "text": .string(text),
    ]
    return Payload(json: body, text: text)
  }
}
