// The optional functions of port.h and network.h, for a port that leaves them out.
#include "network.h"
#include "port.h"

#define OPTIONAL __attribute__((weak))
#pragma clang diagnostic ignored "-Wunused-parameter"

OPTIONAL const port_description *port_describe(void) {
  static const port_description standard = {
      .sector_size = 0x1000,
      .block_size = 0x1000,
      .bootloader = {0, 0x3B000},
      .keys = {0x3B000, 0x1000},
      .record = {0x3C000, 0x4000},
      .primary = {0x40000, 0x100000},
      .secondary = {0x140000, 0x100000},
      .storage = {0x240000, 0x100000},
      .seed = {0x340000, 0x8000}};
  return &standard;
}

OPTIONAL port_app_area port_app_flash(void) { return (port_app_area){0}; }

OPTIONAL const char *port_clock_source(void) { return NULL; }
OPTIONAL uint32_t port_serial_count(void) { return 2; }
OPTIONAL bool port_module_uart_open(uint32_t baud) { return false; }
OPTIONAL size_t port_module_uart_read(uint8_t *bytes, size_t count) { return 0; }
OPTIONAL size_t port_module_uart_write(const uint8_t *bytes, size_t count) { return 0; }
OPTIONAL bool port_ethernet_start(uint8_t address[6]) { return false; }
OPTIONAL size_t port_ethernet_receive(uint8_t *frame, size_t capacity) { return 0; }
OPTIONAL bool port_ethernet_send(const uint8_t *frame, size_t count) { return false; }
OPTIONAL bool port_pin_is_free(uint32_t pin) { return true; }
OPTIONAL bool port_pin_pull(uint32_t pin, bool is_up) { return false; }
OPTIONAL bool port_can_watch_pins(void) { return false; }
OPTIONAL bool port_pin_watch(uint32_t pin, uint32_t debounce_ms) { return false; }
OPTIONAL void port_pin_unwatch(uint32_t pin) {}
OPTIONAL uint32_t port_pin_take_changes(uint32_t pin, bool *is_high) { return 0; }
OPTIONAL bool port_has_one_wire(void) { return false; }
OPTIONAL bool port_one_wire_reset(uint32_t pin) { return false; }
OPTIONAL bool port_one_wire_exchange(uint32_t pin, bool bit) { return true; }
OPTIONAL bool port_spi_set_format(uint32_t mode, bool is_slow) { return false; }
OPTIONAL int32_t port_analog_read(uint32_t channel) { return -1; }
OPTIONAL bool port_pulses_set(uint32_t channel, uint32_t hertz, uint32_t duty) { return false; }
OPTIONAL bool port_i2c_probe(uint8_t address) { return false; }
OPTIONAL bool port_spi_transfer(uint8_t *bytes, size_t count) { return false; }
OPTIONAL bool network_set_address(uint32_t address, uint32_t mask, uint32_t gateway, uint32_t name_server) { return false; }

OPTIONAL bool port_i2c_transfer(uint8_t address, const uint8_t *sent, size_t sent_count, uint8_t *received, size_t received_count) {
  return false;
}
