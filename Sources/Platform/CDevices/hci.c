#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#include "CDevices.h"

// The kernel does not export its headers for Bluetooth (include/net/bluetooth/hci_sock.h).
enum { PROTOCOL_HCI = 1, CHANNEL_USER = 1 };
struct hci_address {
  sa_family_t family;
  uint16_t adapter, channel;
};

int cdevices_hci_open(uint16_t adapter) {
  int channel = socket(AF_BLUETOOTH, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, PROTOCOL_HCI);
  if (channel < 0) return -errno;
  struct hci_address address = {AF_BLUETOOTH, adapter, CHANNEL_USER};
  if (bind(channel, (struct sockaddr *)&address, sizeof address) == 0) return channel;
  int error = errno;
  close(channel);
  return -error;
}
