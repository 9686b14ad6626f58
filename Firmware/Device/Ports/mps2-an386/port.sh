# Sourced by scripts/building/build-board.
shared_sources+=("$device/CortexM/serial.c")
