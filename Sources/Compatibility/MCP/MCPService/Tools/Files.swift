import Bytes
import JSON
import Model

/// The tools for files. They run commands, so that they see what commands see and work alike in every kind of sandbox.
extension API {
  enum Content {
    /// - Parameter size: of the whole file.
    case file([UInt8], size: Int64)
    /// `entries`, and `nextOffset` if there are more.
    case directory(JSON)
  }

  private static let entriesMax = 200
  private static let fileTimeout = Duration.seconds(120)
  /// The exit code of the scripts for a path that does not exist.
  private static let missing: Int64 = 44

  /// Prints `directory` or the file's size in a line, then the content or the entries. No name has a slash, so one ends
  /// each part of an entry. `sort` takes lines, so line breaks in names are NUL meanwhile.
  private static let reading = #"""
    export LC_ALL=C
    [ -e "$1" ] || exit \#(missing)
    if [ -d "$1" ]; then
      cd "$1" && ls . >/dev/null && echo directory || exit
      find . -mindepth 1 -maxdepth 1 -print0 | sort -z | tr '\0\n' '\n\0' | tail -n "+$2" | head -n \#(entriesMax + 1) |
        tr '\0\n' '\n\0' | xargs -0 -r stat -c '%f %s %n/'
    elif [ -f "$1" ]; then
      exec <"$1" && stat -L -c %s "$1" && tail -c "+$2" | head -c "$3"
    else
      echo "is neither a regular file nor a directory" >&2; exit 1
    fi
    """#

  /// The file is replaced only by complete content.
  private static let writing = #"""
    set -e
    file=$1; [ ! -L "$file" ] || file=$(readlink -f "$file")
    [ ! -e "$file" ] || [ -f "$file" ] || { echo "is not a regular file" >&2; exit 1; }
    mkdir -p "${file%/*}/"; part=${file%/*}/.aether-$2
    trap 'rm -f "$part"' EXIT
    cat >"$part"; [ "$(stat -c %s "$part")" = "$4" ]
    if [ "$3" = true ]; then cat "$part" >>"$file"; exit; fi
    if [ -e "$file" ]; then chown "$(stat -c %u:%g "$file")" "$part" || :; chmod "$(stat -c %a "$file")" "$part"; fi
    mv -f "$part" "$file"
    """#

  func readFile(_ arguments: JSON) async throws -> JSON {
    let (offset, length) = (arguments["offset"].whole, Int(arguments["length"].whole))
    // One byte more shows whether the file goes on: files in /proc have no size.
    switch try await read(arguments["path"].text, in: target(arguments, for: .exec), offset: offset, length: length + 1)
    {
    case .directory(let listing): return listing.with(["type": "directory"])
    case .file(let bytes, let size):
      let part = Array(bytes.prefix(length))
      // A character that the range cuts is left for the next one.
      let cuts = arguments["encoding"] == "base64" ? 0 : bytes.count > length ? min(4, length) : 1
      let text = (0..<cuts).lazy.compactMap { String(text: part.dropLast($0)) }.first
      let count = text?.utf8.count ?? part.count
      return JSON.null.with([
        "type": "file", "size": .integer(size), "encoding": text == nil ? "base64" : "text",
        "content": .string(text ?? Base64.encode(part)),
        "nextOffset": count < bytes.count ? .integer(offset + Int64(count)) : .none,
      ])
    }
  }

  func writeFile(_ arguments: JSON) async throws -> JSON {
    guard arguments["path"].text.last != "/" else {
      throw APIError.invalid("arguments.path", "ends with /", accepted: "the path of a file")
    }
    var content = Array(arguments["content"].text.utf8)
    if arguments["encoding"] == "base64" {
      do { content = try Base64.decode(String(decoding: content.filter { $0 > 32 }, as: UTF8.self)) } catch {
        throw APIError.invalid("arguments.content", "is not valid Base64")
      }
    }
    _ = try await onFile(
      arguments["path"].text, API.writing,
      [randomName(byteCount: 8), String(arguments["append"] == true), String(content.count)],
      in: target(arguments, for: .exec), input: content, outputBytesMax: 0)
    return ["bytesWritten": .integer(Int64(content.count))]
  }

  func read(_ path: String, in target: Target, offset: Int64, length: Int) async throws -> Content {
    let output = try await onFile(
      path, API.reading, [String(offset + 1), String(length)], in: target, outputBytesMax: length + (64 << 10))
    let first = String(decoding: output.prefix { $0 != 10 }, as: UTF8.self)
    let rest = output.drop { $0 != 10 }.dropFirst()
    if let size = Int64(first) { return .file(Array(rest.prefix(length)), size: size) }
    guard first == "directory" else { throw APIError(.failedPrecondition, "stat in \(target) does not print a size") }
    let parts = rest.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
    let entries = stride(from: 1, to: parts.count, by: 2).map { index -> JSON in
      let fields = parts[index - 1].split(whereSeparator: \.isWhitespace)
      let types: [Int: JSON] = [0o10: "file", 0o04: "directory", 0o12: "link"]
      return [
        "name": .string(parts[index]),
        "type": fields.first.flatMap { Int($0, radix: 16) }.flatMap { types[$0 >> 12] } ?? "other",
        "size": .integer(fields.dropFirst().first.flatMap { Int64($0) } ?? 0),
      ]
    }
    return .directory(
      JSON.null.with([
        "entries": .array(Array(entries.prefix(API.entriesMax))),
        "nextOffset": entries.count > API.entriesMax ? .integer(offset + Int64(API.entriesMax)) : .none,
      ]))
  }

  private func onFile(
    _ path: String, _ script: String, _ words: [String], in target: Target, input: [UInt8] = [], outputBytesMax: Int
  ) async throws -> [UInt8] {
    guard !path.utf8.contains(0) else { throw APIError.invalid("path", "has a NUL character") }
    // No program takes such a path for an option.
    let outcome = try await shell(
      script, [path.utf8.first == UInt8(ascii: "/") ? path : "./" + path] + words, in: target, input: input,
      keeping: Excerpt(head: outputBytesMax), timeout: API.fileTimeout)
    let place = "\(path.prefix(200)) in \(target)"
    switch outcome.code {
    // The status of a pipeline does not tell that a program in it has failed.
    case 0 where outputBytesMax == 0 || outcome.stderr.head.isEmpty: return outcome.stdout.head
    case API.missing: throw APIError(.notFound, "there is no \(place)")
    case nil: throw APIError(.requestTimeout, "\(place): no answer within \(API.fileTimeout)")
    default: throw APIError(.invalid, "\(place): \(outcome.stderr.text.prefix(500))")
    }
  }
}

extension String {
  /// `nil` unless the bytes are UTF-8 without NUL.
  init?(text bytes: some Collection<UInt8>) {
    guard !bytes.contains(0) else { return nil }
    self.init(validating: bytes, as: UTF8.self)
  }
}
