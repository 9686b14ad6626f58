/* `FlashLayout.standard.primary`, behind the image's header; without its signature, the spare sector and the trailer. */
MEMORY { CODE (rx) : ORIGIN = 0x21040400, LENGTH = 1M - 0x400 - 32K }
INCLUDE sections.ld
