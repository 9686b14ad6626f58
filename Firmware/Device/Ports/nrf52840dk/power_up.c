// Keeps the debug port and the RESET button working. Both depend on the UICR, a page of flash that a programmer erases
// together with the rest, and that the chip reads at a reset.
#include "nrf.h"

// These registers identify the chip and its revision. They are not in the SVD file; Nordic's errata code reads them.
#define CHIP_FAMILY REGISTER(0x10000130)
#define CHIP_REVISION REGISTER(0x10000134)
#define ERASED 0xFFFFFFFFu

enum { FAMILY_NRF52840 = 8, FIRST_LOCKING_REVISION = 5, PIN_RESET = 18 };

// Programs a word of the UICR, unless the user has given it a value. Returns whether the word has changed.
static bool set_default(volatile uint32_t *word, uint32_t value) {
  if (*word != ERASED) return false;
  NVMC_CONFIG = NVMC_CONFIG_WEN_Wen;
  synchronize();
  *word = value;
  // `await_set` cannot be used, because RAM and the clock are not set up yet.
  while (!(NVMC_READY & NVMC_READY_READY)) {
  }
  NVMC_CONFIG = NVMC_CONFIG_WEN_Ren;
  synchronize();
  return *word == value;
}

void chip_power_up(void) {
  bool has_changed = set_default(&UICR_PSELRESET, PIN_RESET);
  has_changed |= set_default(&SHIFTED(UICR_PSELRESET, 4), PIN_RESET);
  // From build code F on, the debug port is locked unless both the UICR and the firmware open it. Copying the UICR's value
  // leaves it locked for a user who has asked for that.
  if (CHIP_FAMILY == FAMILY_NRF52840 && CHIP_REVISION >= FIRST_LOCKING_REVISION) {
    has_changed |= set_default(&UICR_APPROTECT, UICR_APPROTECT_PALL_HwDisabled);
    APPROTECT_DISABLE = UICR_APPROTECT;
  }
  // An image must not reset here, because that would end its trial. Its changes take effect at the next reset.
  if (!has_changed || !is_bootloader()) return;
  chip_reset();
  for (;;) {
  }
}
