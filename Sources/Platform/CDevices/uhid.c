#include <errno.h>
#include <linux/uhid.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "CDevices.h"

// Documentation/admin-guide/devices.txt
enum { MISC_MAJOR = 10, UHID_MINOR = 239 };

static int send_event(int uhid, const struct uhid_event *event) {
  return write(uhid, event, sizeof *event) < 0 ? -errno : 0;
}

int cdevices_uhid_check(int uhid) {
  struct stat status;
  if (fstat(uhid, &status) < 0) return -errno;
  return S_ISCHR(status.st_mode) && status.st_rdev == makedev(MISC_MAJOR, UHID_MINOR) ? 0 : -ENODEV;
}

int cdevices_uhid_create(int uhid, const char *name, const uint8_t *descriptor, size_t count) {
  struct uhid_event event = {.type = UHID_CREATE2};
  if (count > sizeof event.u.create2.rd_data) return -EMSGSIZE;
  strncpy((char *)event.u.create2.name, name, sizeof event.u.create2.name - 1);
  memcpy(event.u.create2.rd_data, descriptor, count);
  event.u.create2.rd_size = (uint16_t)count;
  event.u.create2.bus = BUS_VIRTUAL;
  return send_event(uhid, &event);
}

int cdevices_uhid_send(int uhid, const uint8_t *report, size_t count) {
  struct uhid_event event = {.type = UHID_INPUT2};
  if (count > sizeof event.u.input2.data) return -EMSGSIZE;
  memcpy(event.u.input2.data, report, count);
  event.u.input2.size = (uint16_t)count;
  return send_event(uhid, &event);
}

int cdevices_uhid_next_event(int uhid, uint8_t *output, size_t *count) {
  struct uhid_event event = {0};
  if (read(uhid, &event, sizeof event) < 0) return -errno;
  struct uhid_event refusal = {0};
  switch (event.type) {
  case UHID_START:
    return cdevices_uhid_started;
  case UHID_STOP:
    return cdevices_uhid_stopped;
  case UHID_OUTPUT:
    if (event.u.output.rtype != UHID_OUTPUT_REPORT || event.u.output.size > *count) break;
    *count = event.u.output.size;
    memcpy(output, event.u.output.data, *count);
    return cdevices_uhid_output;
  case UHID_GET_REPORT:
    refusal.type = UHID_GET_REPORT_REPLY;
    refusal.u.get_report_reply.id = event.u.get_report.id;
    refusal.u.get_report_reply.err = EIO;
    send_event(uhid, &refusal);
    break;
  case UHID_SET_REPORT:
    refusal.type = UHID_SET_REPORT_REPLY;
    refusal.u.set_report_reply.id = event.u.set_report.id;
    refusal.u.set_report_reply.err = EIO;
    send_event(uhid, &refusal);
    break;
  }
  return cdevices_uhid_other;
}
