#pragma once
#include <stddef.h>

// The size of the report descriptor, or 0 if there is no HID interface, as in the bootloader.
size_t hid_descriptor_size(void);
