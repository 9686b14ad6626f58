// The chip's MAC, and the board's LAN8742A by RMII. The DMA's memory is not cached, so it needs no more than a barrier.
#include <string.h>

#include "stm32.h"

enum { FUNCTION_ETHERNET = 11, BUFFER_SIZE = 1536, RX_RING_SIZE = 8, TX_RING_SIZE = 4, CHECKSUM_SIZE = 4, LINK_CHECK_MS = 1000 };
// These are the bits in the last word of a descriptor.
enum { OWNED_BY_DMA = 1u << 31, INTERRUPTS = 1 << 30, FIRST = 1 << 29, LAST = 1 << 28, HAS_BUFFER = 1 << 24, HAS_ERROR = 1 << 15, LENGTH = 0x7FFF };
// These PHY registers and bits are defined in IEEE 802.3, clause 22.
enum { PHY_ADVERTISED = 4, PHY_PARTNER = 5, FULL_10 = 1 << 6, HALF_100 = 1 << 7, FULL_100 = 1 << 8 };

typedef volatile struct {
  uint32_t buffer, unused, size, state;
} descriptor;

// In each ring, the DMA never owns the descriptor that the tail pointer points to.
typedef struct {
  descriptor rx_ring[RX_RING_SIZE], tx_ring[TX_RING_SIZE];
  uint8_t rx_buffers[RX_RING_SIZE][BUFFER_SIZE], tx_buffers[TX_RING_SIZE][BUFFER_SIZE];
} dma_memory;
_Static_assert(sizeof(dma_memory) <= DMA_MEMORY_SIZE, "the rings and their buffers must fit the DMA's memory");

static dma_memory *const dma = (dma_memory *)DMA_MEMORY;
static uint32_t rx_next, tx_next;

static uint32_t read_phy(uint32_t number) {
  // The management clock may have up to 2.5 MHz.
  uint32_t divider = is_clock_fast() ? ETH_MACMDIOAR_CR_DIV102 : ETH_MACMDIOAR_CR_DIV42;
  ETH_MACMDIOAR = number << ETH_MACMDIOAR_RDA_Pos | divider | ETH_MACMDIOAR_MOC_RD | ETH_MACMDIOAR_MB;
  return await_clear(&ETH_MACMDIOAR, ETH_MACMDIOAR_MB, 10) ? ETH_MACMDIODR : 0;
}

// Sets the MAC's speed and duplex mode. The PHY negotiates them by itself, and the MAC must be told the result.
static void apply_link_mode(void) {
  uint32_t common = read_phy(PHY_ADVERTISED) & read_phy(PHY_PARTNER);
  bool is_fast = common & (FULL_100 | HALF_100);
  bool is_full_duplex = common & (is_fast ? FULL_100 : FULL_10);
  uint32_t control = ETH_MACCR_RE | ETH_MACCR_TE | (is_fast ? ETH_MACCR_FES : 0) | (is_full_duplex ? ETH_MACCR_DM : 0);
  if (ETH_MACCR != control) ETH_MACCR = control;
}

// Hands a receive descriptor and its buffer to the DMA.
static void give_to_dma(uint32_t index) {
  dma->rx_ring[index].buffer = (uintptr_t)dma->rx_buffers[index];
  dma->rx_ring[index].size = 0;
  dma->rx_ring[index].state = OWNED_BY_DMA | INTERRUPTS | HAS_BUFFER;
  synchronize();
  ETH_DMACRDTPR = (uintptr_t)&dma->rx_ring[(index + 1) % RX_RING_SIZE];
}

// Derives a locally administered MAC address from the FNV-1a hash of the chip's serial number.
static void choose_address(uint8_t address[6]) {
  uint64_t hash = 0xCBF29CE484222325;
  for (int i = 0; i < 12; i += 4) hash = (hash ^ REGISTER(UID_BASE + i)) * 0x100000001B3;
  address[0] = 2;
  for (int i = 1; i < 6; i++) address[i] = (uint8_t)(hash >> 8 * (i + 1));
}

