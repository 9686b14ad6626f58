import Gateway
import Governance
import HTTP
import HTTPServer
import JSON

extension SwarmRoutes {
  var scouting: [Route] {
    [
      Route(.get, "/v1/swarms/{name}/discoveries") { request, context in
        let local = try await find(request, context, query: ["limit"]).client.localState()
        let state = local.state
        let (limit, proposed) = (try request.queryInteger("limit", 0 ... .max) ?? .max, state.initiativesByURL)
        let items = state.discoveries.suffix(Int(limit)).reversed().map { discovery in
          discovery.with(["propose": .none, "initiative": proposed[discovery["url"].text].map { .count($0.id) }])
        }
        return list(items, local)
      },
      Route(.post, "/v1/swarms/{name}/discoveries") { request, context in
        let swarm = try await find(request, context)
        return list(try await swarm.scout().map(\.json), try await swarm.client.localState())
      },
    ]
  }
}

extension Reading {
  package var json: JSON {
    .fields([
      "source": .string(source.name), "found": .count(found.count), "added": .count(added),
      "problem": problem.map { .string($0) },
    ])
  }
}
