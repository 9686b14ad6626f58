import DeviceRuntime

/// The host functions `hid_*` (docs/reference/app-functions.md).
enum HIDFunction: UInt8 {
  case initialize, setTransport, setDeviceTypes, enable, disable, isConnected, rawReceive, fidoSend, fidoReceive
  case actionRegister, actionTrigger, consumerSend, sendRawReport, keyPress, keyRelease, keyReleaseAll
  case setModifiers, typeString, mouseMove, mouseScroll, mouseButtonPress, mouseButtonRelease, gamepadPress
  case gamepadRelease, gamepadSetAxis, gamepadSetDpad, gamepadReset, gamepadSendReport

  init?(importName: [UInt8]) {
    let imports: [(name: StaticString, function: Self)] = [
      ("hid_init", .initialize),
      ("hid_set_transport", .setTransport),
      ("hid_set_device_types", .setDeviceTypes),
      ("hid_enable", .enable),
      ("hid_disable", .disable),
      ("hid_is_connected", .isConnected),
      ("hid_raw_recv", .rawReceive),
      ("hid_fido_send", .fidoSend),
      ("hid_fido_recv", .fidoReceive),
      ("hid_action_register", .actionRegister),
      ("hid_action_trigger", .actionTrigger),
      ("hid_consumer_send", .consumerSend),
      ("hid_send_raw_report", .sendRawReport),
      ("hid_key_press", .keyPress),
      ("hid_key_release", .keyRelease),
      ("hid_key_release_all", .keyReleaseAll),
      ("hid_set_modifiers", .setModifiers),
      ("hid_type_string", .typeString),
      ("hid_mouse_move", .mouseMove),
      ("hid_mouse_scroll", .mouseScroll),
      ("hid_mouse_btn_press", .mouseButtonPress),
      ("hid_mouse_btn_release", .mouseButtonRelease),
      ("hid_gamepad_press", .gamepadPress),
      ("hid_gamepad_release", .gamepadRelease),
      ("hid_gamepad_set_axis", .gamepadSetAxis),
      ("hid_gamepad_set_dpad", .gamepadSetDpad),
      ("hid_gamepad_reset", .gamepadReset),
      ("hid_gamepad_send_report", .gamepadSendReport),
      ("akira_hid_set_transport", .setTransport),
      ("akira_hid_enable", .enable),
      ("akira_hid_disable", .disable),
      ("akira_hid_keyboard_type", .typeString),
      ("akira_hid_keyboard_press", .keyPress),
      ("akira_hid_keyboard_release", .keyRelease),
    ]
    guard let found = imports.first(where: { importName.spells($0.name) }) else { return nil }
    self = found.function
  }
}
