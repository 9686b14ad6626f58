import DataItems
import DeviceRuntime
import MicroWasm

/// The host functions that a device implements, by their import names. The table refers to their numbers, and each
/// family is a run of cases.
enum Native: UInt8 {
  case gpio_read, gpio_write, gpio_configure, pwm_set, pwm_disable, adc_read, adc_read_mv, sensor_read

  case get_time_ms, rtc_get_uptime_ms, clock, timer_create, timer_start, timer_stop, timer_elapsed, timer_free
  case rtc_get_unix_time, rtc_alarm_fired, rtc_set_unix_time, rtc_set_alarm, wdt_pet

  case delay, sleep_ms, clock_gettime, printf_native, log_debug, log_info, log_error, log, exit, abort
  case crypto_sha256, crypto_hmac_sha256, crypto_random
  case app_get_self_name, app_get_status, app_list, app_start, app_stop, app_switch

  case malloc, calloc, realloc, free, strdup, memmove, memset, memcmp, memchr, strlen, strcmp, strncmp, strncasecmp
  case strcpy, strncpy, strchr, strstr, strspn, strcspn, atoi, strtol, strtoul, printf, sprintf, snprintf, puts, putchar
  case isupper, isalpha, isspace, isgraph, isprint, isdigit, isxdigit, isalnum, tolower, toupper

  case display_get_width, display_get_height, display_get_size, display_flush, display_clear, display_pixel
  case display_rect, display_rect_outline, display_line, display_hline, display_vline, display_circle
  case display_circle_fill, display_rounded_rect, display_rounded_rect_fill, display_triangle, display_triangle_fill
  case display_text, display_text_large, display_text_huge, display_number, display_bitmap, display_bitmap_transparent
  case display_progress_bar

  case storage_open, storage_close, storage_read, storage_write, storage_delete, storage_list
  case fs_open, fs_close, fs_read, fs_write, fs_seek, fs_tell, fs_stat, fs_unlink, fs_mkdir, fs_readdir
  case settings_get, settings_set, settings_delete

  case msg_subscribe, msg_unsubscribe, msg_publish, msg_recv, msg_try_recv, msg_pending

  case args_get, args_sizes_get, environ_get, environ_sizes_get, clock_res_get, clock_time_get, poll_oneoff
  case random_get, sched_yield, fd_write, fd_read, fd_close, fd_seek, fd_fdstat_get

  case i2c_read_reg, i2c_write_reg

  /// The last is the form of `input_poll_event` that is given the size of its buffer.
  case input_get_buttons, input_poll_event, input_poll_event_sized

  case net_open, net_event_pop, net_get_ip, net_connect, net_bind, net_listen, net_close, net_tx_bind, net_rx_bind
  case net_tx_flush

  case mqtt_connected, mqtt_publish, mqtt_subscribe, mqtt_poll, ha_light_register, ha_light_report, ha_light_poll
}

/// A Linux error number, which the app gets negated; or one of two ways in which a call does not return.
public struct Errno: Error, Equatable {
  var number: Int32

  public static var notPermitted: Self { Self(number: 1) }
  public static var notFound: Self { Self(number: 2) }
  public static var io: Self { Self(number: 5) }
  public static var badHandle: Self { Self(number: 9) }
  public static var tryAgain: Self { Self(number: 11) }
  public static var outOfMemory: Self { Self(number: 12) }
  public static var denied: Self { Self(number: 13) }
  public static var fault: Self { Self(number: 14) }
  public static var busy: Self { Self(number: 16) }
  public static var exists: Self { Self(number: 17) }
  public static var noDevice: Self { Self(number: 19) }
  public static var notFolder: Self { Self(number: 20) }
  public static var isFolder: Self { Self(number: 21) }
  public static var invalid: Self { Self(number: 22) }
  public static var tooManyHandles: Self { Self(number: 24) }
  public static var noSpace: Self { Self(number: 28) }
  public static var nameTooLong: Self { Self(number: 36) }
  public static var notEmpty: Self { Self(number: 39) }
  public static var noData: Self { Self(number: 61) }
  public static var messageSize: Self { Self(number: 90) }
  public static var notSupported: Self { Self(number: 95) }
  public static var inUse: Self { Self(number: 98) }
  public static var notConnected: Self { Self(number: 107) }
  public static var timedOut: Self { Self(number: 110) }
  public static var unreachable: Self { Self(number: 113) }
  public static var already: Self { Self(number: 114) }
  /// The app ends as ``Guest/end`` says.
  static var end: Self { Self(number: -1) }
  /// The call is repeated at ``Guest/wakeTime``.
  static var retry: Self { Self(number: -2) }
}

