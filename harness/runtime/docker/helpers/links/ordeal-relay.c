/* ordeal-relay: makes TCP connections in a cluster's network for a machine that has no route to it. All connections share
 * stdin and stdout. The relay exits at the end of stdin. tunnel/relay.ts is the other side.
 *
 * A frame is a letter, a connection id (4 bytes), the payload's length (4 bytes) and the payload. Numbers are big-endian.
 *
 *   to the relay                                        from the relay
 *   O address port   connects                           O            The connection is established.
 *   P address port   tests whether the port is open     F name       The attempt failed, for example with ECONNREFUSED.
 *   L                listens on a free port             L port       The relay listens on this port.
 *                                                       A id address The listener `id` accepted a connection from there.
 *   in both directions
 *   D bytes          carries data, of which at most WINDOW bytes per connection may be without credit
 *   C count          gives credit for bytes that were passed on, so that a stalled connection blocks no other
 *   E                ends the data in this direction (FIN)
 *   R                resets the connection, or gives up the attempt
 *   H                is a heartbeat, which the relay returns
 *
 * Input starts after the first zero byte, because an engine may pass the body of the attach request on to stdin.
 * Build: cc -O2 ordeal-relay.c -o ordeal-relay                                                              IPv4 only. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

enum { HEADER = 9, CHUNK = 1 << 16, WINDOW = 1 << 18, CONNECTIONS_MAX = 1 << 14 };

/* A shortage in the relay must never look like a failure of a node, so it ends the whole tunnel. */
static void die(const char *what) {
  fprintf(stderr, "%s: %s\n", what, strerror(errno));
  exit(1);
}

/* ---- Queues of bytes ---- */

struct queue { unsigned char *bytes; size_t length, room; };
static struct queue input, output;

static void append(struct queue *q, const void *bytes, size_t length) {
  if (length == 0) return;
  if (q->length + length > q->room) {
    q->room = 2 * (q->length + length);
    if ((q->bytes = realloc(q->bytes, q->room)) == NULL) die("realloc");
  }
  memcpy(q->bytes + q->length, bytes, length);
  q->length += length;
}

static void drop(struct queue *q, size_t length) {
  q->length -= length;
  if (q->length > 0) memmove(q->bytes, q->bytes + length, q->length);
}

/* Writes as much as fits. Returns the number of bytes, or -1 after an error. */
static ssize_t flush(struct queue *q, int fd) {
  ssize_t written = q->length == 0 ? 0 : write(fd, q->bytes, q->length);
  if (written < 0) return errno == EAGAIN ? 0 : -1;
  drop(q, written);
  return written;
}

static uint32_t number_at(const unsigned char *bytes) {
  uint32_t number;
  memcpy(&number, bytes, 4);
  return ntohl(number);
}

static void send_frame(char type, uint32_t id, const void *payload, size_t length) {
  uint32_t numbers[] = {htonl(id), htonl(length)};
  append(&output, &type, 1);
  append(&output, numbers, sizeof numbers);
  append(&output, payload, length);
}

/* ---- Connections ---- */

enum state { CLOSED, CONNECTING, PROBING, LISTENING, OPEN };
struct connection {
  enum state state;
  uint32_t id;
  int fd;
  struct queue unsent;
  size_t credit, owed;
  int input_ended, fin_sent, fin_received;
};
static struct connection connections[CONNECTIONS_MAX];
static int count;
static uint32_t next_accepted = 1u << 31; /* The other side uses the ids below this one. */

static void set_tcp(int fd, int option, int value) { setsockopt(fd, IPPROTO_TCP, option, &value, sizeof value); }

static struct connection *add(enum state state, uint32_t id, int fd) {
  if (fd < 0) die("socket");
  if (count == CONNECTIONS_MAX) errno = EMFILE, die("socket");
  set_tcp(fd, TCP_NODELAY, 1);
  connections[count] = (struct connection){.state = state, .id = id, .fd = fd, .credit = WINDOW};
  return &connections[count++];
}

