import Containerfile
import Images
import Model

/// The contexts from `--build-context`, which replace images and stages with the same name.
struct NamedContexts: Sendable {
  enum Context: Sendable {
    /// A folder, given by its path in the archive of the request.
    case folder(String)
    case image(String)
    /// A repository, or an archive or file on a web server.
    case remote(RemoteSource)
  }

  private static let countMax = 64
  private static let imageScheme = "docker-image://"

  private var contexts: [String: Context] = [:]

  init(_ given: [String: String]) throws(APIError) {
    guard given.count <= Self.countMax else { throw .invalid("contexts", "has more than \(Self.countMax) names") }
    for (name, text) in given {
      let field = "contexts.\(name.prefix(80))"
      guard !name.isEmpty, name != "scratch" else { throw .invalid(field, "is not the name of an image or a stage") }
      guard contexts.updateValue(try Self.context(text, field), forKey: Self.key(name)) == nil else {
        throw .invalid(field, "is given twice")
      }
    }
  }

  subscript(name: String) -> Context? { contexts[Self.key(name)] }

  /// Returns a key that is the same for all spellings of an image's or a stage's name.
  private static func key(_ name: String) -> String {
    ((try? ImageReference(name)) ?? (try? ImageReference(name.lowercased())))?.description ?? name.lowercased()
  }

  /// Parses the value of one context. Errors name `field`.
  private static func context(_ text: String, _ field: String) throws(APIError) -> Context {
    if text.hasPrefix(imageScheme) { return .image(String(text.dropFirst(imageScheme.count))) }
    let source: RemoteSource?
    do throws(ContainerfileError) { source = try RemoteSource(text) } catch {
      throw APIError(.invalid, "\(field): \(error.message)", field: field)
    }
    if var source {
      source.unpacks = true
      return .remote(source)
    }
    guard !text.contains("://") else {
      throw .invalid(
        field, "is \"\(text.prefix { $0 != ":" }.prefix(80))://…\"",
        accepted: "a folder, docker-image://IMAGE, or an HTTP URL; aether image import reads OCI layouts")
    }
    return .folder(text)
  }
}
