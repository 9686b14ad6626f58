// Turns the port's layout.h into the description that the firmware and `aether firmware` read.
#include "cortex-m.h"

static const port_description description = {
    .mark = PORT_MARK,
    .name = BOARD_NAME,
    .file = BOARD_FILE,
    .has_network = HAS_WIFI ? NETWORK_WIFI : HAS_NETWORK,
    .address = FLASH_ADDRESS,
    .programmable = FLASH_PROGRAMMABLE,
    .sector_size = SECTOR_SIZE,
    .block_size = BLOCK_SIZE,
    .bootloader = {0, KEYS_OFFSET},
    .keys = {KEYS_OFFSET, SECTOR_SIZE},
    .record = {RECORD_OFFSET, RECORD_SIZE},
    .primary = {PRIMARY_OFFSET, SLOT_SIZE},
    .secondary = {SECONDARY_OFFSET, SLOT_SIZE},
    .storage = {STORAGE_OFFSET, STORAGE_SIZE},
    .seed = {SEED_OFFSET, SEED_SIZE},
    .features_mark = PORT_FEATURES_MARK,
    .features = (HAS_BLUETOOTH ? FEATURE_BLUETOOTH : 0) | (HAS_RADIO ? FEATURE_RADIO : 0)};

const port_description *port_describe(void) { return &description; }
const char *port_name(void) { return description.name; }
uint32_t port_flash_size(void) { return FLASH_SIZE; }
uint32_t port_flash_sector_size(void) { return SECTOR_SIZE; }
uint32_t port_serial_count(void) { return SERIAL_LINES; }
uint32_t port_watchdog_interval(void) { return WATCHDOG_MS; }
