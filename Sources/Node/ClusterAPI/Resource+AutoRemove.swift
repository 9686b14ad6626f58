import ContainersSchema
import MachinesSchema
import Model

extension Resource {
  /// Whether this is a cell or machine that is deleted when its processes have ended (`spec.autoRemove`).
  public var removesItself: Bool {
    if let cell = Typed<V1.Cell>(self) { return cell.spec.autoRemove == true }
    return Typed<V1.Machine>(self)?.spec.autoRemove == true
  }
}
