// What the firmware needs of a chip and its board. A folder of Ports implements it; nothing else touches hardware. A port
// may leave out what is marked as optional (Firmware/Device/Defaults).
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// What a program that links libaether-device.a calls, from one thread. It does not return.
int aether_device_main(int count, char **arguments);

// Such as "mps2-an386".
const char *port_name(void);

// In whole sectors of the flash.
typedef struct {
  uint32_t offset, size;
} port_region;

enum { FILE_BIN, FILE_HEX };
enum { NETWORK_NONE, NETWORK_ETHERNET, NETWORK_WIFI };
enum { FEATURE_BLUETOOTH = 1, FEATURE_RADIO = 2 };
#define PORT_MARK "Aether board 1\0"
#define PORT_FEATURES_MARK "Feature"

// `aether firmware` finds this in the code by its mark, so that images name their board.
typedef struct {
  char mark[16];
  // Empty: any image is accepted.
  char name[32];
  // What the board's programmer takes: FILE_BIN, FILE_HEX, or the family of a UF2 file.
  uint32_t file;
  // One of the constants NETWORK_*.
  uint32_t has_network;
  // Where the processor sees offset 0 of the flash, and how much from there on a programmer can write.
  uint32_t address, programmable;
  // `block_size` is erased at once where the slots hold images. A slot ends with a spare block and a trailer.
  uint32_t sector_size, block_size;
  port_region bootloader, keys, record, primary, secondary, storage, seed;
  // Optional: PORT_FEATURES_MARK and a sum of the constants FEATURE_*. `aether device image` then refuses the settings of
  // features that are missing.
  char features_mark[8];
  uint32_t features;
} port_description;

// Optional: the layout of mps2-an386, without a name. Where another system boots and updates the board, give only `storage` and
// `seed` a size. The runtime then takes no firmware.
const port_description *port_describe(void);

// Time

// Since the reset. Must be called at least once per watchdog interval.
uint64_t port_milliseconds(void);
// Sleeps until that time or an interrupt. Returns at once if there was an interrupt since the last call.
void port_sleep(uint64_t until);
// Optional: NULL. Describes the processor's clock for `board info`, on a board that falls back if a clock does not start.
const char *port_clock_source(void);

// Resets

enum { RESET_POWER, RESET_REQUESTED, RESET_WATCHDOG, RESET_FAULT };
typedef struct {
  uint32_t cause;
  // Where the program was, and where that function returns to; 0 if unknown, as after a stack overflow.
  uint32_t address, caller;
  // The processor's description of a fault.
  uint32_t status;
  // Size of an allocation that had failed; 0 if none.
  uint32_t refused;
} port_reset_report;

// The watchdog runs from the reset on. The board is reset if it is not fed for this many milliseconds; 0 if there is none.
uint32_t port_watchdog_interval(void);
void port_feed_watchdog(void);
_Noreturn void port_reset(void);
port_reset_report port_last_reset(void);
// Only for the bootloader: starts the program whose vector table is at this offset of the flash.
_Noreturn void port_start_image(uint32_t offset);

// Serial lines

enum { SERIAL_CONSOLE, SERIAL_LINK };
// Optional: 2. If it is 1, the console carries the link too.
uint32_t port_serial_count(void);
// Returns how many bytes there were; does not wait.
size_t port_serial_read(uint32_t line, uint8_t *bytes, size_t count);
// Waits while the buffer is full. Drops the bytes if the line does not take any.
void port_serial_write(uint32_t line, const uint8_t *bytes, size_t count);

// A second UART, for a Wi-Fi or Bluetooth module: 8N1 with RTS and CTS. CTS is pulled low, so that a missing module blocks
// nothing. These functions are optional, and none of them waits. Bytes that arrive end `port_sleep`.

// Takes the UART's pins, sets its speed and empties both buffers. It can be called again. Returns false if there is no such UART,
// or it cannot run at that speed.
bool port_module_uart_open(uint32_t baud);
// Returns how many bytes there were.
size_t port_module_uart_read(uint8_t *bytes, size_t count);
// Returns how many of the bytes the buffer has taken. An empty buffer takes at least 2048.
size_t port_module_uart_write(const uint8_t *bytes, size_t count);

// A HID interface on USB, for the feature `hid`. A port that has it sets `has_usb_hid` in its port.sh.

typedef struct {
  // The report descriptor, which stays valid.
  const uint8_t *descriptor;
  size_t descriptor_size;
  // These serve the host's requests, outside of interrupt handlers. Their reports do not start with the ID.
  size_t (*get_report)(uint8_t id, bool is_output, uint8_t *bytes, size_t capacity);
  void (*set_report)(uint8_t id, const uint8_t *bytes, size_t count);
} port_hid_interface;

