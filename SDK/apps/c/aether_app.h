// Generated from the table of native functions (Sources/Systems/Apps/AppABI). Do not edit.
// Functions that return int32_t return 0 or more, or a negative error: -AETHER_EPERM and so on. Strings are NUL-terminated.
#pragma once
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define AETHER_IMPORT(module, name) __attribute__((import_module(module), import_name(name)))

enum {
  AETHER_EPERM = 1,  // The capability is not granted.
  AETHER_ENOENT = 2,
  AETHER_EIO = 5,
  AETHER_EBADF = 9,
  AETHER_EAGAIN = 11,
  AETHER_ENOMEM = 12,
  AETHER_EACCES = 13,  // Denied by policy, or the path leaves the app's folder.
  AETHER_EFAULT = 14,  // An address outside the app's memory.
  AETHER_EBUSY = 16,
  AETHER_EEXIST = 17,
  AETHER_ENODEV = 19,
  AETHER_ENOTDIR = 20,
  AETHER_EISDIR = 21,
  AETHER_EINVAL = 22,
  AETHER_EMFILE = 24,
  AETHER_EFBIG = 27,
  AETHER_ENOSPC = 28,
  AETHER_ENAMETOOLONG = 36,
  AETHER_ENOSYS = 38,
  AETHER_ENOTEMPTY = 39,
  AETHER_ENODATA = 61,
  AETHER_EPROTO = 71,  // TLS failed.
  AETHER_EMSGSIZE = 90,
  AETHER_ENOTSUP = 95,
  AETHER_EADDRINUSE = 98,
  AETHER_ECONNRESET = 104,
  AETHER_ENOTCONN = 107,
  AETHER_ETIMEDOUT = 110,
  AETHER_ECONNREFUSED = 111,
  AETHER_EHOSTUNREACH = 113,
  AETHER_EALREADY = 114,
  AETHER_ECANCELED = 125,
};

enum {
  AETHER_GPIO_INPUT = 1,
  AETHER_GPIO_OUTPUT = 2,
  AETHER_GPIO_INIT_LOW = 4,
  AETHER_GPIO_INIT_HIGH = 8,
  AETHER_GPIO_PULL_UP = 16,
  AETHER_GPIO_PULL_DOWN = 32,
  AETHER_GPIO_ACTIVE_LOW = 64,
  AETHER_GPIO_ACTIVE_HIGH = 128,
};

enum {
  AETHER_BUTTON_HOME = 1,
  AETHER_BUTTON_UP = 2,
  AETHER_BUTTON_DOWN = 3,
  AETHER_BUTTON_LEFT = 4,
  AETHER_BUTTON_RIGHT = 5,
  AETHER_BUTTON_A = 6,
  AETHER_BUTTON_B = 7,
  AETHER_BUTTON_X = 8,
  AETHER_BUTTON_Y = 9,
};

enum {
  AETHER_SENSOR_ACCEL_X = 0,
  AETHER_SENSOR_ACCEL_Y = 1,
  AETHER_SENSOR_ACCEL_Z = 2,
  AETHER_SENSOR_GYRO_X = 4,
  AETHER_SENSOR_GYRO_Y = 5,
  AETHER_SENSOR_GYRO_Z = 6,
  AETHER_SENSOR_MAGN_X = 8,
  AETHER_SENSOR_MAGN_Y = 9,
  AETHER_SENSOR_MAGN_Z = 10,
  AETHER_SENSOR_AMBIENT_TEMP = 13,  // Degrees Celsius.
  AETHER_SENSOR_PRESSURE = 14,  // Kilopascals.
  AETHER_SENSOR_HUMIDITY = 16,  // Percent.
  AETHER_SENSOR_ALTITUDE = 23,
  AETHER_SENSOR_VOLTAGE = 33,
  AETHER_SENSOR_CURRENT = 35,
  AETHER_SENSOR_POWER = 36,
};

enum {
  AETHER_STORAGE_READ = 0,
  AETHER_STORAGE_WRITE = 1,
  AETHER_STORAGE_APPEND = 2,
  AETHER_STORAGE_RDWR = 3,
};

enum {
  AETHER_FS_READ = 0,
  AETHER_FS_WRITE = 1,
  AETHER_FS_APPEND = 2,
  AETHER_FS_RDWR = 4,
  AETHER_FS_CREATE = 8,
  AETHER_FS_TRUNC = 16,
};

enum {
  AETHER_NET_TCP = 0,
  AETHER_NET_UDP = 1,
  AETHER_NET_TLS = 2,
  AETHER_NET_EVENT_NONE = 0,
  AETHER_NET_EVENT_CONNECTED = 1,
  AETHER_NET_EVENT_DISCONNECTED = 2,
  AETHER_NET_EVENT_DATA = 3,
  AETHER_NET_EVENT_ACCEPT = 4,
  AETHER_NET_EVENT_ERROR = 5,
};

enum {
  AETHER_HA_LIGHT_STATE = 1,
  AETHER_HA_LIGHT_BRIGHTNESS = 2,
  AETHER_HA_LIGHT_COLOR = 4,
};

enum {
  AETHER_APP_STATE_NEW = 0,
  AETHER_APP_STATE_INSTALLED = 1,
  AETHER_APP_STATE_RUNNING = 2,
  AETHER_APP_STATE_STOPPED = 3,
  AETHER_APP_STATE_ERROR = 4,
  AETHER_APP_STATE_FAILED = 5,
};

enum {
  AETHER_HID_KEYBOARD = 1,
  AETHER_HID_GAMEPAD = 2,
  AETHER_HID_MOUSE = 4,
  AETHER_HID_TRANSPORT_NONE = 0,
  AETHER_HID_TRANSPORT_BLE = 1,
  AETHER_HID_TRANSPORT_USB = 2,
  AETHER_HID_TRANSPORT_SIMULATED = 3,
};

enum {
  AETHER_MOUSE_LEFT = 1,
  AETHER_MOUSE_RIGHT = 2,
  AETHER_MOUSE_MIDDLE = 4,
};

enum {
  AETHER_GAMEPAD_A = 1,
  AETHER_GAMEPAD_B = 2,
  AETHER_GAMEPAD_X = 4,
  AETHER_GAMEPAD_Y = 8,
  AETHER_GAMEPAD_LB = 16,
  AETHER_GAMEPAD_RB = 32,
  AETHER_GAMEPAD_BACK = 64,
  AETHER_GAMEPAD_START = 128,
  AETHER_GAMEPAD_HOME = 256,
  AETHER_GAMEPAD_L3 = 512,
  AETHER_GAMEPAD_R3 = 1024,
};

enum {
  AETHER_BLE_READ = 2,
  AETHER_BLE_WRITE_NO_RSP = 4,
  AETHER_BLE_WRITE = 8,
  AETHER_BLE_NOTIFY = 16,
  AETHER_BLE_INDICATE = 32,
  AETHER_BLE_EVENT_NONE = 0,
  AETHER_BLE_EVENT_CONNECTED = 1,
  AETHER_BLE_EVENT_DISCONNECTED = 2,
  AETHER_BLE_EVENT_WRITTEN = 3,
};

enum {
  AETHER_POWER_ACTIVE = 0,
  AETHER_POWER_IDLE = 1,
  AETHER_POWER_LIGHT_SLEEP = 2,
};

// Core

// Waits. Returns 0; −EINVAL for a negative time.
AETHER_IMPORT("env", "delay")
int32_t delay(int32_t microseconds);

// Writes a line to the app's log; the guest does the formatting.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("env", "printf_native")
int32_t printf_native(const char *text);

// Log

// Logs a line at debug level.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("akira_log", "log_debug")
void log_debug(const char *text);

// Logs a line at info level.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("akira_log", "log_info")
void log_info(const char *text);

// Logs a line at error level.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("akira_log", "log_error")
void log_error(const char *text);

