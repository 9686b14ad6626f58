// An app for board_network.py. It echoes what arrives on TCP port 8080, and takes commands by MQTT: each is a line on
// apps/gateway/do, and is answered on apps/gateway/done.
#include "aether_app.h"
#include "aether_guest.h"

enum { STREAMS = 6, RING = 2048, CONNECTED = 1, DISCONNECTED, DATA, ACCEPTED, FAILED };

static struct {
  aether_ring ring;
  uint8_t data[RING];
} out[STREAMS], in[STREAMS];
static char topic[64], text[4200], held[STREAMS][1500];
static int32_t held_size[STREAMS], is_used[STREAMS];

static void say(const char *word, int32_t first, int32_t second) {
  char line[64];
  int32_t size = aether_format(line, sizeof line, "%s %d %d", word, first, second);
  aether_printf("said %s: %d", line, mqtt_publish("apps/gateway/done", line, size, 1, 1));
}

static int32_t use(int32_t stream) {
  if (stream < 0) return stream;
  is_used[stream] = 1;
  held_size[stream] = 0;
  net_tx_bind(stream, &out[stream], sizeof out[0]);
  net_rx_bind(stream, &in[stream], sizeof in[0]);
  return stream;
}

static void echo(int32_t stream) {
  for (;;) {
    if (held_size[stream] <= 0) held_size[stream] = aether_ring_read(&in[stream].ring, held[stream], sizeof held[0]);
    if (held_size[stream] <= 0 || aether_ring_write(&out[stream].ring, held[stream], held_size[stream]) < 0) return;
    held_size[stream] = 0;
  }
}

// "t 01234 HOST" connects by TCP, "u …" by UDP, "p TOPIC" publishes, and anything else is measured.
static void obey(int32_t size) {
  text[size] = 0;
  if (text[0] == 'p') return say("published", mqtt_publish(text + 2, "x", 1, 2, 0), 0);
  if (text[0] != 't' && text[0] != 'u') return say("size", size, 0);
  int32_t stream = use(net_open(text[0] == 'u')), result = net_connect(stream, text + 8, aether_text_number(text + 2));
  aether_ring_write(&out[stream].ring, "hello", 5);
  if (result == 0) return;
  net_close(stream);
  is_used[stream] = 0;
  say("refused", result, 0);
}

int32_t main(void) {
  int32_t listener = net_open(0);
  net_bind(listener, 8080);
  aether_printf("gateway listens: %d", net_listen(listener, 2));
  mqtt_subscribe("apps/gateway/do");
  ha_light_register("lamp", "The \"lamp\"");
  ha_light_report("lamp", 0, 0, 0, 0, 0);
  for (int32_t was_connected = 0;;) {
    int32_t size = mqtt_poll(topic, sizeof topic, text, sizeof text - 1, 5), on = 0, level = 0, red = 0, green = 0, blue = 0;
    if (size > 0) obey(size);
    if (mqtt_connected() && !was_connected) mqtt_publish("apps/gateway/state", "up", 2, 0, 1);
    was_connected = mqtt_connected();
    if (ha_light_poll("lamp", &on, &level, &red, &green, &blue, 0) == 7) ha_light_report("lamp", on, level, red, green, blue);
    for (int32_t stream = 0; stream < STREAMS; stream++)
      if (is_used[stream]) echo(stream);
    for (uint8_t event[4]; net_event_pop(event, 4) > 0;) {
      if (event[0] == ACCEPTED) use(event[2]);
      if (event[0] != DISCONNECTED && event[0] != FAILED) continue;
      echo(event[1]);
      net_close(event[1]);
      is_used[event[1]] = 0;
      if (event[0] == FAILED) say("failed", event[2], 0);
    }
  }
}
