// Nothing calls these functions. They make the compiler generate the engine and the script machine once more, optimized
// for speed; the linker prefers those definitions to the ones of the module Web. See scripts/building/build-toolchain.
import Automata

public func advance(_ run: AutomatonRun, to tick: UInt64, at time: Int64) {
  run.skipIdleTicks(upTo: tick)
  run.tick()
  run.tick(at: time)
}

public func advance(_ run: NetworkRun, to tick: UInt64) {
  run.skipIdleTicks(upTo: tick)
  run.tick()
}
