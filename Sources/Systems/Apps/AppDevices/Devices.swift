import System
import Glibc

/// All devices of a node: one of each, shared by all apps and the host.
///
/// An app owns what it has acquired (the screen, a pin, a port, the keyboard) until ``release(_:)``; others get EBUSY.
public final class Devices: Sendable {
  public let screen: Screen
  public let input: InputDevice
  public let gpio: GPIO
  public let i2c: I2C
  public let uart: UART
  public let pwm: PWM
  public let adc: ADC
  public let sensors: Sensors
  public let battery: Battery
  public let hid: HID
  public let ble: BLE

  public init(_ options: DeviceOptions = DeviceOptions()) {
    screen = Screen(
      width: options.screenWidth, height: options.screenHeight, flushMilliseconds: options.screenFlushMilliseconds)
    input = InputDevice(screen: screen)
    gpio = GPIO(options.gpio)
    i2c = I2C(options.i2c)
    uart = UART(options.uart)
    pwm = PWM(options.pwm)
    adc = ADC(options.adc)
    sensors = Sensors(options.sensors)
    battery = Battery(options.battery)
    let radio = BluetoothRadio()
    hid = HID(radio: radio)
    ble = BLE(radio: radio)
  }

  /// Releases everything that an app has acquired. Called when the app ends.
  public func release(_ user: DeviceUser) {
    screen.release(user)
    input.release(user)
    gpio.release(user)
    i2c.release(user)
    uart.release(user)
    pwm.release(user)
    hid.release(user)
    ble.release(user)
  }
}

/// The devices of a node. The default is a screen of 320 by 240, and simulators for everything that the machine lacks.
public struct DeviceOptions: Sendable {
  /// Pixels, 1 to ``Screen/sideMax``; other values are clamped.
  public var screenWidth = 320
  public var screenHeight = 240
  /// After this time without drawing, what an app has not flushed is shown anyway.
  public var screenFlushMilliseconds: Int64 = 50
  /// As many pins as the ESP32-S3 of AkiraOS's boards has.
  public var gpio = GPIO.Backend.simulated(pinCount: 49)
  /// By bus number.
  public var i2c: [Int32: I2C.Backend] = [0: .simulated]
  public var uart: [Int32: UART.Backend] = [0: .simulated]
  public var pwm = PWM.Backend.simulated(channelCount: 8)
  public var adc = ADC.Backend.simulated(channelCount: 4)
  public var sensors = Sensors.Source.automatic(root: "/sys/bus/iio/devices", seed: 0)
  public var battery = Battery.Source.files(root: "/sys/class/power_supply")

  public init() {}
}

/// One run of an app, as an owner of devices.
public final class DeviceUser: Sendable {
  public let app: String
  private let wake: @Sendable () -> Void

  /// - Parameter wake: ends a wait of the app, which then checks its condition again; called from any thread.
  public init(app: String, wake: @escaping @Sendable () -> Void = {}) {
    self.app = app
    self.wake = wake
  }

  func signal() { wake() }
}

/// An error of a device: the error number that guests get as a negative result.
public struct DeviceError: Error, Sendable, Equatable {
  public var errno: Int32

  public init(errno: Int32) { self.errno = errno }

  /// Maps kernel errors to the error numbers that guests know.
  init(kernel errno: Int32) {
    switch errno {
    case ENOENT, ENXIO, ENODEV, ENOTTY, ENOTDIR: self.errno = ENODEV
    case EBUSY, EINVAL, ENOMEM, EAGAIN, ETIMEDOUT, EOPNOTSUPP: self.errno = errno
    case EACCES, EPERM: self.errno = EACCES
    case EMFILE, ENFILE: self.errno = EMFILE
    default: self.errno = EIO
    }
  }

  static let io = DeviceError(errno: EIO)
  static let badHandle = DeviceError(errno: EBADF)
  static let busy = DeviceError(errno: EBUSY)
  static let noDevice = DeviceError(errno: ENODEV)
  static let invalid = DeviceError(errno: EINVAL)
  static let noSpace = DeviceError(errno: ENOSPC)
  static let notFound = DeviceError(errno: ENOENT)
  static let messageSize = DeviceError(errno: EMSGSIZE)
  static let notSupported = DeviceError(errno: ENOTSUP)
  static let notConnected = DeviceError(errno: ENOTCONN)
  static let already = DeviceError(errno: EALREADY)
}

/// An open file descriptor of a device, closed with the last reference.
final class OpenDevice: Sendable {
  private let file: FileDescriptor

  init(_ path: String, _ flags: Int32) throws(DeviceError) {
    do throws(SystemError) { file = try FileDescriptor.open(path, flags) } catch {
      throw DeviceError(kernel: error.errno)
    }
  }

  init(owning raw: Int32) { file = FileDescriptor(owning: raw) }

  var raw: Int32 { file.raw }
}

/// Converts the result of a C function that returns -errno on failure.
@discardableResult
func checked(_ result: Int32) throws(DeviceError) -> Int32 {
  if result < 0 { throw DeviceError(kernel: -result) }
  return result
}
