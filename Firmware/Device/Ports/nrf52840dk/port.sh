# Sourced by scripts/building/build-board.
has_network=
shared_sources+=("$device/CortexM/serial.c")