// Time

// Milliseconds since the host started; monotonic.
AETHER_IMPORT("akira_time", "get_time_ms")
int64_t get_time_ms(void);

// Waits for 1 to 3,599,999 ms; −EINVAL for other values.
AETHER_IMPORT("akira_time", "sleep_ms")
int32_t sleep_ms(int32_t milliseconds);

// Memory

// Allocates up to 16 MiB within the app's quota, aligned to 8 bytes; 0 if there is no memory left.
// Needs memory.
AETHER_IMPORT("env", "mem_alloc")
void *mem_alloc(uint32_t size);

// Frees memory of mem_alloc; other addresses are ignored.
// Needs memory.
AETHER_IMPORT("env", "mem_free")
void mem_free(void *address);

// Display

// Fills the screen. −EBUSY, as for all drawing, while another app owns it.
// Needs display.write.
AETHER_IMPORT("env", "display_clear")
int32_t display_clear(int32_t color);

// Sets one pixel.
// Needs display.write.
AETHER_IMPORT("env", "display_pixel")
int32_t display_pixel(int32_t x, int32_t y, int32_t color);

// A filled rectangle.
// Needs display.write.
AETHER_IMPORT("env", "display_rect")
int32_t display_rect(int32_t x, int32_t y, int32_t width, int32_t height, int32_t color);

// The outline of a rectangle.
// Needs display.write.
AETHER_IMPORT("env", "display_rect_outline")
int32_t display_rect_outline(int32_t x, int32_t y, int32_t width, int32_t height, int32_t color);

// A line, including both end points.
// Needs display.write.
AETHER_IMPORT("env", "display_line")
int32_t display_line(int32_t x0, int32_t y0, int32_t x1, int32_t y1, int32_t color);

// A horizontal line to the right.
// Needs display.write.
AETHER_IMPORT("env", "display_hline")
int32_t display_hline(int32_t x, int32_t y, int32_t length, int32_t color);

// A vertical line downwards.
// Needs display.write.
AETHER_IMPORT("env", "display_vline")
int32_t display_vline(int32_t x, int32_t y, int32_t length, int32_t color);

// The outline of a circle.
// Needs display.write.
AETHER_IMPORT("env", "display_circle")
int32_t display_circle(int32_t x, int32_t y, int32_t radius, int32_t color);

// A filled circle.
// Needs display.write.
AETHER_IMPORT("env", "display_circle_fill")
int32_t display_circle_fill(int32_t x, int32_t y, int32_t radius, int32_t color);

// The outline of a rectangle with rounded corners.
// Needs display.write.
AETHER_IMPORT("env", "display_rounded_rect")
int32_t display_rounded_rect(int32_t x, int32_t y, int32_t width, int32_t height, int32_t radius, int32_t color);

// A filled rectangle with rounded corners.
// Needs display.write.
AETHER_IMPORT("env", "display_rounded_rect_fill")
int32_t display_rounded_rect_fill(int32_t x, int32_t y, int32_t width, int32_t height, int32_t radius, int32_t color);

// The outline of a triangle.
// Needs display.write.
AETHER_IMPORT("env", "display_triangle")
int32_t display_triangle(int32_t x0, int32_t y0, int32_t x1, int32_t y1, int32_t x2, int32_t y2, int32_t color);

// A filled triangle.
// Needs display.write.
AETHER_IMPORT("env", "display_triangle_fill")
int32_t display_triangle_fill(int32_t x0, int32_t y0, int32_t x1, int32_t y1, int32_t x2, int32_t y2, int32_t color);

// Text in a font of 7 by 10 pixels.
// Needs display.write.
AETHER_IMPORT("env", "display_text")
int32_t display_text(int32_t x, int32_t y, const char *text, int32_t color);

// Text in a font of 11 by 18 pixels.
// Needs display.write.
AETHER_IMPORT("env", "display_text_large")
int32_t display_text_large(int32_t x, int32_t y, const char *text, int32_t color);

// Text in a font of 22 by 36 pixels.
// Needs display.write.
AETHER_IMPORT("env", "display_text_huge")
int32_t display_text_huge(int32_t x, int32_t y, const char *text, int32_t color);

// A number in the small font.
// Needs display.write.
AETHER_IMPORT("env", "display_number")
int32_t display_number(int32_t x, int32_t y, int32_t value, int32_t color);

// Copies pixels of 2 bytes each; −EINVAL if there are too few bytes.
// Needs display.write.
AETHER_IMPORT("env", "display_bitmap")
int32_t display_bitmap(int32_t x, int32_t y, int32_t width, int32_t height, const void *pixels, uint32_t pixels_size);

// The same, skipping pixels of the colour `key`.
// Needs display.write.
AETHER_IMPORT("env", "display_bitmap_transparent")
int32_t display_bitmap_transparent(int32_t x, int32_t y, int32_t width, int32_t height, const void *pixels, uint32_t pixels_size, int32_t key);

// Copies pixels and shows them at once.
// Needs display.write.
// Rate limit: 1000 calls a second, shared by the class display; further calls wait.
AETHER_IMPORT("env", "display_raw_write")
int32_t display_raw_write(int32_t x, int32_t y, int32_t width, int32_t height, const void *pixels, uint32_t pixels_size);

// The same without waiting.
// Needs display.write.
// Rate limit: 1000 calls a second, shared by the class display; further calls wait.
AETHER_IMPORT("env", "display_raw_write_async")
int32_t display_raw_write_async(int32_t x, int32_t y, int32_t width, int32_t height, const void *pixels, uint32_t pixels_size);

// Waits until all pending pixels are shown.
// Needs display.write.
AETHER_IMPORT("env", "display_raw_wait")
int32_t display_raw_wait(void);

// A progress bar, filled to value / maximum.
// Needs display.write.
AETHER_IMPORT("env", "display_progress_bar")
int32_t display_progress_bar(int32_t x, int32_t y, int32_t width, int32_t height, int32_t value, int32_t maximum, int32_t color, int32_t background);

// Shows what was drawn; happens automatically 50 ms after the last drawing call.
// Needs display.write.
// Rate limit: 1000 calls a second, shared by the class display; further calls wait.
AETHER_IMPORT("env", "display_flush")
int32_t display_flush(void);

// Writes both as 32 bits.
// Needs display.write.
AETHER_IMPORT("env", "display_get_size")
int32_t display_get_size(int32_t *width, int32_t *height);

// Pixels.
// Needs display.write.
AETHER_IMPORT("env", "display_get_width")
int32_t display_get_width(void);

// Pixels.
// Needs display.write.
AETHER_IMPORT("env", "display_get_height")
int32_t display_get_height(void);

// Input

// Buttons held down, one bit each: bit N for button N.
// Needs input.read.
AETHER_IMPORT("env", "input_get_buttons")
int32_t input_get_buttons(void);

// Reads the next event of 8 bytes: button, then 1 for pressed or 0 for released. Returns 1, or 0 if there is none.
// Needs input.read.
AETHER_IMPORT("env", "input_poll_event")
int32_t input_poll_event(void *event, uint32_t event_size);

// The same, as AkiraOS's SDK declares it.
// Needs input.read.
AETHER_IMPORT("env", "input_poll_event")
int32_t input_poll_event_alt(void *event);

// Position of the dial, 0 to 255.
// Needs input.read.
AETHER_IMPORT("env", "input_get_dial")
int32_t input_get_dial(void);

// GPIO

// Makes a pin an input or an output; outputs need gpio.write.
// Needs gpio.read or gpio.write.
AETHER_IMPORT("env", "gpio_configure")
int32_t gpio_configure(int32_t pin, int32_t flags);

// 0 or 1; the app must have configured the pin.
// Needs gpio.read.
AETHER_IMPORT("env", "gpio_read")
int32_t gpio_read(int32_t pin);

