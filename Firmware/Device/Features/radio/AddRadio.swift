import DeviceApps
import DeviceLoRa
import DeviceRuntime
import Mesh

/// Gives the device its LoRa radio, and the apps its functions. The apps must have been added to the device already.
func addRadio(to device: Device, for apps: AppsPart) {
  let radio = RadioPart(device) { BoardMeshCryptography(identity: $0) }
  apps.providers.append(radio)
  device.add(radio)
}
