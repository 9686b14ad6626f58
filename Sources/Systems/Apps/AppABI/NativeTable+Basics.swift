import AppFormat

extension NativeTable {
  /// Core, log, time, memory, timers, real-time clock, watchdog.
  static var basics: [NativeFunction] {
    let core = Row(family: .core)
    let log = Row(module: "akira_log", family: .log, rate: .log)
    let time = Row(module: "akira_time", family: .time)
    let memory = Row(family: .memory, capabilities: [.memory])
    let timers = Row(family: .timers, capabilities: [.timer])
    let clock = Row(family: .clock, capabilities: [.rtcRead])
    let watchdog = Row(family: .watchdog, capabilities: [.wdt])
    return [
      core("delay", "microseconds", "Waits. Returns 0; −EINVAL for a negative time."),
      core(
        "printf_native", "text$", rate: .log, "Writes a line to the app's log; the guest does the formatting."),

      log("log_debug", "text$", gives: .nothing, "Logs a line at debug level."),
      log("log_info", "text$", gives: .nothing, "Logs a line at info level."),
      log("log_error", "text$", gives: .nothing, "Logs a line at error level."),

      time("get_time_ms", "", gives: .int64, "Milliseconds since the host started; monotonic."),
      time("sleep_ms", "milliseconds", "Waits for 1 to 3,599,999 ms; −EINVAL for other values."),

      memory(
        "mem_alloc", "size:u", gives: .address,
        "Allocates up to 16 MiB within the app's quota, aligned to 8 bytes; 0 if there is no memory left."),
      memory(
        "mem_free", "address:u", gives: .nothing, "Frees memory of mem_alloc; other addresses are ignored."),

      timers("timer_create", "", "Creates a stopped stopwatch. Returns its handle; −ENOMEM if all are in use."),
      timers("timer_start", "timer", "Starts it from 0."),
      timers("timer_stop", "timer", "Stops it and keeps the elapsed time."),
      timers("timer_elapsed", "timer", "Elapsed milliseconds; wraps to 0 after 2^31−1."),
      timers("timer_free", "timer", "Releases the handle."),

      clock("rtc_get_unix_time", "", "Seconds since 1970, as 32 bits."),
      clock("rtc_get_uptime_ms", "", "Milliseconds since the host started, as 32 bits."),
      clock("rtc_alarm_fired", "", "1 once after the alarm time has passed, else 0."),
      clock(
        "rtc_set_unix_time", "seconds", needs: [.rtcWrite],
        "Sets the clock that the app sees; the host's clock does not change."),
      clock("rtc_set_alarm", "seconds", needs: [.rtcWrite], "Sets the alarm in seconds since 1970; 0 clears it."),

      watchdog(
        "wdt_pet", "", "Resets the watchdog, which ends an app that stops responding; −ENODEV if the app has none."),
    ]
  }
}