// Sets an output.
// Needs gpio.write.
AETHER_IMPORT("env", "gpio_write")
int32_t gpio_write(int32_t pin, int32_t value);

// Sensors

// In thousandths of the channel's unit; −2^31 if there is no value or the rate limit is exceeded.
// Needs sensor.read.
// Rate limit: 1000 calls a second, shared by the class sensor; further calls wait.
AETHER_IMPORT("env", "sensor_read")
int32_t sensor_read(int32_t channel);

// UART

// Returns a handle; −EBUSY while an app uses the port.
// Needs uart.
AETHER_IMPORT("env", "uart_open")
int32_t uart_open(int32_t port, int32_t baud);

// Returns the number of bytes accepted.
// Needs uart.
AETHER_IMPORT("env", "uart_write")
int32_t uart_write(int32_t uart, const void *data, uint32_t data_size);

// Does not block; 0: no data.
// Needs uart.
AETHER_IMPORT("env", "uart_read")
int32_t uart_read(int32_t uart, void *into, uint32_t into_size);

// Releases the port.
// Needs uart.
AETHER_IMPORT("env", "uart_close")
int32_t uart_close(int32_t uart);

// I2C

// Reads up to 256 bytes from a device's register.
// Needs i2c.
AETHER_IMPORT("env", "i2c_read_reg")
int32_t i2c_read_reg(int32_t bus, int32_t address, int32_t register_, void *into, uint32_t into_size);

// Writes up to 256 bytes to a device's register.
// Needs i2c.
AETHER_IMPORT("env", "i2c_write_reg")
int32_t i2c_write_reg(int32_t bus, int32_t address, int32_t register_, const void *data, uint32_t data_size);

// PWM

// 1 to 10,000,000 Hz, 0 to 100 percent.
// Needs pwm.
AETHER_IMPORT("env", "pwm_set")
int32_t pwm_set(int32_t channel, int32_t hertz, int32_t percent);

// Switches the output off.
// Needs pwm.
AETHER_IMPORT("env", "pwm_disable")
int32_t pwm_disable(int32_t channel);

// ADC

// 0 to 4095.
// Needs adc.
AETHER_IMPORT("env", "adc_read")
int32_t adc_read(int32_t channel);

// Millivolts, 0 to 3,300.
// Needs adc.
AETHER_IMPORT("env", "adc_read_mv")
int32_t adc_read_mv(int32_t channel);

// Watchdog

// Resets the watchdog, which ends an app that stops responding; −ENODEV if the app has none.
// Needs wdt.
AETHER_IMPORT("env", "wdt_pet")
int32_t wdt_pet(void);

// Timers

// Creates a stopped stopwatch. Returns its handle; −ENOMEM if all are in use.
// Needs timer.
AETHER_IMPORT("env", "timer_create")
int32_t timer_create(void);

// Starts it from 0.
// Needs timer.
AETHER_IMPORT("env", "timer_start")
int32_t timer_start(int32_t timer);

// Stops it and keeps the elapsed time.
// Needs timer.
AETHER_IMPORT("env", "timer_stop")
int32_t timer_stop(int32_t timer);

// Elapsed milliseconds; wraps to 0 after 2^31−1.
// Needs timer.
AETHER_IMPORT("env", "timer_elapsed")
int32_t timer_elapsed(int32_t timer);

// Releases the handle.
// Needs timer.
AETHER_IMPORT("env", "timer_free")
int32_t timer_free(int32_t timer);

// Storage

// Mode 0 read, 1 write (truncates), 2 append, 3 read and write (truncates); writing needs storage.write.
// Needs storage.read or storage.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "storage_open")
int32_t storage_open(const char *path, int32_t mode);

// Returns the number of bytes; 0 at the end.
// Needs storage.read.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "storage_read")
int32_t storage_read(int32_t file, void *into, uint32_t into_size);

// Returns the number of bytes; −ENOSPC if the quota is used up.
// Needs storage.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "storage_write")
int32_t storage_write(int32_t file, const void *data, uint32_t data_size);

// Closes the file.
// Needs storage.read or storage.write.
AETHER_IMPORT("env", "storage_close")
void storage_close(int32_t file);

// Deletes a file.
// Needs storage.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "storage_delete")
int32_t storage_delete(const char *path);

// Names, one a line, folders with a trailing /; as many whole lines as fit, NUL-terminated. Returns the bytes with the NUL.
// Needs storage.read.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "storage_list")
int32_t storage_list(const char *path, void *into, uint32_t into_size);

// Files

// Flags 0 read, 1 write, 2 append, 4 both, 8 create, 16 truncate; writing needs fs.write.
// Needs fs.read or fs.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_open")
int32_t fs_open(const char *path, int32_t flags);

// Closes the file.
// Needs fs.read or fs.write.
AETHER_IMPORT("env", "fs_close")
int32_t fs_close(int32_t file);

// Returns the number of bytes; 0 at the end.
// Needs fs.read.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_read")
int32_t fs_read(int32_t file, void *into, uint32_t into_size);

// Returns the number of bytes; −ENOSPC if the quota is used up.
// Needs fs.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_write")
int32_t fs_write(int32_t file, const void *data, uint32_t data_size);

// Seeks from the start (0), the current position (1) or the end (2).
// Needs fs.read or fs.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_seek")
int32_t fs_seek(int32_t file, int32_t offset, int32_t whence);

// The current position.
// Needs fs.read or fs.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_tell")
int32_t fs_tell(int32_t file);

// Size (32 bits), type (0 file, 1 folder), 3 reserved bytes, modification time (64 bits, ms).
// Needs fs.read.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_stat")
int32_t fs_stat(const char *path, void *status);

// Deletes a file or an empty folder.
// Needs fs.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_unlink")
int32_t fs_unlink(const char *path);

// Creates a folder.
// Needs fs.write.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_mkdir")
int32_t fs_mkdir(const char *path);

// As storage_list, but returns the number of names.
// Needs fs.read.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "fs_readdir")
int32_t fs_readdir(const char *path, void *into, uint32_t into_size);

// Network

// 0 TCP, 1 UDP, 2 TLS. Returns a handle; −EMFILE if all are in use.
// Needs network.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "net_open")
int32_t net_open(int32_t kind);

// Starts connecting if the policy allows it, else −EACCES; an event reports the outcome.
// Needs network.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "net_connect")
int32_t net_connect(int32_t stream, const char *host, int32_t port);

// Binds to a port that the policy allows.
// Needs network.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "net_bind")
int32_t net_bind(int32_t stream, int32_t port);

// Accepts connections; each arrives as an event with its handle.
// Needs network.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "net_listen")
int32_t net_listen(int32_t stream, int32_t backlog);

// Closes the stream and releases its ring buffers.
// Needs network.
AETHER_IMPORT("env", "net_close")
int32_t net_close(int32_t stream);

// Sends what the guest writes into this ring buffer.
// Needs network.
AETHER_IMPORT("env", "net_tx_bind")
int32_t net_tx_bind(int32_t stream, void *ring, uint32_t ring_size);

// Writes received data into this ring buffer.
// Needs network.
AETHER_IMPORT("env", "net_rx_bind")
int32_t net_rx_bind(int32_t stream, void *ring, uint32_t ring_size);

// Sends what is in the ring buffer now; returns the number of bytes.
// Needs network.
AETHER_IMPORT("env", "net_tx_flush")
int32_t net_tx_flush(int32_t stream);

// Reads the next event (4 bytes) and returns its type; 0 if there is none, and the event then has type 0.
// Needs network.
AETHER_IMPORT("env", "net_event_pop")
int32_t net_event_pop(void *into, uint32_t into_size);

// The host's address as a string; needs at least 16 bytes; −ENODATA if there is none.
// Needs network.
AETHER_IMPORT("env", "net_get_ip")
int32_t net_get_ip(void *into, uint32_t into_size);