/// Imports are bound once, when the app is loaded. Capabilities cannot change while it runs, so that is where they are
/// checked: an import that is not granted is bound to a function that only returns the error.
extension Guest {
  private static var givesAddress: UInt32 { 0x100 }

  func bind(_ wanted: Import, _ type: FunctionType) -> HostFunction {
    let context = Unmanaged.passUnretained(self).toOpaque()
    func constant(_ value: Int32) -> HostFunction {
      HostFunction(context: nil, tag: UInt32(bitPattern: value), isLeaf: true) { _, slots, tag in
        slots[0] = UInt64(tag)
        return HostFunction.done
      }
    }
    guard let row = NativeTable.row(for: wanted, type) else {
      let tag = UInt32(unknownImports.count)
      if tag < 16 { unknownImports.append(.text("%.%", wanted.module.shown, wanted.name.shown)) }
      return HostFunction(context: context, tag: tag) { context, _, tag in
        let guest = Unmanaged<Guest>.fromOpaque(context.unsafelyUnwrapped).takeUnretainedValue()
        let name = tag < 16 ? guest.unknownImports[Int(tag)] : [UInt8]("an import")
        guest.end = .failed(.text("trapped: % is not offered by this device with these types", name))
        return HostFunction.trap
      }
    }
    guard row.capabilities == 0 || row.capabilities & app.record.capabilities != 0 else { return constant(row.refusal) }
    if row.capabilities != 0, let function = bindToProvider(wanted, type) { return function }
    guard let native = row.native else { return constant(row.answer) }
    let tag = UInt32(native.rawValue) | (row.givesAddress ? Self.givesAddress : 0)
    // Pins and clocks are polled in tight loops, and take so little time that they need no fuel.
    if native == .gpio_read {
      return HostFunction(context: context, tag: tag, isLeaf: true) { context, slots, _ in
        Unmanaged<Guest>.fromOpaque(context.unsafelyUnwrapped)._withUnsafeGuaranteedRef { $0.readPin(slots) }
        return HostFunction.done
      }
    }
    if native == .gpio_write { return HostFunction(context: context, tag: tag, isLeaf: true, body: writeGuestPin) }
    if native.rawValue >= Native.get_time_ms.rawValue, native.rawValue <= Native.wdt_pet.rawValue {
      return HostFunction(context: context, tag: tag, isLeaf: true) { context, slots, tag in
        Unmanaged<Guest>.fromOpaque(context.unsafelyUnwrapped)._withUnsafeGuaranteedRef {
          let native = unsafeBitCast(UInt8(truncatingIfNeeded: tag), to: Native.self)
          slots[0] = UInt64(bitPattern: $0.time(native, Int32(truncatingIfNeeded: slots[0])))
        }
        return HostFunction.done
      }
    }
    return HostFunction(context: context, tag: tag) { context, slots, tag in
      Unmanaged<Guest>.fromOpaque(context.unsafelyUnwrapped)._withUnsafeGuaranteedRef { $0.dispatch(slots, tag) }
    }
  }

