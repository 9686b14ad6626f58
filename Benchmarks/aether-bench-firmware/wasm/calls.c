// An app that counts the instructions of calls of host functions: those of a loop with the call, less those of the loop
// alone. The board of Bench.swift gives its count of instructions as the value of a sensor.
#include <stdint.h>

int32_t sensor_read(int32_t), gpio_configure(int32_t, int32_t), gpio_write(int32_t, int32_t), adc_read(int32_t);
int32_t rtc_get_uptime_ms(void), display_pixel(int32_t, int32_t, int32_t), printf(const char *, ...);

enum { CALLS = 2000 };

#define COUNT(call)                                            \
  ({                                                           \
    int32_t start = sensor_read(0);                            \
    for (volatile int32_t turn = 0; turn < CALLS; turn++) call; \
    sensor_read(0) - start;                                    \
  })
#define REPORT(name, call) printf("call %s %d\n", name, (COUNT(call) - COUNT((void)0) + CALLS / 2) / CALLS)

__attribute__((export_name("main"))) int32_t entry(void) {
  if (gpio_configure(0, 2) || gpio_write(0, 1) || adc_read(0) != -1 || display_pixel(1, 1, 1)) return 1;
  REPORT("refused", adc_read(0));
  REPORT("rtc_get_uptime_ms", rtc_get_uptime_ms());
  REPORT("gpio_write", gpio_write(0, 1));
  REPORT("display_pixel", display_pixel(1, 1, 1));
  return 0;
}
