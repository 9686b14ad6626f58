import Model

extension V1.Machine {
  /// The reason of a machine that waits while `make run` builds the guest image.
  public static let buildingGuest = "BuildingGuest"
}
