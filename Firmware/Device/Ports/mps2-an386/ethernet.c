// SMSC LAN9118. Its FIFO holds the received frames, so the interrupt only ends sleep.
#include "registers.h"

#define LAN(offset) REGISTER(0x40200000 + (offset))
#define RX_DATA LAN(0x00)
#define TX_DATA LAN(0x20)
#define RX_STATUS LAN(0x40)
#define TX_STATUS LAN(0x48)
#define IRQ_CFG LAN(0x54)
#define INT_STS LAN(0x58)
#define INT_EN LAN(0x5C)
#define BYTE_TEST LAN(0x64)
#define TX_CFG LAN(0x70)
#define RX_FIFO_INF LAN(0x7C)
#define TX_FIFO_INF LAN(0x80)
#define MAC_CSR_CMD LAN(0xA4)
#define MAC_CSR_DATA LAN(0xA8)

#define CSR_BUSY (1u << 31)
#define CSR_READ (1u << 30)

enum {
  MAC_CR = 1,
  MAC_ADDRH = 2,
  MAC_ADDRL = 3,
  MAC_RECEIVES_AND_SENDS = 0x0C,
  IRQ_ACTIVE_HIGH = 0x111,
  INT_RECEIVED = 8,
  TX_ON = 2,
  TX_ONLY_SEGMENT = 0x3000,
  RX_ERROR = 0x8000,
  CHECKSUM_SIZE = 4,
};

static uint32_t mac_command(uint32_t command) {
  MAC_CSR_CMD = CSR_BUSY | command;
  while (MAC_CSR_CMD & CSR_BUSY) {
  }
  return MAC_CSR_DATA;
}

static uint32_t statuses(uint32_t fifo) { return fifo >> 16 & 0xFF; }

void ethernet_interrupt(void) {
  INT_STS = INT_RECEIVED;
  was_interrupted = true;
}

bool port_ethernet_start(uint8_t address[6]) {
  if (BYTE_TEST != 0x87654321) return false;
  uint64_t both = mac_command(CSR_READ | MAC_ADDRL) | (uint64_t)mac_command(CSR_READ | MAC_ADDRH) << 32;
  for (int i = 0; i < 6; i++) address[i] = (uint8_t)(both >> 8 * i);
  TX_CFG = TX_ON;
  IRQ_CFG = IRQ_ACTIVE_HIGH;
  INT_STS = ~0u;
  INT_EN = INT_RECEIVED;
  MAC_CSR_DATA = MAC_RECEIVES_AND_SENDS;
  mac_command(MAC_CR);
  enable_interrupt(IRQ_ETHERNET);
  return true;
}

size_t port_ethernet_receive(uint8_t *frame, size_t capacity) {
  while (statuses(RX_FIFO_INF) > 0) {
    uint32_t status = RX_STATUS, size = status >> 16 & 0x3FFF;
    for (uint32_t i = 0; i < size; i += 4) {
      uint32_t word = RX_DATA;
      if (i + 4 <= capacity) __builtin_memcpy(frame + i, &word, 4);
    }
    if (!(status & RX_ERROR) && size > CHECKSUM_SIZE && size <= capacity) return size - CHECKSUM_SIZE;
  }
  return 0;
}

bool port_ethernet_send(const uint8_t *frame, size_t count) {
  while (statuses(TX_FIFO_INF) > 0) (void)TX_STATUS;
  if ((TX_FIFO_INF & 0xFFFF) < count + 12) return false;
  TX_DATA = TX_ONLY_SEGMENT | count;
  TX_DATA = count;
  for (size_t i = 0; i < count; i += 4) {
    uint32_t word = 0;
    for (size_t k = 0; k < 4 && i + k < count; k++) word |= (uint32_t)frame[i + k] << 8 * k;
    TX_DATA = word;
  }
  return true;
}
