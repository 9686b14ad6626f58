import Model

extension V1.Machine {
  /// The reason of a machine that waits while `make run` builds the guest image.
  public static let buildingGuest = "BuildingGuest"
}

extension V1.Machine.Status {
  /// It does not boot until a volume, a secret or a config is available.
  public var lacksDependency: Bool {
    phase == "Pending" && ["NoVolume", "VolumeInUse", "NoSecret", "NoConfig"].contains(reason)
  }
}