static struct connection *find(uint32_t id) {
  for (int i = 0; i < count; i++)
    if (connections[i].id == id && connections[i].state != CLOSED) return &connections[i];
  return NULL;
}

static void release(struct connection *c) {
  close(c->fd);
  free(c->unsent.bytes);
  c->state = CLOSED;
}

static void reset(struct connection *c) {
  setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &(struct linger){.l_onoff = 1}, sizeof(struct linger));
  release(c);
}

/* Reports a broken connection. What the node sent before it broke is still delivered, as the kernel would do. */
static void report_reset(struct connection *c) {
  unsigned char bytes[CHUNK];
  for (ssize_t length; (length = read(c->fd, bytes, CHUNK)) > 0;) send_frame('D', c->id, bytes, length);
  send_frame('R', c->id, NULL, 0);
  reset(c);
}

static void end_attempt(struct connection *c, int error) {
  if (error == EADDRNOTAVAIL || error == ENOBUFS || error == ENOMEM) errno = error, die("connect");
  if (error == 0) send_frame('O', c->id, NULL, 0);
  else send_frame('F', c->id, strerrorname_np(error), strlen(strerrorname_np(error)));
  if (error == 0 && c->state == CONNECTING) c->state = OPEN;
  else reset(c);
}

static void begin_attempt(enum state state, uint32_t id, const unsigned char *target) {
  struct connection *c = add(state, id, socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
  struct sockaddr_in to = {.sin_family = AF_INET};
  memcpy(&to.sin_addr, target, 4);
  memcpy(&to.sin_port, target + 4, 2);
  /* A probe delays the handshake's last ACK and sends a reset in its place, so the server has nothing to accept. */
  if (state == PROBING) set_tcp(c->fd, TCP_QUICKACK, 0);
  if (connect(c->fd, (struct sockaddr *)&to, sizeof to) < 0 && errno != EINPROGRESS) end_attempt(c, errno);
}

static void begin_listening(uint32_t id) {
  struct connection *c = add(LISTENING, id, socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
  struct sockaddr_in at;
  socklen_t size = sizeof at;
  if (listen(c->fd, SOMAXCONN) < 0 || getsockname(c->fd, (struct sockaddr *)&at, &size) < 0) die("listen");
  send_frame('L', id, &at.sin_port, 2);
}

static void accept_one(const struct connection *listener) {
  struct sockaddr_in from;
  socklen_t size = sizeof from;
  int fd = accept4(listener->fd, (struct sockaddr *)&from, &size, SOCK_NONBLOCK);
  if (fd < 0 && (errno == EAGAIN || errno == ECONNABORTED)) return;
  uint32_t payload[] = {htonl(listener->id), from.sin_addr.s_addr};
  send_frame('A', add(OPEN, next_accepted++, fd)->id, payload, sizeof payload);
}

static void write_to_node(struct connection *c) {
  ssize_t written = flush(&c->unsent, c->fd);
  if (written < 0) return report_reset(c);
  if ((c->owed += written) >= WINDOW / 2) {
    send_frame('C', c->id, &(uint32_t){htonl(c->owed)}, 4);
    c->owed = 0;
  }
  if (!c->input_ended || c->unsent.length > 0 || c->fin_sent) return;
  if (shutdown(c->fd, SHUT_WR) < 0) return report_reset(c);
  c->fin_sent = 1;
  if (c->fin_received) release(c);
}

static int may_read(const struct connection *c) { return c->state == OPEN && !c->fin_received && c->credit > 0; }

static void read_from_node(struct connection *c) {
  unsigned char bytes[CHUNK];
  ssize_t length = read(c->fd, bytes, c->credit < CHUNK ? c->credit : CHUNK);
  if (length > 0) {
    send_frame('D', c->id, bytes, length);
    c->credit -= length;
  } else if (length == 0) {
    send_frame('E', c->id, NULL, 0);
    c->fin_received = 1;
    if (c->fin_sent) release(c);
  } else if (errno != EAGAIN) report_reset(c);
}

static short awaited_events(const struct connection *c) {
  if (c->state == LISTENING) return POLLIN;
  if (c->state != OPEN) return POLLOUT;
  return (may_read(c) ? POLLIN : 0) | (c->unsent.length > 0 ? POLLOUT : 0);
}

static void serve(struct connection *c) {
  if (c->state == LISTENING) return accept_one(c);
  if (c->state != OPEN) {
    int error = 0;
    getsockopt(c->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
    /* These two errors mean that the node accepted the connection and has reset it since. */
    int was_accepted = error == ECONNRESET || error == EPIPE;
    end_attempt(c, was_accepted ? 0 : error);
    if (was_accepted && c->state == OPEN) report_reset(c);
  }
  if (may_read(c)) read_from_node(c);
  if (c->state == OPEN) write_to_node(c);
}

/* ---- Frames from stdin ---- */

static void obey(char type, uint32_t id, const unsigned char *payload, size_t length) {
  if (type == 'H') return send_frame('H', id, NULL, 0);
  if (type == 'L') return begin_listening(id);
  if ((type == 'O' || type == 'P') && length == 6) return begin_attempt(type == 'O' ? CONNECTING : PROBING, id, payload);
  struct connection *c = find(id);
  if (c == NULL) return; /* The connection ended while this frame was on its way. */
  if (type == 'R') return reset(c);
  if (type == 'C' && length == 4) c->credit += number_at(payload);
  else if (type == 'D') append(&c->unsent, payload, length);
  else if (type == 'E') c->input_ended = 1;
  else errno = EPROTO, die("stdin");
  if (c->state == OPEN) write_to_node(c);
}

static void read_input(void) {
  static int has_begun;
  unsigned char bytes[CHUNK];
  ssize_t length = read(STDIN_FILENO, bytes, CHUNK);
  if (length == 0) exit(0);
  if (length < 0 && errno == EAGAIN) return;
  if (length < 0) die("stdin");
  append(&input, bytes, length);
  size_t at = 0;
  while (!has_begun && at < input.length) has_begun = input.bytes[at++] == 0;
  while (input.length - at >= HEADER) {
    const unsigned char *frame = input.bytes + at;
    size_t size = number_at(frame + 5);
    if (size > WINDOW) errno = EPROTO, die("stdin");
    if (input.length - at < HEADER + size) break;
    obey(frame[0], number_at(frame + 1), frame + HEADER, size);
    at += HEADER + size;
  }
  drop(&input, at);
}

int main(void) {
  static struct pollfd polled[CONNECTIONS_MAX + 2];
  struct rlimit files;
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
  signal(SIGPIPE, SIG_IGN);
  fcntl(STDOUT_FILENO, F_SETFL, O_NONBLOCK);
  for (;;) {
    int watched = 0;
    for (int i = 0; i < count; i++)
      if (connections[i].state != CLOSED) connections[watched++] = connections[i];
    count = watched;
    for (int i = 0; i < watched; i++) {
      short events = awaited_events(&connections[i]);
      polled[i] = (struct pollfd){.fd = events == 0 ? -1 : connections[i].fd, .events = events};
    }
    polled[watched] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
    polled[watched + 1] = (struct pollfd){.fd = output.length == 0 ? -1 : STDOUT_FILENO, .events = POLLOUT};
    if (poll(polled, watched + 2, -1) < 0 && errno != EINTR) die("poll");
    for (int i = 0; i < watched; i++)
      if (polled[i].revents != 0) serve(&connections[i]);
    if (polled[watched].revents != 0) read_input();
    if (flush(&output, STDOUT_FILENO) < 0) die("stdout");
  }
}