// Is called before the first `port_serial_read`.
void port_hid_start(port_hid_interface interface);
bool port_hid_is_connected(void);
// Sends an input report that starts with its ID. Returns false while the host has not fetched the previous one.
bool port_hid_send(const uint8_t *report, size_t count);

// NOR flash, written in units of 8 bytes. Callers check the range, and never change the bootloader and its keys. Images are
// written in order, in multiples of 1 KiB but for the end.

uint32_t port_flash_size(void);
uint32_t port_flash_sector_size(void);
void port_flash_read(uint32_t offset, void *bytes, size_t count);
bool port_flash_write(uint32_t offset, const void *bytes, size_t count);
// Erases a sector, or the block of an image that begins there.
bool port_flash_erase(uint32_t offset);

// Flash for the modules of apps, with at least two sectors. A write there begins at a multiple of `write_size`, which is a
// power of two from 8 on.
typedef struct {
  port_region region;
  uint32_t sector_size, write_size;
} port_app_area;

// Optional: none, so that modules are kept in `storage`.
port_app_area port_app_flash(void);

// Ethernet

// Optional. Returns false if the board has none.
bool port_ethernet_start(uint8_t address[6]);
// The next frame without its checksum; 0 if there is none. Longer frames are dropped.
size_t port_ethernet_receive(uint8_t *frame, size_t capacity);
bool port_ethernet_send(const uint8_t *frame, size_t count);

// Pins, numbered from 0. Callers check the range.

uint32_t port_pin_count(void);
// Optional: true. False for a pin that the port needs itself, which callers then leave alone.
bool port_pin_is_free(uint32_t pin);
// These return false if the pin cannot do that. A pin that becomes an output starts with the level that was last written
// while it was an input, or else low.
bool port_pin_configure(uint32_t pin, bool is_output);
bool port_pin_write(uint32_t pin, bool is_high);
bool port_pin_read(uint32_t pin);
// Optional. Turns on a resistor of an input, until the pin is configured again.
bool port_pin_pull(uint32_t pin, bool is_up);

// Debouncing and counting, which are optional. The port counts the changes of a watched input in the background. A change
// counts once the new level has lasted for `debounce_ms`, which is at most 10000. Watching a pin again keeps its count.

bool port_can_watch_pins(void);
bool port_pin_watch(uint32_t pin, uint32_t debounce_ms);
void port_pin_unwatch(uint32_t pin);
// Returns the number of changes since the previous call, and stores the debounced level.
uint32_t port_pin_take_changes(uint32_t pin, bool *is_high);

// 1-Wire at its standard speed, on any pin with an external pull-up resistor. It is optional.

bool port_has_one_wire(void);
// Sends a reset pulse, and returns whether a device has answered.
bool port_one_wire_reset(uint32_t pin);
// Sends one bit, and returns the level that the line had.
bool port_one_wire_exchange(uint32_t pin, bool bit);

// Converters and buses, each on pins of its own. All are optional, and fail if the board lacks them.

// 0 to 4095, for 0 to 3300 mV; -1 on failure.
int32_t port_analog_read(uint32_t channel);
// `duty` is 0 to 65535. At 0 hertz the pin floats.
bool port_pulses_set(uint32_t channel, uint32_t hertz, uint32_t duty);
// At 100 kHz: writes, then reads after a repeated start. Each count is 0 to 257; if both are 0, it only says
// whether there is a bus. Gives up after some milliseconds without progress.
bool port_i2c_transfer(uint8_t address, const uint8_t *sent, size_t sent_count, uint8_t *received, size_t received_count);
// Sends only the address, for writing, and returns whether a device acknowledges it.
bool port_i2c_probe(uint8_t address);
// Mode 0, at about 8 MHz. Replaces the bytes with those received. Callers drive the chip select.
bool port_spi_transfer(uint8_t *bytes, size_t count);
// Sets the mode (0 to 3) of the following transfers, and brings the clock line to its idle level. With `is_slow` they run
// at about 1 MHz. Without this function, a board has no SPI sensors.
bool port_spi_set_format(uint32_t mode, bool is_slow);

// Whatever the chip has that is hard to predict or differs between boards. It is only added to the seed in flash.
void port_noise(uint8_t bytes[16]);

// Memory, in bytes. A port gives its free RAM to Firmware/Board/heap.c. A program with a heap of its own counts all that
// uses it.

size_t port_heap_size(void);
size_t port_stack_peak(void);
size_t heap_used(void);
size_t heap_peak(void);
// Unlike Swift's allocation, it returns NULL if there is no room.
void *malloc(size_t size);
