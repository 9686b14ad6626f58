import ComposeFormat
import ContainersSchema
import DockerSyntax
import JSON
import Model

/// Translates the devices and GPUs of a service.
extension Translation {
  /// Returns the container devices for a service's `devices`, `gpus` and device reservations.
  mutating func devices(of service: Value) -> [JSON] {
    let requests = (service["gpus"]?.items ?? []) + (service.at("deploy.resources.reservations.devices")?.items ?? [])
    var all = (service["devices"]?.items ?? []).map { device($0) }
    for request in requests { all += gpuDeviceNames(of: request).map { Container.Device(source: $0).json } }
    return all
  }

  /// Translates an item of `devices`, and records an error unless it allows both reading and writing.
  private mutating func device(_ device: Value) -> JSON {
    if let permissions = device["permissions"]?.text, !permissions.contains("r") || !permissions.contains("w") {
      findings.error(device.place, "a device is given for reading and writing; write rw, or remove it")
    }
    let isName = DockerSyntax.isDeviceName(device["source"]?.text ?? "")
    return Container.Device(fields: [
      .source: device["source"]?.json, .target: isName ? .none : (device["target"] ?? device["source"])?.json,
    ]).json
  }

  /// Returns the CDI device names for a request for GPUs.
  private mutating func gpuDeviceNames(of request: Value) -> [String] {
    var gpus = DockerSyntax.GPURequest()
    gpus.driver = request["driver"]?.text ?? ""
    gpus.count = request["count"]?.filled?.text
    gpus.ids = request["device_ids"]?.words ?? []
    gpus.capabilities = request["capabilities"]?.words ?? []
    if let options = request["options"], !options.members.isEmpty {
      findings.warn(options.place, "has no effect: the node's CDI file says how a device is given")
    }
    guard let names = gpus.deviceNames else {
      findings.error(request.place, "is not supported; accepted: \(DockerSyntax.GPURequest.accepted)")
      return []
    }
    return names
  }
}
