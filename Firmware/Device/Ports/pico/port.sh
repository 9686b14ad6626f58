# Sourced by scripts/building/build-board, also for the Pico 2. The pico-sdk and TinyUSB are compiled without their CMake.
chip=${chip:-rp2040}
has_network=
has_usb_hid=yes
sdk=$common/pico-sdk/src
usb=$common/tinyusb/src
unpack pico-sdk p/pico-sdk/pico-sdk_2.1.1.orig.tar.gz 179c5531e75ac7f82d0679e70b6e8881f871738dc0ef17baf3b4ff4679291c41
unpack tinyusb t/tinyusb/tinyusb_0.18.0+dfsg.orig.tar.xz ab8cf93573e975958cfa2c5d1d93a13f49ab66b005efa0a44b3368f3e25dd36d

port_sources=("$device"/Ports/pico/*.c)
library_sources=(
  "$sdk"/rp2_common/hardware_{adc/adc,clocks/clocks,flash/flash,gpio/gpio,i2c/i2c,irq/irq,pll/pll,spi/spi,ticks/ticks}.c
  "$sdk"/rp2_common/hardware_{timer/timer,uart/uart,vreg/vreg,watchdog/watchdog,xip_cache/xip_cache,xosc/xosc}.c
  "$sdk"/rp2_common/{pico_bootrom/bootrom,pico_runtime/runtime,pico_runtime_init/runtime_init{,_clocks}}.c
  "$sdk/$chip/pico_platform/platform.c" "$sdk/common/pico_time/timeout_helper.c"
  "$usb"/{tusb,common/tusb_fifo,device/usbd{,_control},class/{cdc/cdc,hid/hid}_device,portable/raspberrypi/rp2040/{dcd_rp2040,rp2040_usb}}.c)
port_flags=(-std=gnu17 -I "$device/Ports/pico" -isystem "$usb" "-DPICO_${chip^^}=1" -DPICO_ON_DEVICE=1 -DNDEBUG)
port_link_flags=(--wrap=irq_add_shared_handler)
for folder in "$sdk"/{boards,common/*,rp2_common/*,"$chip"/*}/include "$sdk/$chip/boot_stage2/asminclude"; do
  port_flags+=(-isystem "$folder")
done

if [ "$chip" = rp2350 ]; then
  port_flags+=(--target=armv8m.main-none-none-eabi -mcpu=cortex-m33 -mfloat-abi=softfp)
  # The block by which the boot ROM recognizes a program.
  library_sources+=("$device/Ports/pico2/block.S")
  port_flags+=(-I "$sdk/rp2_common/pico_crt0")
else
  target=cortex-m0
  # The boot ROM runs the first 256 bytes of the flash if their checksum is right. They make the rest executable.
  port_prepare() {
    local stage=$sdk/rp2040/boot_stage2
    "$toolchain/clang" "${c_flags[@]}" "${port_flags[@]}" -w -c "$stage/compile_time_choice.S" -o "$work/boot2.o"
    "$toolchain/ld.lld" -T "$stage/boot_stage2.ld" -o "$work/boot2.elf" "$work/boot2.o"
    arm-none-eabi-objcopy -O binary "$work/boot2.elf" "$work/boot2.bin"
    python3 "$stage/pad_checksum" -s 0xffffffff "$work/boot2.bin" "$work/boot2.S"
    library_sources+=("$work/boot2.S")
  }
fi
