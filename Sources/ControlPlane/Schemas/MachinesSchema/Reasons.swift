import Model

extension V1.Machine {
  /// The reason of a machine that waits while `make run` builds the guest image.
  public static let buildingGuest = "BuildingGuest"
}

extension V1.Machine.Status {
  /// Whether the machine waits for a volume, a secret or a config before it boots.
  public var lacksDependency: Bool {
    phase == "Pending" && ["NoVolume", "VolumeInUse", "NoSecret", "NoConfig"].contains(reason)
  }
}
