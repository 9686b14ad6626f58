import AgentService
import Gateway
import HTTP
import HTTPServer
import JSON
import Model

/// OpenAI's API in front of each agent (docs/reference/openai.md). It is described by OpenAI, and so is not in `schemas/`.
extension AgentAPI {
  var openAIRoutes: [Route] {
    let table: [(HTTPMethod, String, HTTPHandler.Asynchronous)] = [
      (.get, "models", { .json(["object": "list", "data": [await model(try await find($1, for: .get))]]) }),
      (.get, "models/{model}", retrieveModel),
      (.post, "chat/completions", { try await complete($0, $1, CompletionRequest.init(chat:to:), ChatFormat.init) }),
      (.post, "responses", { try await complete($0, $1, CompletionRequest.init(responses:to:), ResponsesFormat.init) }),
      (.get, "responses/{response}", retrieveResponse),
      (
        .delete, "responses/{response}",
        { _, _ in
          throw OpenAIError(
            400, "a response is part of the agent's record, which is never shortened", code: "unsupported")
        }
      ),
    ]
    func route(_ method: HTTPMethod, _ path: String, _ handler: @escaping HTTPHandler.Asynchronous) -> Route {
      Route(method, "/v1/agents/{name}/openai/" + path) { request, context in
        do { return try await handler(request, context) } catch let error as OpenAIError { return error.response }
      }
    }
    return table.map(route)
      + [HTTPMethod.get, .post, .delete].map { route($0, "{rest...}", unknown).with(.streamsBody) }
  }

  @Sendable private func unknown(_ request: HTTPRequest, _ context: HTTPContext) throws -> HTTPResponse {
    throw OpenAIError(
      404, "an agent has no \(context.parameter("rest").prefix(80)); it has models, chat/completions and responses",
      code: "unknown_url")
  }

  private func model(_ agent: Agent) async -> JSON {
    [
      "id": .string(agent.key.name), "object": "model", "owned_by": .string(agent.key.owner),
      "created": .integer(await agent.resource.metadata.createdAt.milliseconds / 1000),
    ]
  }

  @Sendable private func retrieveModel(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let agent = try await find(context, for: .get)
    guard context.parameter("model") == agent.key.name else {
      throw OpenAIError(404, "the only model here is \(agent.key.name)", code: "model_not_found", parameter: "model")
    }
    return .json(await model(agent))
  }

  private func complete(
    _ request: HTTPRequest, _ context: HTTPContext,
    _ read: @Sendable (JSON, CompletionRequest.Addressee) throws -> CompletionRequest,
    _ format: (_ model: String) -> some AnswerFormat
  ) async throws -> HTTPResponse {
    let agent = try await find(context, for: .exec)
    let addressee = try await agent.addressee()
    let parsed = try await request.withDocument { try read($0, addressee) }
    return try await Completion(parsed, request, to: agent, on: context.peer.loop)
      .response(in: format(agent.key.name))
  }

  @Sendable private func retrieveResponse(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (agent, text) = (try await find(context, for: .exec), context.parameter("response"))
    if try request.queryFlag("stream") { throw OpenAIError.unsupported("stream", "a response is streamed only once") }
    guard let id = TurnID(text) else { throw OpenAIError.noResponse(text) }
    let (lease, turn) = try await agent.open(on: context.peer.loop) { try await $0.call(.get, "/turn?id=\(id.turn)") }
    await lease.release()
    guard !turn.isNull else { throw OpenAIError(502, "the response is too large to be retrieved", code: "too_large") }
    let (answer, format, last) = (Answer(recorded: turn), ResponsesFormat(model: agent.key.name), turn["last"] ?? [:])
    guard answer.prompt["request_id"] == .string(id.key), answer.prompt["client"]?["store"] != false else {
      throw OpenAIError.noResponse(text)
    }
    let hasFailed = last["type"] == "error" || last["type"] == "cancelled"
    return .json(hasFailed ? format.failed(answer, OpenAIError(ending: last)) : format.whole(answer))
  }
}

extension Agent {
  fileprivate func addressee() throws -> CompletionRequest.Addressee {
    if spec.fields.speaks != nil { return spec.servesItself ? .server : .program }
    return .model(provider: try model(spec).fields?.provider.rawValue ?? "")
  }
}
