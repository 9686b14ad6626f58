import ClusterAPI
import BackupFormat
import JSON
import Model

/// The data of an application on one node, and the cells that are frozen while it is saved.
struct SaveRequest: Sendable {
  let owner: String
  var volumes: [String] = []
  var hostPaths: [MountedHostPath] = []
  /// The uids of the application's cells.
  var cells: [String] = []

  var json: JSON {
    [
      "owner": .string(owner), "volumes": JSON(texts: volumes), "hostPaths": .array(hostPaths.map(\.json)),
      "cells": JSON(texts: cells),
    ]
  }
}

extension SaveRequest {
  init(_ json: JSON) throws(APIError) {
    guard let owner = json["owner"]?.stringValue, let volumes = json["volumes"]?.strings,
      let cells = json["cells"]?.strings, let hostPaths = json["hostPaths"]?.arrayValue
    else { throw APIError(.invalid, "the request to save data is incomplete") }
    self.init(owner: owner, volumes: volumes, hostPaths: try hostPaths.map(MountedHostPath.init), cells: cells)
  }
}

/// One step of saving data on a node. All nodes freeze before any of them thaws, so the copies are of one moment.
struct SaveStep: Sendable {
  enum Action: String {
    /// Copies what is at rest, while the application runs.
    case begin
    case freeze
    /// Archives the changed files, and thaws.
    case capture
    /// Moves the copies into the trash, and lists them.
    case finish
    case abandon
  }

  /// Identifies the steps that belong together.
  let id: String
  let action: Action
  let request: SaveRequest

  var json: JSON { request.json.with(["id": .string(id), "action": .string(action.rawValue)]) }
}

extension SaveStep {
  init(_ json: JSON) throws(APIError) {
    guard let id = json["id"]?.stringValue, let action = json["action"]?.stringValue.flatMap(Action.init) else {
      throw APIError(.invalid, "the request to save data is incomplete")
    }
    self.init(id: id, action: action, request: try SaveRequest(json))
  }
}

/// A request to a node about one copy in its trash.
struct CopyRequest: Sendable {
  enum Action: Sendable {
    /// Protects the copy, and checks that only these cells can write where a host path returns to.
    case claim(cells: [String])
    /// Restores a host path to a place that is vacant.
    case restore(target: String)
    /// Restores a host path to its own place, after moving the files there to the trash under this id.
    case replace(trashID: String)
  }

  let id: String
  let action: Action

  var json: JSON {
    switch action {
    case .claim(let cells): ["id": .string(id), "cells": JSON(texts: cells)]
    case .restore(let target): ["id": .string(id), "target": .string(target)]
    case .replace(let trashID): ["id": .string(id), "trashID": .string(trashID)]
    }
  }
}

extension CopyRequest {
  init(_ json: JSON) throws(APIError) {
    let incomplete = APIError(.invalid, "the request for saved data is incomplete")
    guard let id = json["id"]?.stringValue else { throw incomplete }
    if let cells = json["cells"]?.strings {
      self.init(id: id, action: .claim(cells: cells))
    } else if let target = json["target"]?.stringValue {
      self.init(id: id, action: .restore(target: target))
    } else if let trashID = json["trashID"]?.stringValue {
      self.init(id: id, action: .replace(trashID: trashID))
    } else {
      throw incomplete
    }
  }
}

extension SavedData {
  var json: JSON { ["id": .string(id), "kind": .string(kind), "name": .string(name)] }

  init(_ json: JSON, on node: String?) throws(APIError) {
    guard let id = json["id"]?.stringValue, let kind = json["kind"]?.stringValue, let name = json["name"]?.stringValue
    else { throw APIError(.unavailable, "the node's answer is incomplete") }
    self.init(id: id, kind: kind, name: name, node: node)
  }
}
