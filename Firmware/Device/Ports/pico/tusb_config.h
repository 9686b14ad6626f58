// Configures TinyUSB for one serial port, and with the feature `hid` for a HID interface.
#pragma once
#define CFG_TUSB_MCU OPT_MCU_RP2040
#define CFG_TUSB_OS OPT_OS_NONE
#define CFG_TUSB_RHPORT0_MODE OPT_MODE_DEVICE
#define CFG_TUD_CDC 1
#define CFG_TUD_CDC_RX_BUFSIZE 2048
#define CFG_TUD_CDC_TX_BUFSIZE 2048
#define CFG_TUD_HID HAS_HID
#define CFG_TUD_HID_EP_BUFSIZE 32
// This works around erratum RP2040-E15.
#define TUD_OPT_RP2040_USB_DEVICE_UFRAME_FIX PICO_RP2040
