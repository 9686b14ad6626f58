# Sourced by scripts/building/build-board. Wi-Fi takes the place of Ethernet, and of lwIP only SHA-1 is needed.
if has_feature bluetooth; then
  echo "FEATURES has wifi and bluetooth; accepted: one of them, since a board has one UART for a module" >&2
  exit 2
fi
has_network=
device_modules+=(DeviceWiFi)
library_sources+=("$lwip/netif/ppp/polarssl/sha1.c")
port_flags+=(-DPPP_SUPPORT=1)