// Messages between apps

// Queues messages published to the topic; * matches one level, # all levels below.
// Needs ipc.
// Rate limit: 200 calls a second, shared by the class ipc.
AETHER_IMPORT("env", "msg_subscribe")
int32_t msg_subscribe(const char *topic);

// Ends the subscription and drops its queue.
// Needs ipc.
// Rate limit: 200 calls a second, shared by the class ipc.
AETHER_IMPORT("env", "msg_unsubscribe")
int32_t msg_unsubscribe(const char *topic);

// 1 to 4,096 bytes, else −EMSGSIZE. Returns the number of subscribers reached; −EAGAIN if a lossless queue is full.
// Needs ipc.
// Rate limit: 200 calls a second, shared by the class ipc.
AETHER_IMPORT("env", "msg_publish")
int32_t msg_publish(const char *topic, const void *data, uint32_t data_size);

// Waits for a message: −1 without limit, 0 not at all. Returns its length; −EAGAIN if there is none.
// Needs ipc.
// Rate limit: 200 calls a second, shared by the class ipc.
AETHER_IMPORT("env", "msg_recv")
int32_t msg_recv(const char *topic, void *into, uint32_t into_size, int32_t timeout);

// The same without waiting.
// Needs ipc.
// Rate limit: 200 calls a second, shared by the class ipc.
AETHER_IMPORT("env", "msg_try_recv")
int32_t msg_try_recv(const char *topic, void *into, uint32_t into_size);

// Number of queued messages; −ENOENT if not subscribed.
// Needs ipc.
// Rate limit: 200 calls a second, shared by the class ipc.
AETHER_IMPORT("env", "msg_pending")
int32_t msg_pending(const char *topic);

// Apps

// 0 new, 1 installed, 2 running, 3 stopped, 4 error, 5 failed; −ENOENT.
// Needs app.control or app.info.
AETHER_IMPORT("env", "app_get_status")
int32_t app_get_status(const char *name);

// One line `name:STATE` for each app, NUL-terminated; only whole lines are written. Returns the number of apps.
// Needs app.control or app.info.
AETHER_IMPORT("env", "app_list")
int32_t app_list(void *into, uint32_t into_size);

// This app's name, NUL-terminated; returns its length.
// Needs app.control or app.info.
AETHER_IMPORT("env", "app_get_self_name")
int32_t app_get_self_name(void *into, uint32_t into_size);

// Starts another app.
// Needs app.control.
AETHER_IMPORT("env", "app_start")
int32_t app_start(const char *name);

// Stops another app; −EINVAL for this one.
// Needs app.control.
AETHER_IMPORT("env", "app_stop")
int32_t app_stop(const char *name);

// Stops this app and starts another one 200 ms later; the last call wins.
// Needs app.control or app.switch.
AETHER_IMPORT("env", "app_switch")
int32_t app_switch(const char *name);

// 1 and the version if an update is available, else 0.
// Needs app.control.
AETHER_IMPORT("env", "app_check_update")
int32_t app_check_update(void *version, uint32_t version_size);

// Installs the available update; −ENOENT if there is none.
// Needs app.control.
AETHER_IMPORT("env", "app_request_update")
int32_t app_request_update(void);

// Names of the modules in the host's import folder, one a line, NUL-terminated.
// Needs app.control.
AETHER_IMPORT("env", "sd_scan_wasm")
int32_t sd_scan_wasm(void *into, uint32_t into_size);

// Installs a module from the import folder.
// Needs app.control.
AETHER_IMPORT("env", "app_install_from_sd")
int32_t app_install_from_sd(const char *name);

// Runs a module from the import folder without installing it.
// Needs app.control.
AETHER_IMPORT("env", "app_run_from_sd")
int32_t app_run_from_sd(const char *name);

// Settings

// The value, NUL-terminated; −ENOENT if it is not set.
// Needs settings.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "settings_get")
int32_t settings_get(const char *key, void *into, uint32_t into_size);

// Stored for this app only; survives restarts.
// Needs settings.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "settings_set")
int32_t settings_set(const char *key, const char *value);

// −ENOENT if it is not set.
// Needs settings.
// Rate limit: 1000 calls a second, shared by the class storage; further calls wait.
AETHER_IMPORT("env", "settings_delete")
int32_t settings_delete(const char *key);

// Cryptography

// At most 65,536 bytes, as for all functions here; −EMSGSIZE above.
// Needs crypto.
AETHER_IMPORT("env", "crypto_sha256")
int32_t crypto_sha256(const void *data, uint32_t data_size, void *digest);

// The key has 1 to 64 bytes.
// Needs crypto.
AETHER_IMPORT("env", "crypto_hmac_sha256")
int32_t crypto_hmac_sha256(const void *key, uint32_t key_size, const void *data, uint32_t data_size, void *digest);

// CBC without padding; whole blocks of 16 bytes.
// Needs crypto.
AETHER_IMPORT("env", "crypto_aes256_encrypt")
int32_t crypto_aes256_encrypt(const void *key, const void *iv, const void *data, uint32_t data_size, void *out);

// CBC without padding; whole blocks of 16 bytes.
// Needs crypto.
AETHER_IMPORT("env", "crypto_aes256_decrypt")
int32_t crypto_aes256_decrypt(const void *key, const void *iv, const void *data, uint32_t data_size, void *out);

// Any length; the counter block is not updated.
// Needs crypto.
AETHER_IMPORT("env", "crypto_aes256_ctr")
int32_t crypto_aes256_ctr(const void *key, const void *counter, const void *data, uint32_t data_size, void *out);

// Random bytes.
// Needs crypto.
AETHER_IMPORT("env", "crypto_random")
int32_t crypto_random(void *into, uint32_t into_size);

// Generates a key pair.
// Needs crypto.
AETHER_IMPORT("env", "crypto_ed25519_keygen")
int32_t crypto_ed25519_keygen(void *seed, void *public_);

// Signs.
// Needs crypto.
AETHER_IMPORT("env", "crypto_ed25519_sign")
int32_t crypto_ed25519_sign(const void *seed, const void *message, uint32_t message_size, void *signature);

// Generates a key pair.
// Needs crypto.
AETHER_IMPORT("env", "crypto_p256_keygen")
int32_t crypto_p256_keygen(void *private_, void *public_);

// Signs the message's SHA-256; the signature is r and s.
// Needs crypto.
AETHER_IMPORT("env", "crypto_p256_sign")
int32_t crypto_p256_sign(const void *private_, const void *message, uint32_t message_size, void *signature);

// Clock

// Seconds since 1970, as 32 bits.
// Needs rtc.read.
AETHER_IMPORT("env", "rtc_get_unix_time")
int32_t rtc_get_unix_time(void);

// Milliseconds since the host started, as 32 bits.
// Needs rtc.read.
AETHER_IMPORT("env", "rtc_get_uptime_ms")
int32_t rtc_get_uptime_ms(void);

// 1 once after the alarm time has passed, else 0.
// Needs rtc.read.
AETHER_IMPORT("env", "rtc_alarm_fired")
int32_t rtc_alarm_fired(void);

// Sets the clock that the app sees; the host's clock does not change.
// Needs rtc.write.
AETHER_IMPORT("env", "rtc_set_unix_time")
int32_t rtc_set_unix_time(int32_t seconds);

// Sets the alarm in seconds since 1970; 0 clears it.
// Needs rtc.write.
AETHER_IMPORT("env", "rtc_set_alarm")
int32_t rtc_set_alarm(int32_t seconds);

// Power

// 0 active, 1 idle, 2 light sleep, 3 deep sleep, 4 hibernation.
// Needs power.read.
AETHER_IMPORT("env", "power_get_mode")
int32_t power_get_mode(void);

