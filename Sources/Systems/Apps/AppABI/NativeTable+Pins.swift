import AppFormat

extension NativeTable {
  /// GPIO, buses, sensors, power.
  static var pins: [NativeFunction] {
    let gpio = Row(family: .gpio, capabilities: [.gpioWrite])
    let sensors = Row(family: .sensors, capabilities: [.sensorRead], rate: .sensor)
    let uart = Row(family: .uart, capabilities: [.uart])
    let i2c = Row(family: .i2c, capabilities: [.i2c])
    let pwm = Row(family: .pwm, capabilities: [.pwm])
    let adc = Row(family: .adc, capabilities: [.adc])
    let power = Row(family: .power, capabilities: [.powerRead])
    return [
      gpio(
        "gpio_configure", "pin flags", needs: [.gpioRead, .gpioWrite],
        "Makes a pin an input or an output; outputs need gpio.write."),
      gpio("gpio_read", "pin", needs: [.gpioRead], "0 or 1; the app must have configured the pin."),
      gpio("gpio_write", "pin value", "Sets an output."),

      sensors(
        "sensor_read", "channel", limitedResult: .min,
        "In thousandths of the channel's unit; −2^31 if there is no value or the rate limit is exceeded."),

      uart("uart_open", "port baud", "Returns a handle; −EBUSY while an app uses the port."),
      uart("uart_write", "uart data[]", "Returns the number of bytes accepted."),
      uart("uart_read", "uart into[]=", "Does not block; 0: no data."),
      uart("uart_close", "uart", "Releases the port."),

      i2c(
        "i2c_read_reg", "bus address register into[]=", lengths: ["into": .valid(0...256)],
        "Reads up to 256 bytes from a device's register."),
      i2c(
        "i2c_write_reg", "bus address register data[]", lengths: ["data": .valid(0...256)],
        "Writes up to 256 bytes to a device's register."),

      pwm("pwm_set", "channel hertz percent", "1 to 10,000,000 Hz, 0 to 100 percent."),
      pwm("pwm_disable", "channel", "Switches the output off."),

      adc("adc_read", "channel", "0 to 4095."),
      adc("adc_read_mv", "channel", "Millivolts, 0 to 3,300."),

      power("power_get_mode", "", "0 active, 1 idle, 2 light sleep, 3 deep sleep, 4 hibernation."),
      power("power_get_battery_level", "", "Percent; −ENODEV without a battery."),
      power(
        "power_get_battery_status", "status[]=",
        "12 bytes: percent, flags (1 charging, 2 low), 2 reserved, millivolts, milliamperes (positive: charging)."),
      power(
        "power_set_mode", "mode", needs: [.powerControl],
        "Light sleep lasts until a wake-up source fires, −EINVAL if none is set; deep sleep and hibernation: −ENOTSUP."),
      power(
        "power_wake_on_gpio", "pin edge", needs: [.powerControl],
        "Wakes the app when a configured pin changes: 0 low, 1 high, 2 any change."),
      power(
        "power_wake_on_timer", "milliseconds", needs: [.powerControl],
        "Wakes the app after this time asleep."),
      power("power_set_low_power", "enabled", needs: [.powerControl], "Hints that the app should use less power."),
    ]
  }
}
