// Kernel device interfaces that are macros or variadic in C: GPIO character devices (linux/gpio.h, version 2), I2C
// adapters (linux/i2c-dev.h) and serial lines at any speed (asm/termbits.h). All return -errno on failure.
#ifndef CDEVICES_H
#define CDEVICES_H

#include <stddef.h>
#include <stdint.h>

enum {
  cdevices_gpio_output = 1,
  cdevices_gpio_active_low = 2,
  cdevices_gpio_pull_up = 4,
  cdevices_gpio_pull_down = 8,
  // For inputs: the kernel queues edge events for cdevices_gpio_changes.
  cdevices_gpio_edges = 16,
};

// The number of lines of a chip.
int cdevices_gpio_count(int chip);
// Requests a line of a chip for this process. `value` is the initial logical level of an output. Returns a descriptor;
// closing it releases the line.
int cdevices_gpio_take(int chip, uint32_t line, unsigned flags, int value, const char *consumer);
// Requests a line as an input whose edges the kernel numbers, after it has debounced them. Returns a descriptor.
int cdevices_gpio_watch(int chip, uint32_t line, unsigned flags, uint32_t debounce_us, const char *consumer);
// Empties the queue of a watched line, and stores the number of its newest edge if there was one.
int cdevices_gpio_newest_event(int line, uint32_t *sequence_number);
// Changes the flags of a line.
int cdevices_gpio_change(int line, unsigned flags, int value);
// Number of edges since the last call, as far as the kernel has queued them (16 events). Without direction: the kernel
// derives it from the level when it handles the edge, which may have changed again by then.
int cdevices_gpio_changes(int line);
int cdevices_gpio_get(int line);  // 0 or 1
int cdevices_gpio_set(int line, int value);

// Fails unless it is an I2C adapter.
int cdevices_i2c_check(int adapter);
// Register access with a one-byte register number; `count` is 1 to 256. Adapters that only support SMBus are used in
// blocks of 32 bytes or, without block support, byte by byte. Nobody else may use `adapter` meanwhile: the kernel
// stores the device address in the open file. -EBUSY for a device that a kernel driver uses.
int cdevices_i2c_read(int adapter, uint8_t address, uint8_t reg, uint8_t *bytes, size_t count);
int cdevices_i2c_write(int adapter, uint8_t address, uint8_t reg, const uint8_t *bytes, size_t count);
// Fails unless a device acknowledges its address for a write. No data is sent.
int cdevices_i2c_probe(int adapter, uint8_t address);
// Writes, then reads after a repeated start; either count may be 0. SMBus adapters can only do what looks like register access.
int cdevices_i2c_transfer(
    int adapter, uint8_t address, const uint8_t *sent, size_t sent_count, uint8_t *received, size_t received_count);

// Fails unless it is an SPI device (linux/spi/spidev.h).
int cdevices_spi_check(int device);
int cdevices_spi_set_mode(int device, uint8_t mode);
// Sends the bytes while the device's own chip select is active, and replaces them with those received.
int cdevices_spi_exchange(int device, uint32_t hertz, uint8_t *bytes, size_t count);

// Eight data bits, no parity, one stop bit, no flow control, speed `baud`. -EINVAL for a speed that the hardware does
// not support, -EIO for a port without hardware.
int cdevices_serial_configure(int fd, uint32_t baud);
// The line's current speed.
int cdevices_serial_speed(int fd);
// 1 if the port, or the other end of a pseudo terminal, is gone; reads return nothing then.
int cdevices_serial_is_gone(int fd);

// Takes a Bluetooth adapter from the kernel, and returns a socket for its HCI packets. -EBUSY while the adapter is up.
int cdevices_hci_open(uint16_t adapter);

// Fails unless it is the kernel's uhid (linux/uhid.h).
int cdevices_uhid_check(int uhid);
// Creates a HID device with this report descriptor. It exists until `uhid` is closed.
int cdevices_uhid_create(int uhid, const char *name, const uint8_t *descriptor, size_t count);
int cdevices_uhid_send(int uhid, const uint8_t *report, size_t count);
enum { cdevices_uhid_other, cdevices_uhid_started, cdevices_uhid_stopped, cdevices_uhid_output };
// Reads an event and returns its kind. For an output report, `count` changes from the capacity of `output` to the report's
// size. Requests to get or set a report are refused.
int cdevices_uhid_next_event(int uhid, uint8_t *output, size_t *count);

// Returns a connection that does not block.
int cdevices_socket_accept(int listener);
// Returns the number of bytes that can be read.
int cdevices_socket_available(int connection);

#endif
