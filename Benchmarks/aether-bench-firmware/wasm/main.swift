// MODULE KERNEL ROUNDS: prints the checksum, and the CPU time in nanoseconds. Compiled together with MicroWasm.
import Glibc

guard CommandLine.arguments.count == 4, let file = fopen(CommandLine.arguments[1], "rb") else { exit(2) }
var module = [UInt8](repeating: 0, count: 1 << 16)
module.removeLast(module.count - fread(&module, 1, 1 << 16, file))
let store = try Store()
guard case .function(let run) = try module.withUnsafeBytes({ try store.instantiate($0) { _ in nil } }).export("run")
else { exit(1) }
store.call(run, CommandLine.arguments[2...].compactMap { UInt64($0) })
let start = clock()
// In the slices of a device.
while store.run(fuel: 200_000) == .outOfFuel {}
print(UInt32(truncatingIfNeeded: store.result(0)), (clock() - start) * 1000)
