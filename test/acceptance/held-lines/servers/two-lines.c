/* Logs two lines in a row, ten times a second, through the unbuffered stderr of stdio. */
#include <stdio.h>
#include <time.h>
#include <unistd.h>

int main(void) {
  for (;; usleep(100000)) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    long id = now.tv_sec * 1000000000 + now.tv_nsec;
    fprintf(stderr, "first %ld\n", id);
    fprintf(stderr, "second %ld\n", id);
  }
}