bool port_ethernet_start(uint8_t address[6]) {
  static const uint8_t pins[] = ETHERNET_PINS;
  for (size_t i = 0; i < sizeof pins; i++) pin_connect(pins[i], FUNCTION_ETHERNET, false);
  enable_clock(&RCC_APB4ENR, RCC_APB4ENR_SYSCFGEN);
  // RMII is chosen before the MAC has a clock.
  SYSCFG_PMCR |= SYSCFG_PMCR_EPIS_SEL_2;
  (void)SYSCFG_PMCR;
  enable_clock(&RCC_AHB1ENR, RCC_AHB1ENR_ETH1MACEN | RCC_AHB1ENR_ETH1TXEN | RCC_AHB1ENR_ETH1RXEN);
  ETH_DMAMR |= ETH_DMAMR_SWR;
  // The reset needs the PHY's clock.
  if (!await_clear(&ETH_DMAMR, ETH_DMAMR_SWR, 500)) return false;

  memset(dma, 0, sizeof *dma);
  choose_address(address);
  ETH_MACA0HR = address[4] | address[5] << 8;
  ETH_MACA0LR = address[0] | address[1] << 8 | address[2] << 16 | (uint32_t)address[3] << 24;
  ETH_MTLTQOMR |= ETH_MTLTQOMR_TSF;
  ETH_MTLRQOMR |= ETH_MTLRQOMR_RSF;
  // The statistics counters are masked, because they would raise the interrupt when they are half full.
  ETH_MMCRIMR = ~0u;
  ETH_MMCTIMR = ~0u;
  ETH_DMACTDLAR = (uintptr_t)dma->tx_ring;
  ETH_DMACTDRLR = TX_RING_SIZE - 1;
  ETH_DMACTDTPR = (uintptr_t)dma->tx_ring;
  ETH_DMACRDLAR = (uintptr_t)dma->rx_ring;
  ETH_DMACRDRLR = RX_RING_SIZE - 1;
  for (uint32_t index = 0; index < RX_RING_SIZE - 1; index++) give_to_dma(index);
  ETH_DMACIER = ETH_DMACIER_NIE | ETH_DMACIER_RIE;
  apply_link_mode();
  ETH_DMACTCR = ETH_DMACTCR_TPBL_32PBL | ETH_DMACTCR_ST;
  ETH_DMACRCR = ETH_DMACRCR_RPBL_32PBL | BUFFER_SIZE << ETH_DMACRCR_RBSZ_Pos | ETH_DMACRCR_SR;
  enable_interrupt(ETH_IRQn);
  return true;
}

void ethernet_interrupt(void) {
  ETH_DMACSR = ETH_DMACSR_NIS | ETH_DMACSR_RI;
  was_interrupted = true;
}

size_t port_ethernet_receive(uint8_t *frame, size_t capacity) {
  static uint64_t checked_at;
  if (port_milliseconds() - checked_at >= LINK_CHECK_MS) {
    checked_at = port_milliseconds();
    apply_link_mode();
  }
  for (uint32_t state; !((state = dma->rx_ring[rx_next].state) & OWNED_BY_DMA);) {
    size_t size = state & LENGTH;
    bool is_valid = (state & (FIRST | LAST | HAS_ERROR)) == (FIRST | LAST) && size > CHECKSUM_SIZE && size <= capacity;
    synchronize();
    if (is_valid) memcpy(frame, dma->rx_buffers[rx_next], size);
    give_to_dma((rx_next + RX_RING_SIZE - 1) % RX_RING_SIZE);
    rx_next = (rx_next + 1) % RX_RING_SIZE;
    if (is_valid) return size - CHECKSUM_SIZE;
  }
  return 0;
}

bool port_ethernet_send(const uint8_t *frame, size_t count) {
  uint32_t index = tx_next;
  uint32_t next = (index + 1) % TX_RING_SIZE;
  if (count > BUFFER_SIZE || !await_clear(&dma->tx_ring[next].state, OWNED_BY_DMA, 2)) return false;
  memcpy(dma->tx_buffers[index], frame, count);
  dma->tx_ring[index].buffer = (uintptr_t)dma->tx_buffers[index];
  dma->tx_ring[index].size = count;
  synchronize();
  dma->tx_ring[index].state = OWNED_BY_DMA | FIRST | LAST | count;
  synchronize();
  ETH_DMACTDTPR = (uintptr_t)&dma->tx_ring[next];
  tx_next = next;
  return true;
}
