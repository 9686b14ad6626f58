// Connects its standard input and output to the Workload API, so that a client outside of a sandbox can use it.
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static void copy(int from, int to) {
  char buffer[16384];
  ssize_t count = read(from, buffer, sizeof buffer);
  if (count <= 0 || write(to, buffer, (size_t)count) != count) exit(0);
}

int main(void) {
  struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "/run/spiffe/workload.sock"};
  int server = socket(AF_UNIX, SOCK_STREAM, 0);
  if (server < 0 || connect(server, (struct sockaddr *)&address, sizeof address) != 0) return 1;
  struct pollfd inputs[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = server, .events = POLLIN}};
  while (poll(inputs, 2, -1) > 0) {
    if (inputs[0].revents) copy(STDIN_FILENO, server);
    if (inputs[1].revents) copy(server, STDOUT_FILENO);
  }
  return 1;
}
