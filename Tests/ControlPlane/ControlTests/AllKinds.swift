import AppService
import AutomatonService
import CellService
import Control
import Model

/// The control loop with all kinds, to show that they do not interfere with each other.
let allKinds = CellDriver.kinds + AutomatonDriver.kinds + AppDriver.kinds
let registry = KindRegistry(allKinds.map(\.definition))
