import JSON

/// What an agent has found out about its model. It is part of the record, so no refusal has to be provoked twice.
struct ModelProfile: Equatable {
  /// How a server differs from the usual form of its API.
  enum Quirk: String {
    case needsResponses
    case needsCompletionTokens
    case needsAllReasoning
    case refusesReasoning
    case refusesStreamOptions
    case refusesCacheControl
  }

  /// The settings that it holds for.
  var model: JSON = []
  /// In tokens.
  var window: Int?
  var quirks: Set<Quirk> = []
  /// The digests of the last images that the model has not taken.
  var refusedImages: [String] = []

  /// This one, or a new one if the settings have changed.
  func of(_ settings: JSON) -> ModelProfile {
    let url = JSON.string(String(settings["url"].text.prefix { $0 != "?" }))
    let current = JSON.array(["provider", "name", "api", "window"].map { settings[$0] ?? .null } + [url])
    return current == model
      ? self : ModelProfile(model: current, window: settings["window"]?.integerValue.map(Int.init))
  }

  var json: JSON {
    JSON.null.with([
      "model": model, "window": window.map { .integer(Int64($0)) },
      "quirks": .array(quirks.map(\.rawValue).sorted().map(JSON.string)),
      "refused_images": refusedImages.isEmpty ? .none : .array(refusedImages.map(JSON.string)),
    ])
  }
}

extension ModelProfile {
  init(_ json: JSON) {
    model = json["model"] ?? []
    window = json["window"]?.integerValue.map(Int.init).flatMap(Window.plausible)
    quirks = Set(json["quirks"].words.compactMap(Quirk.init))
    refusedImages = json["refused_images"].words
  }
}
