import Automata

// Embedded Swift has no reflection, so the names of cases that appear in messages are written out.

extension Artifact.DecodingError {
  var text: String {
    switch self {
    case .endOfBytes(let offset): "endOfBytes(offset: \(offset))"
    case .notAnArtifact: "notAnArtifact"
    case .unknownFormat(let format): "unknownFormat(\(format))"
    case .unknownVersion(let major, let minor): "unknownVersion(major: \(major), minor: \(minor))"
    case .unknownKind(let kind): "unknownKind(\(kind))"
    case .trailingBytes(let offset): "trailingBytes(offset: \(offset))"
    }
  }
}

extension Bytecode.DecodingError {
  var text: String {
    switch self {
    case .endOfBytes(let offset): "endOfBytes(offset: \(offset))"
    case .notBytecode: "notBytecode"
    case .unknownVersion: "unknownVersion"
    case .unknownVariant(let offset): "unknownVariant(offset: \(offset))"
    case .badReference(let offset): "badReference(offset: \(offset))"
    case .trailingBytes(let offset): "trailingBytes(offset: \(offset))"
    }
  }
}

extension ModelCodec.DecodingError.Problem {
  var text: String {
    switch self {
    case .endOfBytes: "endOfBytes"
    case .notAModel: "notAModel"
    case .unknownVariant: "unknownVariant"
    case .outOfRange: "outOfRange"
    case .trailingBytes: "trailingBytes"
    case .notCanonical: "notCanonical"
    }
  }
}

extension Bytecode.Unsupported.Feature {
  public var words: String {
    switch self {
    case .description: "description"
    case .metadata: "metadata"
    case .target: "target"
    case .semantics: "semantics"
    case .errorPolicy: "error policy"
    case .hierarchy: "hierarchy"
    case .position: "position"
    case .listedVariables: "listed variables"
    case .blackBox: "black box"
    case .valueType: "value type"
    case .risingEdge: "rising edge"
    case .timedMode: "timed mode"
    case .jitter: "jitter"
    case .timedCondition: "timed condition"
    case .blocking: "blocking"
    case .severalSignals: "several signals"
    case .requireAll: "require all"
    case .debounce: "debounce"
    case .eventCondition: "event condition"
    case .dynamicWeight: "dynamic weight"
    case .weightRange: "weight range"
    case .delayRange: "delay range"
    case .textLength: "text length"
    case .folderLayout: "folder layout"
    case .site: "site"
    case .safeValue: "safe value"
    case .silence: "silence"
    case .internalTransition: "internal transition"
    case .onWrite: "on write"
    }
  }
}
