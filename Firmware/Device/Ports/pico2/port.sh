# Sourced by scripts/building/build-board.
chip=rp2350
source "$device/Ports/pico/port.sh"
