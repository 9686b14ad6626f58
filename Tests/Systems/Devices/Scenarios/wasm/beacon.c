// An app for bluetooth.py. It first logs an advertisement that it hears. Then it offers a service that echoes what is
// written to it, and indicates how many values that were. A failed call ends it with the number of its line.
#include "aether_app.h"
#include "aether_guest.h"

#define EXPECT(call, result) \
  if ((call) != (result)) return __LINE__

enum { DENIED = -13, MESSAGE_SIZE = -90, ECHO = 0, COUNT = 1 };

static int32_t scan(void) {
  uint8_t heard[40];
  EXPECT(ble_scan_start(600000), 0);
  while (ble_scan_pop(heard, sizeof heard) == 0) delay(10000);
  aether_printf("heard %x at %d dBm: %d bytes, ending in %x", heard[0], (int8_t)heard[6], heard[7], heard[7 + heard[7]]);
  return ble_scan_stop();
}

static int32_t offer(void) {
  EXPECT(ble_init(), 0);
  EXPECT(ble_service_create("00001812-0000-1000-8000-00805f9b34fb"), DENIED);
  EXPECT(ble_service_create("d5b1b7e2-7f5a-4eef-8fd0-1a2b3c4d5e71"), DENIED);
  EXPECT(ble_service_create("19b10000-e8f2-537e-4f6c-d104768a1214"), 0);
  int32_t properties = AETHER_BLE_READ | AETHER_BLE_WRITE | AETHER_BLE_NOTIFY;
  EXPECT(ble_char_create("00002800-0000-1000-8000-00805f9b34fb", properties, 2), DENIED);
  EXPECT(ble_char_create("19b10001-e8f2-537e-4f6c-d104768a1214", properties, 40), ECHO);
  EXPECT(ble_char_create("19b10002-e8f2-537e-4f6c-d104768a1214", AETHER_BLE_INDICATE, 1), COUNT);
  EXPECT(ble_char_write(COUNT, "ab", 2), MESSAGE_SIZE);
  EXPECT(ble_service_add_char(0, ECHO), 0);
  EXPECT(ble_service_add_char(0, COUNT), 0);
  EXPECT(ble_add_service(0), 0);
  EXPECT(ble_set_local_name("Counter"), 0);
  EXPECT(ble_set_advertised_service(0), 0);
  return ble_advertise();
}

int32_t main(void) {
  int32_t failure = scan();
  if (failure == 0) failure = offer();
  if (failure != 0) return failure;
  for (uint8_t count = 0, event[68];;) {
    int32_t type = ble_event_pop(event, sizeof event);
    if (type == AETHER_BLE_EVENT_NONE) delay(10000);
    if (type == AETHER_BLE_EVENT_DISCONNECTED) aether_printf("the central has left after %d values", count);
    if (type != AETHER_BLE_EVENT_WRITTEN) continue;
    count++;
    EXPECT(ble_is_connected(), 1);
    EXPECT(ble_char_write(event[1], event + 4, event[2]), 0);
    EXPECT(ble_char_write(COUNT, &count, 1), 0);
  }
}
