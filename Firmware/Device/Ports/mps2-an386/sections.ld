/* Of the board's 4 MiB of RAM, less than 1 MB is used. The stack lies at the very start: when it overflows, the next write
   hits nothing and faults. */
ENTRY(reset)
MEMORY { DATA (rw) : ORIGIN = 0x20000000, LENGTH = 960K }
protected_end = 0x2103C000;
SECTIONS {
  .text : {
    image_start = .;
    KEEP(*(.vectors))
    *(.text*) *(.rodata*)
    . = ALIGN(8);
  } > CODE
  .stack (NOLOAD) : {
    stack_start = .;
    . += 96K;
    stack_end = .;
    /* At the same address in the bootloader and in every image. */
    retained = .;
    . += 64;
    . += 448;
    fault_stack_end = .;
  } > DATA
  .data : ALIGN(8) {
    data_start = .;
    *(.data*) *(.got*)
    . = ALIGN(8);
    data_end = .;
  } > DATA AT > CODE
  data_source = LOADADDR(.data);
  .bss (NOLOAD) : ALIGN(8) {
    bss_start = .;
    *(.bss*) *(COMMON)
    . = ALIGN(8);
    bss_end = .;
  } > DATA
  heap_start = .;
  heap_end = ORIGIN(DATA) + LENGTH(DATA);
  /DISCARD/ : { *(.ARM.exidx*) *(.ARM.extab*) *(.swift_modhash*) *(.swift1_autolink_entries) *(.comment) *(.note*) }
}
ASSERT(heap_end - heap_start >= 512K, "less than 512 KiB are left for the heap")