// Percent; −ENODEV without a battery.
// Needs power.read.
AETHER_IMPORT("env", "power_get_battery_level")
int32_t power_get_battery_level(void);

// 12 bytes: percent, flags (1 charging, 2 low), 2 reserved, millivolts, milliamperes (positive: charging).
// Needs power.read.
AETHER_IMPORT("env", "power_get_battery_status")
int32_t power_get_battery_status(void *status, uint32_t status_size);

// Light sleep lasts until a wake-up source fires, −EINVAL if none is set; deep sleep and hibernation: −ENOTSUP.
// Needs power.control.
AETHER_IMPORT("env", "power_set_mode")
int32_t power_set_mode(int32_t mode);

// Wakes the app when a configured pin changes: 0 low, 1 high, 2 any change.
// Needs power.control.
AETHER_IMPORT("env", "power_wake_on_gpio")
int32_t power_wake_on_gpio(int32_t pin, int32_t edge);

// Wakes the app after this time asleep.
// Needs power.control.
AETHER_IMPORT("env", "power_wake_on_timer")
int32_t power_wake_on_timer(int32_t milliseconds);

// Hints that the app should use less power.
// Needs power.control.
AETHER_IMPORT("env", "power_set_low_power")
int32_t power_set_low_power(int32_t enabled);

// Host updates

// 1 if the URL (https only) offers an update for the host, else 0.
// Needs ota.trigger.
AETHER_IMPORT("env", "ota_check")
int32_t ota_check(const char *url);

// Downloads, verifies and stages an update.
// Needs ota.trigger.
AETHER_IMPORT("env", "ota_fetch_and_apply")
int32_t ota_fetch_and_apply(const char *url);

// 0 idle, 1 in progress, 2 receiving, 3 validating, 4 installing, 5 complete, 6 error.
// Needs ota.trigger.
AETHER_IMPORT("env", "ota_get_state")
int32_t ota_get_state(void);

// Confirms the running version.
// Needs ota.trigger.
AETHER_IMPORT("env", "ota_confirm")
int32_t ota_confirm(void);

// Returns to the previous version.
// Needs ota.trigger.
AETHER_IMPORT("env", "ota_rollback")
int32_t ota_rollback(void);

// MQTT

// −ENODEV if there is no broker.
// Needs mqtt.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "mqtt_publish")
int32_t mqtt_publish(const char *topic, const void *data, uint32_t data_size, int32_t qos, int32_t retain);

// Queues messages of the topic.
// Needs mqtt.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "mqtt_subscribe")
int32_t mqtt_subscribe(const char *topic);

// Reads the next message; returns its length, −EAGAIN if there is none.
// Needs mqtt.
AETHER_IMPORT("env", "mqtt_poll")
int32_t mqtt_poll(void *topic, uint32_t topic_size, void *into, uint32_t into_size, int32_t timeout);

// 1 or 0.
// Needs mqtt.
AETHER_IMPORT("env", "mqtt_connected")
int32_t mqtt_connected(void);

// Announces a light to Home Assistant.
// Needs mqtt.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "ha_light_register")
int32_t ha_light_register(const char *id, const char *name);

// Reports the light's state.
// Needs mqtt.
// Rate limit: 30 calls a second, shared by the class network.
AETHER_IMPORT("env", "ha_light_report")
int32_t ha_light_report(const char *id, int32_t on, int32_t brightness, int32_t red, int32_t green, int32_t blue);

// Reads the requested state of the light and returns which fields it sets, as a sum: 1 on or off, 2 brightness, 4 colour; 0: no request. The other fields are not written.
// Needs mqtt.
AETHER_IMPORT("env", "ha_light_poll")
int32_t ha_light_poll(const char *id, int32_t *on, int32_t *brightness, int32_t *red, int32_t *green, int32_t *blue, int32_t timeout);

// HID

// Registers as a keyboard (1), gamepad (2), mouse (4) or a sum of these.
// Needs hid.
AETHER_IMPORT("env", "hid_init")
int32_t hid_init(int32_t transport, int32_t types);

// 0 none, 1 BLE, 2 USB, 3 simulated.
// Needs hid.
AETHER_IMPORT("env", "hid_set_transport")
int32_t hid_set_transport(int32_t transport);

// Keyboard 1, gamepad 2, mouse 4.
// Needs hid.
AETHER_IMPORT("env", "hid_set_device_types")
int32_t hid_set_device_types(int32_t types);

// Connects.
// Needs hid.
AETHER_IMPORT("env", "hid_enable")
int32_t hid_enable(void);

// Disconnects and releases all keys.
// Needs hid.
AETHER_IMPORT("env", "hid_disable")
int32_t hid_disable(void);

// 1 or 0.
// Needs hid.
AETHER_IMPORT("env", "hid_is_connected")
int32_t hid_is_connected(void);

// Presses a key, given by its usage on the HID keyboard page; at most 6 at once.
// Needs hid.
AETHER_IMPORT("env", "hid_key_press")
int32_t hid_key_press(int32_t key);

// Releases it.
// Needs hid.
AETHER_IMPORT("env", "hid_key_release")
int32_t hid_key_release(int32_t key);

// Releases all.
// Needs hid.
AETHER_IMPORT("env", "hid_key_release_all")
int32_t hid_key_release_all(void);

// One bit each for control, shift, alt and GUI, left and right.
// Needs hid.
AETHER_IMPORT("env", "hid_set_modifiers")
int32_t hid_set_modifiers(int32_t modifiers);

// Types a string on a US keyboard.
// Needs hid.
AETHER_IMPORT("env", "hid_type_string")
int32_t hid_type_string(const char *text);

// Moves the pointer; a distance beyond −127 to 127 takes several reports.
// Needs hid.
AETHER_IMPORT("env", "hid_mouse_move")
int32_t hid_mouse_move(int32_t x, int32_t y);

// Presses buttons: 1 left, 2 right, 4 middle, 8 back, 16 forward.
// Needs hid.
AETHER_IMPORT("env", "hid_mouse_btn_press")
int32_t hid_mouse_btn_press(int32_t buttons);

// Releases them.
// Needs hid.
AETHER_IMPORT("env", "hid_mouse_btn_release")
int32_t hid_mouse_btn_release(int32_t buttons);

// Turns the wheel.
// Needs hid.
AETHER_IMPORT("env", "hid_mouse_scroll")
int32_t hid_mouse_scroll(int32_t steps);

// Presses buttons, one bit each: A, B, X, Y, LB, RB, BACK, START, HOME, L3, R3; 0x1000 to 0x8000 are the D-pad.
// Needs hid.
AETHER_IMPORT("env", "hid_gamepad_press")
int32_t hid_gamepad_press(int32_t buttons);

// Releases them.
// Needs hid.
AETHER_IMPORT("env", "hid_gamepad_release")
int32_t hid_gamepad_release(int32_t buttons);

// Sets an axis, 0 to 5, to a 16-bit value.
// Needs hid.
AETHER_IMPORT("env", "hid_gamepad_set_axis")
int32_t hid_gamepad_set_axis(int32_t axis, int32_t value);

// 0 centre, 1 to 8 clockwise from up.
// Needs hid.
AETHER_IMPORT("env", "hid_gamepad_set_dpad")
int32_t hid_gamepad_set_dpad(int32_t direction);

// Releases all buttons and centres all axes.
// Needs hid.
AETHER_IMPORT("env", "hid_gamepad_reset")
int32_t hid_gamepad_reset(void);

// Sends the full state at once.
// Needs hid.
AETHER_IMPORT("env", "hid_gamepad_send_report")
int32_t hid_gamepad_send_report(int32_t buttons, int32_t x, int32_t y, int32_t z, int32_t rx, int32_t ry, int32_t rz, int32_t dpad);

// A media key, pressed and released.
// Needs hid.
AETHER_IMPORT("env", "hid_consumer_send")
int32_t hid_consumer_send(int32_t usage);

