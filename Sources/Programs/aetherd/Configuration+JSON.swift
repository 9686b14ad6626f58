import Arguments
import AuraeAPI
import JSON

extension Configuration {
  /// For `GET /v1/settings`: the file's sections, with the daemon's own settings as they are in effect.
  var json: JSON {
    var options: JSONObject = [:]
    for option in Configuration.runOptions + AuraedOptions.auraedOptions where arguments.isGiven(option.name) {
      options["--" + option.name] = arguments.value(option.name).map { .string($0) } ?? true
    }
    return file.with([
      "listen": .string(listen), "onExit": .string(onExit.rawValue), "trustDomain": .string(trustDomain),
      "serverNames": .array(serverNames.map { .string($0) }), "changesKept": .integer(Int64(changesKept)),
      "log": ["level": .string(log.level), "format": .string(log.format)],
      "rate": ["requestsPerSecond": .integer(Int64(rate.requestsPerSecond)), "burst": .integer(Int64(rate.burst))],
      "paths": [
        "state": .string(paths.state), "runtime": .string(paths.runtime), "configuration": .string(paths.configuration),
      ],
      "options": .object(options),
    ])
  }
}
