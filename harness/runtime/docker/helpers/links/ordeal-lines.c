/* ordeal-lines SOCKET: relays the messages between ordeal and the launchers of a cluster, which ordeal-launcher.c lists.
 * The socket lies in a volume that the servers share with this program, so no partition cuts it. Ordeal is at stdin and
 * stdout, where a message is a line that begins with the number of its connection. The program adds two messages of its
 * own: `0 ready` once it listens, and `N end` when a launcher has gone. It exits at the end of stdin. */
#define _GNU_SOURCE
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

enum { LAUNCHERS_MAX = 480, MESSAGE_MAX = 1 << 17, TICK_MS = 1000 };
/* A launcher's seccomp listener stays open this long after its end. By then, a kill has reached every held thread. */
enum { LINGER_SECONDS = 5 };

/* An entry is free if its number is 0. A descriptor is -1 while it is not open. */
static struct launcher {
  long number;
  int connection;
  int listener;
  time_t ended;
} launchers[LAUNCHERS_MAX];

static _Noreturn void fail(const char *what) {
  perror(what);
  exit(1);
}

static time_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec;
}

static int listen_at(const char *path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  snprintf(address.sun_path, sizeof address.sun_path, "%s", path);
  umask(0); /* A server may run as any user. */
  int door = socket(AF_UNIX, SOCK_SEQPACKET, 0);
  if (door < 0 || bind(door, (struct sockaddr *)&address, sizeof address) < 0 || listen(door, SOMAXCONN) < 0) fail(path);
  return door;
}

static struct launcher *find_launcher(long number) {
  for (int i = 0; i < LAUNCHERS_MAX; i++)
    if (launchers[i].number == number) return &launchers[i];
  return NULL;
}

static void admit(int door) {
  static long count;
  struct launcher *launcher = find_launcher(0);
  int connection = accept(door, NULL, NULL);
  if (connection < 0) fail("accept");
  *launcher = (struct launcher){.number = ++count, .connection = connection, .listener = -1};
}

static void relay_message(struct launcher *launcher) {
  static char text[MESSAGE_MAX];
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof launcher->listener)];
  struct iovec buffer = {text, sizeof text};
  struct msghdr message = {.msg_iov = &buffer, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  ssize_t size = recvmsg(launcher->connection, &message, 0);
  if (size <= 0) {
    close(launcher->connection);
    launcher->connection = -1;
    launcher->ended = now();
    printf("%ld end\n", launcher->number);
    return;
  }
  struct cmsghdr *rights = CMSG_FIRSTHDR(&message);
  if (rights && rights->cmsg_type == SCM_RIGHTS) memcpy(&launcher->listener, CMSG_DATA(rights), sizeof launcher->listener);
  printf("%ld %.*s\n", launcher->number, (int)size, text);
}

/* A paused launcher must not block the others. If its queue is full, it is cut off, and then lets all writes pass. */
static void relay_order(void) {
  static char line[MESSAGE_MAX];
  if (!fgets(line, sizeof line, stdin)) exit(0);
  char *order;
  long number = strtol(line, &order, 10);
  struct launcher *launcher = number > 0 && *order++ == ' ' ? find_launcher(number) : NULL;
  if (!launcher || launcher->connection < 0) return;
  if (send(launcher->connection, order, strcspn(order, "\n"), MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
    shutdown(launcher->connection, SHUT_RDWR);
}

static void free_if_over(struct launcher *launcher) {
  if (launcher->number == 0 || launcher->connection >= 0 || now() - launcher->ended <= LINGER_SECONDS) return;
  if (launcher->listener >= 0) close(launcher->listener);
  launcher->number = 0;
}

int main(int count, char **arguments) {
  if (count != 2) return 2;
  int door = listen_at(arguments[1]);
  setvbuf(stdin, NULL, _IONBF, 0); /* poll would not see a line that waits in a buffer. */
  setlinebuf(stdout);
  puts("0 ready");
  for (;;) {
    struct pollfd ready[2 + LAUNCHERS_MAX] = {{STDIN_FILENO, POLLIN, 0}, {find_launcher(0) ? door : -1, POLLIN, 0}};
    for (int i = 0; i < LAUNCHERS_MAX; i++)
      ready[2 + i] = (struct pollfd){launchers[i].number ? launchers[i].connection : -1, POLLIN, 0};
    if (poll(ready, 2 + LAUNCHERS_MAX, TICK_MS) < 0) continue;
    if (ready[0].revents) relay_order();
    if (ready[1].revents) admit(door);
    for (int i = 0; i < LAUNCHERS_MAX; i++) {
      if (ready[2 + i].revents) relay_message(&launchers[i]);
      free_if_over(&launchers[i]);
    }
  }
}