// Sends a report of at most 64 bytes.
// Needs hid.
AETHER_IMPORT("env", "hid_send_raw_report")
int32_t hid_send_raw_report(int32_t id, const void *data, uint32_t data_size);

// Reads the next output report; 0 if there is none.
// Needs hid.
AETHER_IMPORT("env", "hid_raw_recv")
int32_t hid_raw_recv(void *into, uint32_t into_size);

// Sends a FIDO report of at most 64 bytes, padded to 64.
// Needs hid.
AETHER_IMPORT("env", "hid_fido_send")
int32_t hid_fido_send(const void *data, uint32_t data_size);

// Reads the next FIDO report; 0 if there is none.
// Needs hid.
AETHER_IMPORT("env", "hid_fido_recv")
int32_t hid_fido_recv(void *into, uint32_t into_size);

// Defines a named sequence of at most 8 actions of 4 bytes: kind (1 key, 2 media key, 3 mouse, 4 gamepad), modifiers or mouse buttons, and 16 bits of key or gamepad buttons.
// Needs hid.
AETHER_IMPORT("env", "hid_action_register")
int32_t hid_action_register(const char *name, const void *actions, uint32_t actions_size);

// Plays a named sequence.
// Needs hid.
AETHER_IMPORT("env", "hid_action_trigger")
int32_t hid_action_trigger(const char *name);

// Bluetooth Low Energy

// Enables Bluetooth, as creating a service also does; −EBUSY while HID uses it.
// Needs ble.
AETHER_IMPORT("env", "ble_init")
int32_t ble_init(void);

// Disables Bluetooth and removes all services.
// Needs ble.
AETHER_IMPORT("env", "ble_deinit")
int32_t ble_deinit(void);

// At most 29 bytes.
// Needs ble.
AETHER_IMPORT("env", "ble_set_local_name")
int32_t ble_set_local_name(const char *name);

// Creates a service and returns its number; at most 4.
// Needs ble.
AETHER_IMPORT("env", "ble_service_create")
int32_t ble_service_create(const char *uuid);

// Creates a characteristic of at most 64 bytes and returns its number; at most 8.
// Needs ble.
AETHER_IMPORT("env", "ble_char_create")
int32_t ble_char_create(const char *uuid, int32_t properties, int32_t size);

// Adds a characteristic to a service that is not registered yet.
// Needs ble.
AETHER_IMPORT("env", "ble_service_add_char")
int32_t ble_service_add_char(int32_t service, int32_t characteristic);

// Registers the service.
// Needs ble.
AETHER_IMPORT("env", "ble_add_service")
int32_t ble_add_service(int32_t service);

// Includes the service in advertisements.
// Needs ble.
AETHER_IMPORT("env", "ble_set_advertised_service")
int32_t ble_set_advertised_service(int32_t service);

// Starts advertising.
// Needs ble.
AETHER_IMPORT("env", "ble_advertise")
int32_t ble_advertise(void);

// Stops advertising.
// Needs ble.
AETHER_IMPORT("env", "ble_stop_advertise")
int32_t ble_stop_advertise(void);

// 1 or 0.
// Needs ble.
AETHER_IMPORT("env", "ble_is_connected")
int32_t ble_is_connected(void);

// Sets the value and notifies.
// Needs ble.
AETHER_IMPORT("env", "ble_char_write")
int32_t ble_char_write(int32_t characteristic, const void *data, uint32_t data_size);

// Reads the value and returns its length.
// Needs ble.
AETHER_IMPORT("env", "ble_char_read")
int32_t ble_char_read(int32_t characteristic, void *into, uint32_t into_size);

// Reads the next event: type, characteristic, length (16 bits), data. Returns its type; 0 if there is none, and the event then has type 0.
// Needs ble.
AETHER_IMPORT("env", "ble_event_pop")
int32_t ble_event_pop(void *into, uint32_t into_size);

// Scans for advertisements.
// Needs ble.scan.
AETHER_IMPORT("env", "ble_scan_start")
int32_t ble_scan_start(int32_t milliseconds);

// Stops scanning.
// Needs ble.scan.
AETHER_IMPORT("env", "ble_scan_stop")
int32_t ble_scan_stop(void);

// Reads the next advertisement: address (6 bytes), signal strength, length, data. Returns its length, 0 if there is none.
// Needs ble.scan.
AETHER_IMPORT("env", "ble_scan_pop")
int32_t ble_scan_pop(void *into, uint32_t into_size);

// Needs ble.spam.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "ble_spam_start")
int32_t ble_spam_start(int32_t kind);

// Needs ble.spam.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "ble_spam_stop")
int32_t ble_spam_stop(void);

// Radio

// Selects a radio.
// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_select")
int32_t rf_select(int32_t chip);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_frequency")
int32_t rf_set_frequency(int32_t hertz);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_power")
int32_t rf_set_power(int32_t dbm);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_modulation")
int32_t rf_set_modulation(int32_t modulation);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_bandwidth")
int32_t rf_set_bandwidth(int32_t bandwidth);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_coding_rate")
int32_t rf_set_coding_rate(int32_t rate);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_spreading_factor")
int32_t rf_set_spreading_factor(int32_t factor);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_bitrate")
int32_t rf_set_bitrate(int32_t bitrate);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_set_sync_word")
int32_t rf_set_sync_word(int32_t word);

// Signal strength.
// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_get_rssi")
int32_t rf_get_rssi(void);

// The same, as AkiraOS's SDK and its version 1.4 declare it.
// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_get_rssi")
int32_t rf_get_rssi_alt(int32_t *into);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_send")
int32_t rf_send(const void *data, uint32_t data_size);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_receive")
int32_t rf_receive(void *into, uint32_t into_size, int32_t timeout);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_recv_pop")
int32_t rf_recv_pop(void *into, uint32_t into_size, int32_t timeout);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "rf_raw_capture")
int32_t rf_raw_capture(void *into, uint32_t into_size, int32_t timeout, int32_t rate);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "rf_raw_replay")
int32_t rf_raw_replay(const void *data, uint32_t data_size, int32_t count, int32_t rate);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "rf_tx_cw_start")
int32_t rf_tx_cw_start(void);

// Needs rf.transceive.
// Rate limit: 20 calls a second, shared by the class rf.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "rf_tx_cw_stop")
int32_t rf_tx_cw_stop(void);

// Wi-Fi, raw

// Needs wifi.inject.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "wifi_deauth")
int32_t wifi_deauth(const void *station, const void *access, int32_t channel, int32_t count, int32_t reason);

// Access points.
// Needs wifi.inject.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "wifi_scan_aps")
int32_t wifi_scan_aps(void *into, uint32_t into_size);

// Signal strengths.
// Needs wifi.inject.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "wifi_scan_rssi")
int32_t wifi_scan_rssi(void *into, uint32_t into_size);

// Needs wifi.inject.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "wifi_capture_pmkid")
int32_t wifi_capture_pmkid(const void *access, void *into, uint32_t into_size);

// Needs wifi.inject.
// Refused by policy: ENOTSUP.
AETHER_IMPORT("env", "wifi_scan_clients")
int32_t wifi_scan_clients(void *into, uint32_t into_size);

// Inference

// Loads a model; returns its handle, 0 to 3.
// Needs ai.infer.
// Not implemented by this host: ENOSYS.
AETHER_IMPORT("env", "aiinfer_load")
int32_t aiinfer_load(const void *model, uint32_t model_size);

// Runs inference.
// Needs ai.infer.
// Not implemented by this host: ENOSYS.
AETHER_IMPORT("env", "aiinfer_run")
int32_t aiinfer_run(int32_t model, const void *input, uint32_t input_size, void *output, uint32_t output_size);

