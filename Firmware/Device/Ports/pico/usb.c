// The console is a serial port on USB. It starts with the first read, so a bootloader that only starts the image never
// shows up at the host.
#include "cortex-m.h"
#include "hardware/flash.h"
#include "hid.h"
#include "tusb.h"

// Raspberry Pi allows these IDs for the serial port of any program on its chips.
#if PICO_RP2040
enum { VENDOR = 0x2E8A, PRODUCT = 0x000A };
#else
enum { VENDOR = 0x2E8A, PRODUCT = 0x0009 };
#endif
enum { STRING_LANGUAGES, STRING_MAKER, STRING_PRODUCT, STRING_SERIAL, STALL_MS = 200 };

static char serial_number[2 * FLASH_UNIQUE_ID_SIZE_BYTES + 1];

// Does nothing. TinyUSB does not need to register its interrupt handler, because `chip_interrupt` calls it.
void __wrap_irq_add_shared_handler(void) {}

const uint8_t *tud_descriptor_device_cb(void) {
  static tusb_desc_device_t device = {
      .bLength = sizeof device,
      .bDescriptorType = TUSB_DESC_DEVICE,
      .bcdUSB = 0x0200,
      .bDeviceClass = TUSB_CLASS_MISC,
      .bDeviceSubClass = MISC_SUBCLASS_COMMON,
      .bDeviceProtocol = MISC_PROTOCOL_IAD,
      .bMaxPacketSize0 = CFG_TUD_ENDPOINT0_SIZE,
      .idVendor = VENDOR,
      .idProduct = PRODUCT,
      .iManufacturer = STRING_MAKER,
      .iProduct = STRING_PRODUCT,
      .iSerialNumber = STRING_SERIAL,
      .bNumConfigurations = 1};
  // Windows remembers the interfaces of a product, unless its release number differs.
  device.bcdDevice = hid_descriptor_size() > 0 ? 0x0100 : 0;
  return (const uint8_t *)&device;
}

#define SERIAL_INTERFACES TUD_CDC_DESCRIPTOR(0, 0, 0x81, 8, 0x02, 0x82, 64)

#if HAS_HID
static const uint8_t *configuration_with_hid(void) {
  static uint8_t configuration[TUD_CONFIG_DESC_LEN + TUD_CDC_DESC_LEN + TUD_HID_DESC_LEN];
  const uint8_t content[] = {
      TUD_CONFIG_DESCRIPTOR(1, 3, 0, sizeof configuration, 0, 250), SERIAL_INTERFACES,
      TUD_HID_DESCRIPTOR(2, 0, HID_ITF_PROTOCOL_NONE, hid_descriptor_size(), 0x83, CFG_TUD_HID_EP_BUFSIZE, 1)};
  return memcpy(configuration, content, sizeof configuration);
}
#endif

const uint8_t *tud_descriptor_configuration_cb(uint8_t index) {
  static const uint8_t configuration[] = {
      TUD_CONFIG_DESCRIPTOR(1, 2, 0, TUD_CONFIG_DESC_LEN + TUD_CDC_DESC_LEN, 0, 250), SERIAL_INTERFACES};
  (void)index;
#if HAS_HID
  if (hid_descriptor_size() > 0) return configuration_with_hid();
#endif
  return configuration;
}

const uint16_t *tud_descriptor_string_cb(uint8_t index, uint16_t language) {
  static const uint16_t english[] = {TUSB_DESC_STRING << 8 | 4, 0x0409};
  static uint16_t string[32];
  (void)language;
  if (index == STRING_LANGUAGES) return english;
  if (index > STRING_SERIAL) return NULL;
  const char *text = serial_number;
  if (index == STRING_MAKER) text = "Aether";
  else if (index == STRING_PRODUCT) text = BOARD_NAME;
  size_t count = 0;
  while (*text) string[++count] = (uint8_t)*text++;
  string[0] = (uint16_t)(TUSB_DESC_STRING << 8 | (2 * count + 2));
  return string;
}

// Derives the USB serial number from the flash's unique ID, and starts TinyUSB.
static void start_usb(void) {
  uint8_t number[FLASH_UNIQUE_ID_SIZE_BYTES];
  mask_interrupts();
  flash_get_unique_id(number);
  unmask_interrupts();
  for (size_t i = 0; i < 2 * sizeof number; i++) serial_number[i] = "0123456789ABCDEF"[number[i / 2] >> (i % 2 ? 0 : 4) & 15];
  tud_init(0);
}

size_t port_serial_read(uint32_t line, uint8_t *bytes, size_t count) {
  (void)line;
  if (!tud_inited()) start_usb();
  tud_task();
  size_t done = tud_cdc_read(bytes, count);
  if (tud_cdc_available()) was_interrupted = true;
  return done;
}

// Waits until the send buffer has room for `count` bytes, and returns whether it has. If the host has stopped reading,
// later calls do not wait until it reads again.
static bool await_room(uint32_t count) {
  static bool has_stalled;
  uint64_t deadline = port_milliseconds() + (has_stalled ? 0 : STALL_MS);
  while (tud_inited() && tud_cdc_connected()) {
    has_stalled = tud_cdc_write_available() < count;
    if (!has_stalled || port_milliseconds() >= deadline) return !has_stalled;
    tud_task();
    tud_cdc_write_flush();
    // `tud_task` may have received bytes, which the main loop must not sleep over.
    was_interrupted = true;
  }
  return false;
}

void port_serial_write(uint32_t line, const uint8_t *bytes, size_t count) {
  (void)line;
  for (size_t done = 0; done < count && await_room(1); tud_cdc_write_flush()) done += tud_cdc_write(bytes + done, count - done);
}

// Waits until the output is sent, and then disconnects from the USB host.
void serial_drain(void) {
  // The last packet leaves the buffer before the host has fetched it.
  if (await_room(CFG_TUD_CDC_TX_BUFSIZE)) delay(10);
  // A reset or the image follows, which the host must take for a new device.
  if (tud_inited() && tud_disconnect()) delay(20);
}
