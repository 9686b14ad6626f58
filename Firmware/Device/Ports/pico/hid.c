// A HID interface beside the serial port of usb.c, in firmware with the feature `hid`.
#include "hid.h"

#include "cortex-m.h"
#include "tusb.h"

#if HAS_HID

static port_hid_interface interface;

void port_hid_start(port_hid_interface given) { interface = given; }
size_t hid_descriptor_size(void) { return interface.descriptor_size; }
bool port_hid_is_connected(void) { return tud_inited() && tud_ready(); }

bool port_hid_send(const uint8_t *report, size_t count) {
  return port_hid_is_connected() && tud_hid_ready() && tud_hid_report(report[0], report + 1, (uint16_t)(count - 1));
}

const uint8_t *tud_hid_descriptor_report_cb(uint8_t instance) {
  (void)instance;
  return interface.descriptor;
}

uint16_t tud_hid_get_report_cb(uint8_t instance, uint8_t id, hid_report_type_t type, uint8_t *bytes, uint16_t capacity) {
  (void)instance;
  if (type != HID_REPORT_TYPE_INPUT && type != HID_REPORT_TYPE_OUTPUT) return 0;
  return (uint16_t)interface.get_report(id, type == HID_REPORT_TYPE_OUTPUT, bytes, capacity);
}

void tud_hid_set_report_cb(uint8_t instance, uint8_t id, hid_report_type_t type, const uint8_t *bytes, uint16_t count) {
  (void)instance;
  if (type == HID_REPORT_TYPE_OUTPUT) interface.set_report(id, bytes, count);
}

// Refuses an idle rate, because reports are sent only when they change.
bool tud_hid_set_idle_cb(uint8_t instance, uint8_t rate) {
  (void)instance;
  return rate == 0;
}

#else

size_t hid_descriptor_size(void) { return 0; }

#endif
