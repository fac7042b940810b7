/* A server for the tests of the launcher. Its argument says how it writes the lines "first line" and "second line". */
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

static void say(int descriptor, const char *text) {
  if (write(descriptor, text, strlen(text)) < 0) exit(9);
}

static void *tick(void *unused) {
  for (;; usleep(5000)) say(1, "tick\n");
  return unused;
}

static void ignore(int signal) { (void)signal; }

int main(int count, char **arguments) {
  const char *way = count > 1 ? arguments[1] : "";
  pthread_t ticker;
  if (!strcmp(way, "threads")) pthread_create(&ticker, NULL, tick, NULL);
  if (!strcmp(way, "drops-root") && (setgid(65534) || setuid(65534))) return 8;
  if (!strcmp(way, "unreadable")) prctl(PR_SET_DUMPABLE, 0);
  if (!strcmp(way, "waits-for-children")) return wait(NULL) < 0 && errno == ECHILD ? 0 : 8;
  if (!strcmp(way, "signals")) {
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore, .sa_flags = SA_RESTART}, NULL);
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 20000}, {0, 20000}}, NULL);
  }

  if (!strcmp(way, "writev")) {
    if (writev(2, (struct iovec[]){{"fir", 3}, {"", 0}, {"st line", 7}, {"\n", 1}}, 4) < 0) return 9;
  } else if (!strcmp(way, "pieces")) {
    say(2, "fir");
    say(1, "other\n");
    say(2, "st line");
    say(2, "\n");
  } else if (!strcmp(way, "colours")) say(2, "\033[1;31mfirst\033[0m line\r\n");
  else if (!strcmp(way, "long")) {
    static char text[200000];
    memset(text, 'x', sizeof text - 100);
    say(2, strcat(text, "\nfirst line\nand more\n"));
  } else say(2, "first line\n");
  say(2, "second line\n");
  return 0;
}
