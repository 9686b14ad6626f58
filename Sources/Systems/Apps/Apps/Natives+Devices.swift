import AppDevices
import Wasmtime

/// Shared by the functions of all devices.
extension HostCall where Host == AppHost {
  var devices: Devices { host.services.devices }
  var user: DeviceUser { host.deviceUser }

  /// Argument `index` as a coordinate or size.
  borrowing func number(_ index: Int) -> Int { Int(int(index)) }

  /// Calls a device and converts its error for the guest.
  borrowing func onDevice<Answer>(
    _ body: () throws(DeviceError) -> Answer
  ) throws(NativeError) -> Answer {
    do throws(DeviceError) { return try body() } catch { throw .errno(error.errno) }
  }

  /// The same for a resource that the app may acquire: counts a handle and charges memory.
  borrowing func taking<Answer>(
    _ isHeld: Bool, bytes: Int = 0, _ body: () throws(DeviceError) -> Answer
  ) throws(NativeError) -> Answer {
    guard !isHeld else { return try onDevice(body) }
    let host = host
    try host.handles.take()
    do throws(NativeError) {
      host.memory.see(linear: memorySize)
      if bytes > 0 { try host.charge(bytes) }
      do throws(NativeError) { return try onDevice(body) } catch {
        host.refund(bytes)
        throw error
      }
    } catch {
      host.handles.giveBack()
      throw error
    }
  }

  /// Releases them.
  borrowing func gaveBack(bytes: Int = 0) {
    host.handles.giveBack()
    host.refund(bytes)
  }

  /// The same with a buffer of the guest, whose address and length are the arguments `index` and `index + 1`.
  borrowing func onDevice<Answer>(
    bytes index: Int, _ body: (UnsafeMutableRawBufferPointer) throws(DeviceError) -> Answer
  ) throws(NativeError) -> Answer {
    let result: Result<Answer, DeviceError> = try withBytes(at: uint(index), count: uint(index + 1)) { bytes in
      do throws(DeviceError) { return .success(try body(bytes)) } catch { return .failure(error) }
    }
    switch result {
    case .success(let answer): return answer
    case .failure(let error): throw .errno(error.errno)
    }
  }

  /// Writes a record from a queue to the buffer in arguments `index` and `index + 1`; returns its length, 0 for `nil`.
  borrowing func answer(record: [UInt8]?, in index: Int) throws(NativeError) -> Int32 {
    guard let record else { return 0 }
    try write(record, to: index)
    return Int32(record.count)
  }

  /// Size of the buffer whose length is argument `index + 1`.
  borrowing func room(_ index: Int) -> Int { Int(uint(index + 1)) }
}
