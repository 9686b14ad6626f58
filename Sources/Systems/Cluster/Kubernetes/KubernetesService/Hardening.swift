import JSON

/// What every pod of ours has, so that it meets a level of the Pod Security Standards.
enum Hardening {
  /// Those that `baseline` allows. `restricted` allows only `NET_BIND_SERVICE`.
  static let baselineCapabilities = [
    "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "SETFCAP",
    "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
  ]

  /// The beginning of a pod's `spec`. The pod gets no token of the API, and no variables with the addresses of others.
  ///
  /// - Parameter volumeGroup: the group that may write to its volumes.
  static func pod(volumeGroup: Int64? = nil, mayBeRoot: Bool = false) -> JSON {
    var context: JSONObject = ["seccompProfile": ["type": "RuntimeDefault"]]
    if !mayBeRoot { context["runAsNonRoot"] = true }
    if let volumeGroup {
      (context["fsGroup"], context["fsGroupChangePolicy"]) = (.integer(volumeGroup), "OnRootMismatch")
    }
    return ["automountServiceAccountToken": false, "enableServiceLinks": false, "securityContext": .object(context)]
  }

  /// A container's `securityContext`.
  ///
  /// - Parameters:
  ///   - user: `nil`: that of the image.
  ///   - allowsSetuid: only `baseline` allows it.
  static func container(
    user: Int64?, group: Int64?, isReadOnly: Bool, capabilities: [String] = [], allowsSetuid: Bool = false
  ) -> JSON {
    let kept = JSON.object(["drop": ["ALL"]]).with(["add": .list(capabilities.map(JSON.string))])
    return JSON.object(["allowPrivilegeEscalation": .bool(allowsSetuid), "capabilities": kept]).with([
      "readOnlyRootFilesystem": .bool(isReadOnly), "runAsUser": user.map(JSON.integer),
      "runAsGroup": group.map(JSON.integer),
    ])
  }
}