// Unloads the model.
// Needs ai.infer.
// Not implemented by this host: ENOSYS.
AETHER_IMPORT("env", "aiinfer_unload")
int32_t aiinfer_unload(int32_t model);

// Matter

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_commission")
int32_t matter_commission(const char *code, void *into, uint32_t into_size);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_endpoint_add")
int32_t matter_endpoint_add(int32_t kind, const void *descriptor, uint32_t descriptor_size);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_get_pairing")
int32_t matter_get_pairing(void *code, uint32_t code_size, void *into, uint32_t into_size);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_open_pairing")
int32_t matter_open_pairing(int32_t seconds);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_report_attr")
int32_t matter_report_attr(int32_t endpoint, int32_t cluster, int32_t attribute, const void *value, uint32_t value_size);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_send")
int32_t matter_send(const void *node, uint32_t node_size, const void *command, uint32_t command_size, int32_t timeout);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_subscribe")
int32_t matter_subscribe(const void *path, uint32_t path_size, int32_t interval);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_poll")
int32_t matter_poll(void *node, uint32_t node_size, int32_t *path, int32_t kind, void *into, uint32_t into_size, int32_t size, int32_t timeout);

// Needs matter.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "matter_cmd_poll")
int32_t matter_cmd_poll(int32_t *endpoint, int32_t *cluster, int32_t *command, void *into, uint32_t into_size, int32_t timeout);

// Mesh

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_init")
int32_t mesh_init(int32_t node, const char *name, int32_t role, int32_t interval);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_start")
int32_t mesh_start(void);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_stop")
int32_t mesh_stop(void);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_send")
int32_t mesh_send(const void *destination, const void *data, uint32_t data_size);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_broadcast")
int32_t mesh_broadcast(const void *data, uint32_t data_size, int32_t hops);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_recv_pop")
int32_t mesh_recv_pop(void *source, void *into, uint32_t into_size, int32_t timeout);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_get_nodes")
int32_t mesh_get_nodes(int32_t *into, int32_t count);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_get_stats")
int32_t mesh_get_stats(int32_t *into);

// Needs mesh.
// No such device on this host: ENODEV.
AETHER_IMPORT("env", "mesh_distribute_app")
int32_t mesh_distribute_app(const void *destination, const char *name, const void *module, uint32_t module_size);

// NFC

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_uid")
int32_t nfc_uid(void *uid);

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_read")
int32_t nfc_read(int32_t address, void *into, uint32_t into_size);

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_write")
int32_t nfc_write(int32_t address, const void *data, uint32_t data_size);

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_field_present")
int32_t nfc_field_present(void);

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_mb_enable")
int32_t nfc_mb_enable(void);

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_mb_put")
int32_t nfc_mb_put(const void *data, uint32_t data_size);

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_mb_get")
int32_t nfc_mb_get(void *into, uint32_t into_size);

// No such device on this host: ENODEV.
AETHER_IMPORT("env", "nfc_mb_status")
int32_t nfc_mb_status(void);

// C library

// Returns `to`.
AETHER_IMPORT("env", "memcpy")
void *host_memcpy(void *to, void *from, uint32_t size);

// Returns `to`.
AETHER_IMPORT("env", "memmove")
void *host_memmove(void *to, void *from, uint32_t size);

// As memcpy.
AETHER_IMPORT("env", "emscripten_memcpy_big")
void *host_emscripten_memcpy_big(void *to, void *from, uint32_t size);

// Returns `to`.
AETHER_IMPORT("env", "memset")
void *host_memset(void *to, int32_t value, uint32_t size);

// Negative, 0 or positive, as in C.
AETHER_IMPORT("env", "memcmp")
int32_t host_memcmp(void *a, void *b, uint32_t size);

// Address of the first such byte; 0 if there is none.
AETHER_IMPORT("env", "memchr")
void *host_memchr(void *bytes, int32_t byte, uint32_t size);

// Number of bytes before the NUL.
AETHER_IMPORT("env", "strlen")
int32_t host_strlen(void *text);

// Negative, 0 or positive, as in C.
AETHER_IMPORT("env", "strcmp")
int32_t host_strcmp(void *a, void *b);

// Negative, 0 or positive, as in C.
AETHER_IMPORT("env", "strncmp")
int32_t host_strncmp(void *a, void *b, uint32_t size);

// As strncmp, ignoring case.
AETHER_IMPORT("env", "strncasecmp")
int32_t host_strncasecmp(void *a, void *b, uint32_t size);

// Returns `to`.
AETHER_IMPORT("env", "strcpy")
void *host_strcpy(void *to, void *from);

// Returns `to`.
AETHER_IMPORT("env", "strncpy")
void *host_strncpy(void *to, void *from, uint32_t size);

// Address of the first such byte; 0 if there is none.
AETHER_IMPORT("env", "strchr")
void *host_strchr(void *text, int32_t byte);

// Address of the first occurrence; 0 if there is none.
AETHER_IMPORT("env", "strstr")
void *host_strstr(void *text, void *part);

// Length of the prefix that consists only of these bytes.
AETHER_IMPORT("env", "strspn")
int32_t host_strspn(void *text, void *bytes);

// Length of the prefix that contains none of these bytes.
AETHER_IMPORT("env", "strcspn")
int32_t host_strcspn(void *text, void *bytes);

// A copy of the string, to be released with free.
AETHER_IMPORT("env", "strdup")
void *host_strdup(void *text);

// As strdup.
AETHER_IMPORT("env", "_strdup")
void *host__strdup(void *text);

// As mem_alloc.
AETHER_IMPORT("env", "malloc")
void *host_malloc(uint32_t size);

// As mem_alloc, filled with zero bytes.
AETHER_IMPORT("env", "calloc")
void *host_calloc(uint32_t count, uint32_t size);

// Resizes the block, which may move.
AETHER_IMPORT("env", "realloc")
void *host_realloc(void *address, uint32_t size);

// As mem_free.
AETHER_IMPORT("env", "free")
void host_free(void *address);

// Appends to the current log line; complete lines go to the app's log. Returns the number of bytes; −EMSGSIZE above 65,536.
AETHER_IMPORT("env", "printf")
int32_t host_printf(void *format, void *arguments);

// As printf.
AETHER_IMPORT("env", "vprintf")
int32_t host_vprintf(void *format, void *arguments);

// Writes the string, NUL-terminated; returns its length.
AETHER_IMPORT("env", "sprintf")
int32_t host_sprintf(void *to, void *format, void *arguments);

// As sprintf.
AETHER_IMPORT("env", "vsprintf")
int32_t host_vsprintf(void *to, void *format, void *arguments);

// As sprintf, but writes at most `size` bytes including the NUL; returns the untruncated length.
AETHER_IMPORT("env", "snprintf")
int32_t host_snprintf(void *to, uint32_t size, void *format, void *arguments);

// As snprintf.
AETHER_IMPORT("env", "vsnprintf")
int32_t host_vsnprintf(void *to, uint32_t size, void *format, void *arguments);

// Writes a line to the app's log.
AETHER_IMPORT("env", "puts")
int32_t host_puts(const char *text);

// Appends to the current log line.
AETHER_IMPORT("env", "putchar")
int32_t host_putchar(int32_t byte);

// The number at the start of the string.
AETHER_IMPORT("env", "atoi")
int32_t host_atoi(void *text);

// The same in base 2 to 36, or 0 to detect it; stores the end of the number at `end`.
AETHER_IMPORT("env", "strtol")
int32_t host_strtol(void *text, void *end, int32_t base);

// The same, unsigned.
AETHER_IMPORT("env", "strtoul")
int32_t host_strtoul(void *text, void *end, int32_t base);

// Not 0 for A to Z.
AETHER_IMPORT("env", "isupper")
int32_t host_isupper(int32_t byte);

// Not 0 for letters.
AETHER_IMPORT("env", "isalpha")
int32_t host_isalpha(int32_t byte);

