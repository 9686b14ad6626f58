// Joins the radio mesh as the node of the setting `node`, and logs the messages that arrive. The commands `to NODE TEXT` and
// `all TEXT` send one.
#include "aether_app.h"
#include "aether_guest.h"

enum { MESSAGE_SIZE_MAX = 200, ID_SIZE = 8, ROLE_NODE = 0, BEACON_INTERVAL_MS = 60000, ALL_HOPS = 0 };

static char name[32], commands[40], answers[40];

// Ends the first word of a text, and returns the rest.
static char *split_word(char *text) {
  while (*text && *text != ' ') text++;
  if (*text) *text++ = 0;
  return text;
}

static void answer(const char *text) { msg_publish(answers, text, aether_text_size(text)); }

// A delivery can take longer than a command may, so the command is answered first, and the result is logged.
static void run_command(char *command) {
  char *text = split_word(command);
  if (aether_text_equal(command, "all")) {
    answer("sending");
    int32_t result = mesh_broadcast(text, aether_text_size(text), ALL_HOPS);
    if (result < 0) aether_printf("not sent: error %d", -result);
    return;
  }
  int32_t node = aether_text_number(text);
  if (!aether_text_equal(command, "to") || *text < '0' || *text > '9' || node > 255) {
    answer("usage: to NODE TEXT, or all TEXT");
    return;
  }
  answer("sending");
  // A node's ID is seven zeros and its number.
  uint8_t destination[ID_SIZE] = {[ID_SIZE - 1] = (uint8_t)node};
  text = split_word(text);
  int32_t result = mesh_send(destination, text, aether_text_size(text));
  if (result < 0) aether_printf("not delivered to %d: error %d", node, -result);
  else aether_printf("delivered to %d", node);
}

int32_t main(void) {
  char text[MESSAGE_SIZE_MAX + 16];
  if (settings_get("node", text, sizeof text) < 0) {
    aether_printf("the setting node is missing");
    return 1;
  }
  int32_t node = aether_text_number(text);
  app_get_self_name(name, sizeof name);
  aether_format(commands, sizeof commands, "%s.cmd", name);
  aether_format(answers, sizeof answers, "%s.evt", name);
  int32_t result = msg_subscribe(commands);
  if (result >= 0) result = mesh_init(node, name, ROLE_NODE, BEACON_INTERVAL_MS);
  if (result >= 0) result = mesh_start();
  if (result >= 0) aether_printf("joined as node %d", node);

  while (result >= 0 || result == -AETHER_EAGAIN) {
    int32_t size = msg_try_recv(commands, text, sizeof text - 1);
    if (size > 0) {
      text[size] = 0;
      run_command(text);
    }
    uint8_t source[ID_SIZE];
    result = mesh_recv_pop(source, text, MESSAGE_SIZE_MAX, 100);
    if (result > 0) {
      text[result] = 0;
      aether_printf("from %d: %s", source[ID_SIZE - 1], text);
    }
  }
  aether_printf("the mesh does not work: error %d", -result);
  return 1;
}
