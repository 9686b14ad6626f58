// An app that uses each kind of HID control, over USB or else Bluetooth. `check_controls` in hid_reports.py has what it
// must send. A failed call ends it with the number of its line.
#include "aether_app.h"

#define EXPECT(call, result) \
  if ((call) != (result)) return __LINE__

enum { ALL = AETHER_HID_KEYBOARD | AETHER_HID_GAMEPAD | AETHER_HID_MOUSE, LEFT_CONTROL = 0xE0, VOLUME_UP = 0xE9 };
enum { INVALID = -22, NOT_CONNECTED = -107 };

int32_t main(void) {
  EXPECT(hid_init(AETHER_HID_TRANSPORT_USB, ALL), 0);
  EXPECT(hid_key_press(4), NOT_CONNECTED);
  if (hid_enable() < 0) {
    EXPECT(hid_set_transport(AETHER_HID_TRANSPORT_BLE), 0);
    EXPECT(hid_enable(), 0);
  }
  while (!hid_is_connected()) delay(10000);

  char text[97] = {0};
  for (int index = 0; index < 95; index++) text[index] = (char)(' ' + index);
  text[95] = '\n';
  EXPECT(hid_type_string("caf\xC3\xA9"), INVALID);
  EXPECT(hid_type_string(text), 0);

  uint8_t leds[2] = {0};
  while (hid_raw_recv(leds, sizeof leds) == 0) delay(10000);
  EXPECT(leds[0] << 8 | leds[1], 0x0102);

  EXPECT(hid_mouse_move(200, -5), 0);
  EXPECT(hid_mouse_scroll(-2), 0);
  EXPECT(hid_consumer_send(VOLUME_UP), 0);
  EXPECT(hid_mouse_btn_press(2), 0);
  EXPECT(hid_gamepad_send_report(0x8001, -32768, 32767, 3, 4, 5, 6, 3), 0);
  EXPECT(hid_key_press(LEFT_CONTROL), 0);
  return 0;
}
