# Sourced by scripts/building/build-board.
if [ -z "${has_usb_hid:-}" ]; then
  echo "FEATURES has hid, but the port $board has no USB HID; accepted: BOARD=pico or pico2" >&2
  exit 2
fi
if ! has_feature apps; then
  echo "FEATURES is \"$FEATURES\"; hid needs apps, since only they can use it" >&2
  exit 2
fi
has_feature bluetooth || device_modules+=(DeviceHID)
