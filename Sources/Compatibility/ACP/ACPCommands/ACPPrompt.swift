import AgentCommands
import JSON
import JSONRPC

/// An agent's prompts are text, so attachments become part of it.
enum ACPPrompt {
  static func text(of blocks: JSON?) throws(RPCError) -> String {
    var (text, attachments) = ("", "")
    var previous: JSON?
    for (index, block) in blocks.items.enumerated() {
      let resource = block["resource"] ?? [:]
      switch (block["type"].text, block["text"], block["uri"] ?? resource["uri"], resource["text"]) {
      case ("text", .string(let piece), _, _): text += (previous == "text" ? "\n" : "") + piece
      case ("resource_link", _, .string(let uri), _): text += "[\(block["name"].text)](\(uri))"
      case ("resource", _, .string(let uri), .string(let content)):
        // Editors put it where the user has mentioned it, which may be inside a sentence.
        text += "<\(uri)>"
        attachments += "\n\n<attachment uri=\(JSON.string(uri).text())>\n\(content)\n</attachment>"
      default:
        throw RPCError(
          .invalidParameters,
          "prompt[\(index)] cannot be passed on; accepted: text, resource_link, and resource with text. "
            + "aether agent files --put accepts other files")
      }
      previous = block["type"]
    }
    guard !text.allSatisfy(\.isWhitespace) else {
      throw RPCError(.invalidParameters, "prompt must be a list of content blocks that are not all blank")
    }
    return text + attachments
  }
}