  private func dispatch(_ slots: Slots, _ tag: UInt32) -> UInt8 {
    let native = unsafeBitCast(UInt8(truncatingIfNeeded: tag), to: Native.self)
    let call = Call(slots: slots, memory: memory, store: store)
    var result: Int32
    store.charge(64)
    do throws(Errno) {
      switch native.rawValue {
      case ..<Native.delay.rawValue: result = try hardware(native, call)
      case ..<Native.malloc.rawValue: result = try basics(native, call)
      case ..<Native.display_get_width.rawValue: result = try library(native, call)
      case ..<Native.storage_open.rawValue: result = try display(native, call)
      case ..<Native.msg_subscribe.rawValue: result = try storage(native, call)
      case ..<Native.args_get.rawValue: result = try messages(native, call)
      case ..<Native.i2c_read_reg.rawValue: result = wasi(native, call)
      case ..<Native.input_get_buttons.rawValue: result = try i2c(native, call)
      case ..<Native.net_open.rawValue: result = try input(native, call)
      case ..<Native.mqtt_connected.rawValue: result = try streams(native, call)
      default: result = try mqtt(native, call)
      }
    } catch {
      if error == .end { return HostFunction.trap }
      if error == .retry { return HostFunction.retry }
      result = tag & Self.givesAddress != 0 ? 0 : -error.number
    }
    if native.rawValue >= Native.net_open.rawValue { endWait() }
    slots[0] = UInt64(UInt32(bitPattern: result))
    return store.fuel < 0 ? HostFunction.suspend : HostFunction.done
  }

  /// For the functions whose arguments decide what they need.
  func require(_ capability: Capability) throws(Errno) {
    guard app.record.capabilities >> UInt64(capability.rawValue) & 1 == 1 else { throw .notPermitted }
  }
}

/// The bits of the mask that are checked during a call.
enum Capability: UInt8 {
  case storageRead = 6
  case storageWrite = 7
  case gpioWrite = 10
  case appControl = 16
  case fsRead = 26
  case fsWrite = 27
}

extension UnsafeRawBufferPointer {
  /// Short, and valid UTF-8.
  fileprivate var shown: [UInt8] { prefix(48).map { $0 < 0x20 || $0 > 0x7E ? UInt8(ascii: "?") : $0 } }
}

extension NativeTable {
  struct Row {
    /// Any one of them is needed.
    var capabilities: UInt64 = 0
    var native: Native?
    /// The result if there is no implementation.
    var answer: Int32 = 0
    /// The result without the capability.
    var refusal: Int32 = -1
    var givesAddress = false
  }

  static func row(for wanted: Import, _ type: FunctionType) -> Row? {
    let text = UnsafeRawBufferPointer(start: rows.utf8Start, count: rows.utf8CodeUnitCount)
    var position = 0
    func word() -> UnsafeRawBufferPointer {
      let start = position
      while position < text.count, text[position] > 0x20 { position += 1 }
      defer { position += 1 }
      return UnsafeRawBufferPointer(start: rows.utf8Start + start, count: position - start)
    }
    var isInModule = false
    while position < text.count {
      let name = word()
      if name[0] == UInt8(ascii: "[") {
        isInModule = name.dropFirst().dropLast().elementsEqual(wanted.module)
        continue
      }
      let (signature, capabilities, answer) = (word(), word(), word())
      let isPrefix = name[name.count - 1] == UInt8(ascii: "_")
      guard isInModule, isPrefix || name.count == wanted.name.count, wanted.name.starts(with: name),
        fits(type, signature)
      else { continue }
      var row = Row()
      for letter in capabilities where letter >= 0x30 { row.capabilities |= 1 << UInt64(letter - 0x30) }
      let number = answer.reduce(0 as Int32) { $1 &- 0x30 < 10 ? $0 * 10 + Int32($1 - 0x30) : $0 }
      if answer[0] == UInt8(ascii: "#") { row.native = Native(rawValue: UInt8(number)) }
      row.answer = answer[0] == UInt8(ascii: "-") ? -number : number
      row.givesAddress = signature[0] == UInt8(ascii: "a")
      row.refusal = row.givesAddress ? 0 : signature[0] == UInt8(ascii: "w") ? 63 : -1
      return row
    }
    return nil
  }

  /// AkiraOS ignores whether an import declares a 32-bit result, and modules of both kinds exist.
  private static func fits(_ type: FunctionType, _ signature: UnsafeRawBufferPointer) -> Bool {
    let result: ValueType = signature[0] == UInt8(ascii: "l") ? .i64 : .i32
    guard type.results.isEmpty ? result == .i32 : type.results.count == 1 && type.results[0] == result else {
      return false
    }
    return signature[0] == UInt8(ascii: "*")
      || type.parameters.elementsEqual(signature.dropFirst()) { $0 == ($1 == UInt8(ascii: "l") ? .i64 : .i32) }
  }
}
