import AppFormat

extension NativeTable {
  /// Functions about the app itself and other apps.
  static var apps: [NativeFunction] {
    let info = Row(family: .lifecycle, capabilities: [.appInfo, .appControl])
    let control = Row(family: .lifecycle, capabilities: [.appControl])
    return [
      info("app_get_status", "name$", "0 new, 1 installed, 2 running, 3 stopped, 4 error, 5 failed; −ENOENT."),
      info(
        "app_list", "into[]=",
        "One line `name:STATE` for each app, NUL-terminated; only whole lines are written. Returns the number of apps."),
      info("app_get_self_name", "into[]=", "This app's name, NUL-terminated; returns its length."),
      control("app_start", "name$", "Starts another app."),
      control("app_stop", "name$", "Stops another app; −EINVAL for this one."),
      control(
        "app_switch", "name$", needs: [.appSwitch, .appControl],
        "Stops this app and starts another one 200 ms later; the last call wins."),
      control(
        "app_check_update", "version[]=", "1 and the version if an update is available, else 0."),
      control("app_request_update", "", "Installs the available update; −ENOENT if there is none."),
      control(
        "sd_scan_wasm", "into[]=", "Names of the modules in the host's import folder, one a line, NUL-terminated."),
      control("app_install_from_sd", "name$", "Installs a module from the import folder."),
      control("app_run_from_sd", "name$", "Runs a module from the import folder without installing it."),
    ]
  }
}