// Not 0 for space, tab and line breaks.
AETHER_IMPORT("env", "isspace")
int32_t host_isspace(int32_t byte);

// Not 0 for printable characters except space.
AETHER_IMPORT("env", "isgraph")
int32_t host_isgraph(int32_t byte);

// Not 0 for printable characters.
AETHER_IMPORT("env", "isprint")
int32_t host_isprint(int32_t byte);

// Not 0 for 0 to 9.
AETHER_IMPORT("env", "isdigit")
int32_t host_isdigit(int32_t byte);

// Not 0 for hexadecimal digits.
AETHER_IMPORT("env", "isxdigit")
int32_t host_isxdigit(int32_t byte);

// Not 0 for letters and digits.
AETHER_IMPORT("env", "isalnum")
int32_t host_isalnum(int32_t byte);

// The lower-case letter.
AETHER_IMPORT("env", "tolower")
int32_t host_tolower(int32_t byte);

// The upper-case letter.
AETHER_IMPORT("env", "toupper")
int32_t host_toupper(int32_t byte);

// Nanoseconds since the host started.
AETHER_IMPORT("env", "clock")
int64_t host_clock(void);

// Writes seconds (64 bits) and nanoseconds (32 bits): clock 0 since 1970, 1 since the host started.
AETHER_IMPORT("env", "clock_gettime")
int32_t host_clock_gettime(int32_t clock, void *time);

// Always returns 0; longjmp cannot return here.
AETHER_IMPORT("env", "setjmp")
int32_t host_setjmp(void *place);

// Ends the app as a crash.
AETHER_IMPORT("env", "longjmp")
void host_longjmp(void *place, int32_t value);

// Ends the app.
AETHER_IMPORT("env", "exit")
void host_exit(int32_t code);

// Ends the app as a crash.
AETHER_IMPORT("env", "abort")
void host_abort(void);

// The same, with the type that AkiraOS's runtime gives it.
AETHER_IMPORT("env", "abort")
void abort_alt(int32_t code);

// The same.
AETHER_IMPORT("env", "abortStackOverflow")
void host_abortStackOverflow(int32_t size);

// The same.
AETHER_IMPORT("env", "nullFunc_X")
void host_nullFunc_X(int32_t code);

// As mem_alloc.
AETHER_IMPORT("env", "__cxa_allocate_exception")
void *host___cxa_allocate_exception(uint32_t size);

// Exceptions are never caught.
AETHER_IMPORT("env", "__cxa_begin_catch")
void host___cxa_begin_catch(void *exception);

// Ends the app as a crash.
AETHER_IMPORT("env", "__cxa_throw")
void host___cxa_throw(void *exception, void *kind, void *destructor);

// Imports of earlier versions

// Logs a line: 1 error, 2 warning, 3 info, 4 debug.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("env", "log")
int32_t host_log(int32_t level, const char *text);

// Writes a line to the app's log.
// Needs ble.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("env", "bt_shell_print")
int32_t bt_shell_print(const char *text);

// The same, with the type that AkiraOS registers.
// Needs ble.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("env", "bt_shell_print")
int32_t bt_shell_print_alt(int32_t length, const char *text);

// Returns the number of bytes.
// Needs ble.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("env", "bt_shell_send_data")
int32_t bt_shell_send_data(int32_t kind, const void *data, uint32_t data_size);

// 1.
// Needs ble.
// Rate limit: 200 calls a second, shared by the class log.
AETHER_IMPORT("env", "bt_shell_is_ready")
int32_t bt_shell_is_ready(void);

// As display_clear.
// Needs display.write.
AETHER_IMPORT("akira", "akira_display_clear")
int32_t akira_display_clear(int32_t color);

// As display_pixel.
// Needs display.write.
AETHER_IMPORT("akira", "akira_display_pixel")
int32_t akira_display_pixel(int32_t x, int32_t y, int32_t color);

// As display_flush.
// Needs display.write.
// Rate limit: 1000 calls a second, shared by the class display; further calls wait.
AETHER_IMPORT("akira", "akira_display_flush")
int32_t akira_display_flush(void);

// As display_rect.
// Needs display.write.
AETHER_IMPORT("akira", "akira_display_rect")
int32_t akira_display_rect(int32_t x, int32_t y, int32_t width, int32_t height, int32_t color);

// As display_text.
// Needs display.write.
AETHER_IMPORT("akira", "akira_display_text")
int32_t akira_display_text(int32_t x, int32_t y, const char *text, int32_t color);

// As display_get_size.
// Needs display.write.
AETHER_IMPORT("akira", "akira_display_get_size")
int32_t akira_display_get_size(int32_t *width, int32_t *height);

// As hid_set_transport.
// Needs hid.
AETHER_IMPORT("akira", "akira_hid_set_transport")
int32_t akira_hid_set_transport(int32_t transport);

// As hid_enable.
// Needs hid.
AETHER_IMPORT("akira", "akira_hid_enable")
int32_t akira_hid_enable(void);

// As hid_disable.
// Needs hid.
AETHER_IMPORT("akira", "akira_hid_disable")
int32_t akira_hid_disable(void);

// As hid_type_string.
// Needs hid.
AETHER_IMPORT("akira", "akira_hid_keyboard_type")
int32_t akira_hid_keyboard_type(const char *text);

// As hid_key_press.
// Needs hid.
AETHER_IMPORT("akira", "akira_hid_keyboard_press")
int32_t akira_hid_keyboard_press(int32_t key);

// As hid_key_release.
// Needs hid.
AETHER_IMPORT("akira", "akira_hid_keyboard_release")
int32_t akira_hid_keyboard_release(int32_t key);

// As display_clear.
// Needs display.write.
AETHER_IMPORT("env", "akira_display_clear")
int32_t env_akira_display_clear(int32_t color);

// As display_pixel.
// Needs display.write.
AETHER_IMPORT("env", "akira_display_pixel")
int32_t env_akira_display_pixel(int32_t x, int32_t y, int32_t color);

// As display_flush.
// Needs display.write.
// Rate limit: 1000 calls a second, shared by the class display; further calls wait.
AETHER_IMPORT("env", "akira_display_flush")
int32_t env_akira_display_flush(void);

// As display_rect.
// Needs display.write.
AETHER_IMPORT("env", "akira_display_rect")
int32_t env_akira_display_rect(int32_t x, int32_t y, int32_t width, int32_t height, int32_t color);

// As display_text.
// Needs display.write.
AETHER_IMPORT("env", "akira_display_text")
int32_t env_akira_display_text(int32_t x, int32_t y, const char *text, int32_t color);

// As display_get_size.
// Needs display.write.
AETHER_IMPORT("env", "akira_display_get_size")
int32_t env_akira_display_get_size(int32_t *width, int32_t *height);

// As hid_set_transport.
// Needs hid.
AETHER_IMPORT("env", "akira_hid_set_transport")
int32_t env_akira_hid_set_transport(int32_t transport);

// As hid_enable.
// Needs hid.
AETHER_IMPORT("env", "akira_hid_enable")
int32_t env_akira_hid_enable(void);

// As hid_disable.
// Needs hid.
AETHER_IMPORT("env", "akira_hid_disable")
int32_t env_akira_hid_disable(void);

// As hid_type_string.
// Needs hid.
AETHER_IMPORT("env", "akira_hid_keyboard_type")
int32_t env_akira_hid_keyboard_type(const char *text);

// As hid_key_press.
// Needs hid.
AETHER_IMPORT("env", "akira_hid_keyboard_press")
int32_t env_akira_hid_keyboard_press(int32_t key);

// As hid_key_release.
// Needs hid.
AETHER_IMPORT("env", "akira_hid_keyboard_release")
int32_t env_akira_hid_keyboard_release(int32_t key);

#ifdef __cplusplus
}
#endif
