/* `FlashLayout.standard.bootloader`. The processor starts with the vector table at its beginning. */
MEMORY { CODE (rx) : ORIGIN = 0x21000000, LENGTH = 0x3B000 }
INCLUDE sections.ld
