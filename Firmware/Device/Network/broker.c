// The link through an MQTT broker: one frame a message, on aether/link/ID/up and /down.
#include <string.h>

#include "internal.h"
#include "lwip/apps/mqtt.h"
#include "lwip/apps/mqtt_priv.h"
#include "lwip/tcp.h"

enum { KEEP_ALIVE_SECONDS = 60, HEADER_SIZE_MAX = 5 };

static mqtt_client_t client;
static char up[64], down[64];
static tcp_recv_fn parse;
// The packet that is arriving.
static uint8_t packet[MQTT_VAR_HEADER_BUFFER_LEN];
static size_t filled;

// The size of `packet`; 0 until its header is complete.
static size_t packet_size(void) {
  size_t length = 0;
  for (size_t i = 1; i < filled && i < HEADER_SIZE_MAX; i++) {
    length |= (size_t)(packet[i] & 0x7F) << 7 * (i - 1);
    if (packet[i] < 0x80) return i + 1 + length;
  }
  return 0;
}

// lwIP 2.1 loses the start of an MQTT packet that arrives in several TCP segments, so it is only given whole ones.
static err_t receive_whole_packets(void *argument, struct tcp_pcb *socket, struct pbuf *segment, err_t error) {
  if (!segment) return parse(argument, socket, NULL, error);
  for (u16_t i = 0; i < segment->tot_len && client.conn && link_state() != LINK_CLOSED; i++) {
    if (filled == sizeof packet) {
      link_failed();
      break;
    }
    packet[filled++] = pbuf_get_at(segment, i);
    if (filled != packet_size()) continue;
    struct pbuf *whole = pbuf_alloc_reference(packet, (u16_t)filled, PBUF_REF);
    filled = 0;
    if (whole) parse(argument, socket, whole, ERR_OK);
    else link_failed();
  }
  pbuf_free(segment);
  return ERR_OK;
}

static void receive_message(void *unused, const u8_t *bytes, u16_t count, u8_t flags) {
  (void)unused;
  if (flags & MQTT_DATA_FLAG_LAST) link_received(bytes, count);
}

static void subscribed(void *unused, err_t error) {
  (void)unused;
  if (error == ERR_OK) link_opened();
  else link_failed();
}

static void changed(mqtt_client_t *unused, void *argument, mqtt_connection_status_t status) {
  (void)unused, (void)argument;
  if (status != MQTT_CONNECT_ACCEPTED) {
    link_failed();
    return;
  }
  parse = client.conn->recv;
  filled = 0;
  tcp_recv(client.conn, receive_whole_packets);
  tcp_nagle_disable(client.conn);
  mqtt_set_inpub_callback(&client, NULL, receive_message, NULL);
  if (mqtt_subscribe(&client, down, 0, subscribed, NULL) != ERR_OK) link_failed();
}

bool broker_open(const ip_addr_t *address, uint16_t port, const char *identifier) {
  strcat(strcat(strcpy(up, "aether/link/"), identifier), "/up");
  strcat(strcat(strcpy(down, "aether/link/"), identifier), "/down");
  struct mqtt_connect_client_info_t options = {.client_id = identifier, .keep_alive = KEEP_ALIVE_SECONDS};
  return mqtt_client_connect(&client, address, port, changed, NULL, &options) == ERR_OK;
}

void broker_close(void) { mqtt_disconnect(&client); }

bool broker_send(const uint8_t *bytes, size_t count) {
  // lwIP takes a ring that is filled exactly for an empty one.
  size_t used = (client.output.put + MQTT_OUTPUT_RINGBUF_SIZE - client.output.get) % MQTT_OUTPUT_RINGBUF_SIZE;
  if (used + count + sizeof up + HEADER_SIZE_MAX >= MQTT_OUTPUT_RINGBUF_SIZE) return false;
  return mqtt_publish(&client, up, bytes, (u16_t)count, 0, 0, NULL, NULL) == ERR_OK;
}
