/* ordeal-clock: skews the clocks of the server whose process namespace it shares, by keeping a patch in the vDSO of each
 * of its processes. It writes no code of its own: all processes of a kernel have the same vDSO, so it shows its own, and
 * wall-clock/patch.ts plans the writes. Each line of input gets one line of JSON. Times are in microseconds.
 *
 *   vdso                    Prints the vDSO in hex.
 *   patch AT HEX ...        Takes the stub, and then the jumps that lead to it.
 *   set PPM JUMP  OFFSET PPM SINCE  [OFFSET PERIOD SINCE]...
 *                           Sets the monotonic clock, the wall clock and its strobes, also for later processes.
 *   read                    Reads the clocks back from each process, as `set` and `restore` do too.
 *   restore                 Ends the skew. So do SIGTERM and the end of the input, which means that ordeal has died.
 *
 * The functions that can fail return 0 or an errno. */
#define _GNU_SOURCE
#include <dirent.h>
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "held-threads.h"
#include "musl-pointer.h"

enum { SLOTS = 4, HOOKS_MAX = 3, STROBES_MAX = 256, FOLLOW_US = 20000, WRITE_US = 5000, RESTORE_US = 3000000 };
/* The kernel gives its first process namespace this inode (PROC_PID_INIT_INO). */
#define HOST_NAMESPACE 0xEFFFFFFCu
#define RATE_OF_PPM (4294967296.0 / 1e6)

/* A clock shows true + off + (true - t0) * rate / 2^32, in ns. */
struct line { int64_t off, rate, t0; };
struct slot { struct line wall, monotonic; };
/* The stub begins with this. A change fills an unused slot and then points `sel` to it, so no thread sees half of it.
 * `musl_pointer` is kept here because a fork inherits it and an exec clears it. */
struct block { char magic[8]; uint64_t sel, musl_pointer; char unused[40]; struct slot slots[SLOTS]; };
struct process { pid_t pid; int memory, hooks; uintptr_t vdso, entry, loader; struct block block; };

static const unsigned char *own_vdso;
static struct write { size_t at, size; unsigned char bytes[1024]; } stub, hooks[HOOKS_MAX];
static struct strobe { int64_t offset, period, since; } strobes[STROBES_MAX];
static int hook_count, strobe_count, is_skewing, is_restoring;
static struct line wall;
static int64_t monotonic_rate, hidden_at;
static volatile sig_atomic_t is_ending;

static int64_t rounded(double value) { return value + (value < 0 ? -0.5 : 0.5); }
static int64_t offset_ns(struct line line, int64_t us) { return line.off + ((__int128)(us * 1000 - line.t0) * line.rate >> 32); }
static struct slot slot_of(const struct process *process) { return process->block.slots[process->block.sel / sizeof(struct slot) % SLOTS]; }

/* A monotonic clock must not go back. It keeps its old rate until the change is written, so a lower rate counts from later. */
static struct line continued(struct line line, int64_t jump_us) {
  int64_t from = now_us(CLOCK_MONOTONIC) + (monotonic_rate < line.rate ? WRITE_US : 0);
  if (line.rate != monotonic_rate) line = (struct line){offset_ns(line, from), monotonic_rate, from * 1000};
  line.off += jump_us * 1000;
  return is_skewing || line.off > 0 ? line : (struct line){0};
}

static int read_file(pid_t pid, const char *name, void *into, size_t size) {
  int file = open(path_of(pid, name), O_RDONLY);
  if (file < 0) return errno;
  int error = read(file, into, size) < 0 ? errno : 0;
  close(file);
  return error;
}

static int is_named(pid_t pid, const char *prefix) {
  char name[32] = "";
  return !read_file(pid, "comm", name, sizeof name - 1) && !strncmp(name, prefix, strlen(prefix));
}

static ino_t inode_of(pid_t pid, const char *name) {
  struct stat found;
  return stat(path_of(pid, name), &found) ? 0 : found.st_ino;
}

/* Other containers may share the namespace. The server's processes have the mounts of process 1, or an ancestor that has. */
static int is_of_server(pid_t pid) {
  if (inode_of(pid, "ns/mnt") == inode_of(1, "ns/mnt")) return 1;
  char text[256] = "", *name_end;
  if (read_file(pid, "stat", text, sizeof text - 1) || !(name_end = strrchr(text, ')'))) return 0;
  return sscanf(name_end, ") %*c %d", &pid) == 1 && pid && is_of_server(pid);
}

static int holds(const struct process *process, size_t at, const void *bytes, size_t size) {
  unsigned char found[sizeof stub.bytes];
  return pread(process->memory, found, size, process->vdso + at) == (ssize_t)size && !memcmp(found, bytes, size);
}

/* Reads how much of the patch a process has. It may exec at any time unless it is held, and `memory` then ends. */
static int look(struct process *process) {
  Elf64_auxv_t vector[64] = {0};
  close(process->memory);
  *process = (struct process){.pid = process->pid, .memory = open(path_of(process->pid, "mem"), O_RDWR)};
  int error = process->memory < 0 ? errno : read_file(process->pid, "auxv", vector, sizeof vector);
  if (error) return error;
  if (vector[0].a_type >> 32) return ENOEXEC; /* The entries of a 32-bit program have half the size. */
  for (int i = 0; i < 64; i++)
    if (vector[i].a_type == AT_SYSINFO_EHDR) process->vdso = vector[i].a_un.a_val;
    else if (vector[i].a_type == AT_ENTRY) process->entry = vector[i].a_un.a_val;
    else if (vector[i].a_type == AT_BASE) process->loader = vector[i].a_un.a_val;
  if (!holds(process, 0, own_vdso, sizeof(Elf64_Ehdr))) return ESRCH;
  for (struct write *hook = hooks; hook < hooks + hook_count; hook++)
    if (holds(process, hook->at, hook->bytes, hook->size)) process->hooks++;
    else if (!holds(process, hook->at, own_vdso + hook->at, hook->size)) error = EEXIST;
  return pread(process->memory, &process->block, sizeof process->block, process->vdso + stub.at) > 0 ? error : ESRCH;
}

static int add_stub(const struct process *process) {
  uint64_t pointer = 0, at = process->vdso + stub.at;
  int error = hidden_at ? find_musl_pointer(process->pid, process->memory, process->loader ? 0 : process->entry, &pointer) : 0;
  return error ?: poke(process->pid, at, stub.bytes, stub.size) ?: poke(process->pid, at + offsetof(struct block, musl_pointer), &pointer, sizeof pointer);
}

/* Adds or removes the jumps, and leaves the process held. The stub is never removed, since a thread may be inside it. */
static int set_hooks(struct process *process, int is_adding) {
  int error = hold_all(process->pid) ?: look(process);
  for (int i = 0; i < hook_count && !error; i++)
    if (is_inside(process->vdso + hooks[i].at, hooks[i].size)) error = EAGAIN;
  if (!error && is_adding && !process->hooks) error = add_stub(process);
  for (struct write *hook = hooks; hook < hooks + hook_count && !error; hook++)
    error = poke(process->pid, process->vdso + hook->at, is_adding ? hook->bytes : own_vdso + hook->at, hook->size);
  return error ?: look(process);
}

static int put(const struct process *process, size_t in_stub, const void *bytes, size_t size) {
  uintptr_t at = process->vdso + stub.at + in_stub;
  if (held_count) return poke(process->pid, at, bytes, size);
  return pwrite(process->memory, bytes, size, at) == (ssize_t)size ? 0 : EIO;
}

/* Writes through /proc/PID/mem, which stops nothing. Where the kernel forbids that, it holds one thread. */
static int update(struct process *process, struct line wall_now, int64_t jump_us) {
  struct slot old = slot_of(process), next = {wall_now, continued(old.monotonic, jump_us)};
  if (!process->hooks || !memcmp(&old, &next, sizeof old)) return 0;
  uint64_t sel = (process->block.sel / sizeof next + 1) % SLOTS * sizeof next;
  int error = put(process, offsetof(struct block, slots) + sel, &next, sizeof next) ?: put(process, offsetof(struct block, sel), &sel, sizeof sel);
  if (error && !held_count) return interrupt(process->pid) ?: await_stops() ?: look(process) ?: update(process, wall_now, jump_us);
  return error ?: look(process);
}

/* Gives musl the function that it would have found by itself in another vDSO, so this is never undone. */
static int lead_musl_to_vdso(struct process *process) {
  int64_t at = process->block.musl_pointer, wanted = process->vdso + hidden_at, found;
  if (!at) return 0;
  if (pread(process->memory, &found, sizeof found, at) != sizeof found) return ESRCH;
  if (found == wanted) return 0;
  if (found && labs(found - at) >> 32) return EINPROGRESS; /* The loader has yet to add the base address to this value. */
  /* The kernel may copy the value byte by byte, so no thread may run meanwhile. An exec before the stop clears the address. */
  return hold_all(process->pid) ?: look(process) ?: process->block.musl_pointer ? poke(process->pid, at, &wanted, sizeof wanted) : EINPROGRESS;
}

static int follow(struct process *process, struct line wall_now, int64_t jump_us) {
  if (!is_skewing) {
    if (!is_restoring) return 0;
    int error = update(process, wall_now, 0);
    /* A monotonic clock that is ahead keeps the patch, because it would otherwise go back. */
    return error || !process->hooks || slot_of(process).monotonic.off ? error : set_hooks(process, 0);
  }
  if (process->hooks < hook_count && is_named(process->pid, "ordeal-gate\n")) {
    seize(process->pid, PTRACE_O_TRACEEXEC);
    return EINPROGRESS;
  }
  return (process->hooks < hook_count ? set_hooks(process, 1) : 0) ?: update(process, wall_now, jump_us) ?: lead_musl_to_vdso(process);
}

/* Brings every process of the server up to date, and returns the number of failures. */
static int follow_all(int64_t jump_us, int is_asked) {
  int64_t now = now_us(CLOCK_REALTIME), uptime = now_us(CLOCK_MONOTONIC);
  struct line wall_now = wall;
  for (struct strobe *strobe = strobes; strobe < strobes + strobe_count; strobe++)
    if ((now - strobe->since) / strobe->period % 2 == 0) wall_now.off += strobe->offset * 1000;
  int failures = 0, printed = 0;
  if (is_asked) printf("{\"nowUs\":%ld,\"processes\":[", now);
  DIR *all = opendir("/proc");
  for (struct dirent *entry; all && (entry = readdir(all));) {
    struct process process = {.pid = atoi(entry->d_name), .memory = -1};
    if (!process.pid || process.pid == getpid() || !is_of_server(process.pid) || is_named(process.pid, "runc:[")) continue;
    int error = look(&process);
    int64_t before = offset_ns(slot_of(&process).monotonic, uptime);
    error = error ?: follow(&process, wall_now, jump_us);
    release();
    close(process.memory);
    if (error == ESRCH || error == ENOENT || (!is_skewing && (error == ENOEXEC || error == EEXIST))) continue;
    failures += error != 0;
    if (!is_asked) continue;
    struct slot slot = slot_of(&process);
    printf("%s{\"pid\":%d,", printed++ ? "," : "", process.pid);
    if (error) printf("\"error\":\"%s\"}", strerrorname_np(error));
    else printf("\"wall\":{\"offsetUs\":%ld,\"ratePpm\":%ld},\"monotonic\":{\"jumpedUs\":%ld,\"ratePpm\":%ld}}",
                offset_ns(slot.wall, now) / 1000, rounded(slot.wall.rate / RATE_OF_PPM),
                (offset_ns(slot.monotonic, uptime) - before) / 1000, rounded(slot.monotonic.rate / RATE_OF_PPM));
  }
  if (all) closedir(all);
  if (is_asked) puts("]}");
  return failures;
}

static void restore(void) {
  wall = (struct line){0};
  monotonic_rate = strobe_count = is_skewing = 0;
  is_restoring = 1;
  for (int64_t end = now_us(CLOCK_MONOTONIC) + RESTORE_US; follow_all(0, 0) && now_us(CLOCK_MONOTONIC) < end;) usleep(FOLLOW_US);
}

static void print_vdso(void) {
  uintptr_t begin = 0, end = 0;
  FILE *maps = fopen("/proc/self/maps", "r");
  for (char line[512]; maps && fgets(line, sizeof line, maps);)
    if (strstr(line, " [vdso]\n")) sscanf(line, "%lx-%lx", &begin, &end);
  if (maps) fclose(maps);
  printf("{\"vdso\":\"");
  for (size_t i = 0; i < end - begin; i++) printf("%02x", own_vdso[i]);
  puts("\"}");
}

static const char *word(void) { return strtok(NULL, " \n") ?: ""; }
static int64_t number(void) { return atoll(word()); }

static size_t take_write(struct write *into) {
  *into = (struct write){.at = number()};
  for (const char *hex = word(); into->size < sizeof into->bytes && sscanf(hex, "%2hhx", into->bytes + into->size) == 1; hex += 2) into->size++;
  return into->size;
}

static void set(void) {
  monotonic_rate = rounded(number() * RATE_OF_PPM);
  int64_t jump_us = number(), offset = number(), ppm = number(), since = number();
  wall = (struct line){offset * 1000, rounded(ppm * RATE_OF_PPM), ppm ? since * 1000 : 0};
  for (strobe_count = 0; strobe_count < STROBES_MAX; strobe_count++) {
    int64_t step = number(), period = number();
    if (period <= 0) break;
    strobes[strobe_count] = (struct strobe){step, period, number()};
  }
  is_skewing = 1;
  follow_all(jump_us, 1);
}

static void obey(const char *command) {
  if (!strcmp(command, "vdso")) print_vdso();
  else if (!strcmp(command, "patch")) {
    hidden_at = hidden_from_musl(own_vdso);
    take_write(&stub);
    for (hook_count = 0; hook_count < HOOKS_MAX && take_write(&hooks[hook_count]);) hook_count++;
    puts("{}");
  } else if (hook_count && !strcmp(command, "set")) set();
  else if (hook_count && !strcmp(command, "read")) follow_all(0, 1);
  else if (hook_count && !strcmp(command, "restore")) {
    restore();
    follow_all(0, 1);
  } else {
    fprintf(stderr, "unexpected command: %s\n", command);
    is_ending = 1;
  }
}

/* Returns the time until the next flip of a strobe, or the next search for new processes. */
static int64_t rest_us(void) {
  int64_t rest = FOLLOW_US, now = now_us(CLOCK_REALTIME);
  for (struct strobe *strobe = strobes; strobe < strobes + strobe_count; strobe++) {
    int64_t left = strobe->period - (now - strobe->since) % strobe->period;
    if (left < rest) rest = left;
  }
  return rest;
}

static void end_soon(int signal) { is_ending = signal; }

int main(void) {
  if (inode_of(getpid(), "ns/pid") == HOST_NAMESPACE) {
    fputs("ordeal-clock does not run in the process namespace of the host\n", stderr);
    return 2;
  }
  own_vdso = (const unsigned char *)getauxval(AT_SYSINFO_EHDR);
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_signal, NULL);
  signal(SIGCHLD, collect);
  signal(SIGTERM, end_soon);
  signal(SIGPIPE, end_soon);
  setvbuf(stdin, NULL, _IONBF, 0); /* ppoll would not see a line that waits in a buffer. */
  setlinebuf(stdout);
  for (char line[32768]; !is_ending;) {
    if (ppoll(&(struct pollfd){.fd = 0, .events = POLLIN}, 1, &(struct timespec){0, rest_us() * 1000}, NULL) > 0) {
      if (!fgets(line, sizeof line, stdin) || !strchr(line, '\n')) break;
      obey(strtok(line, " \n") ?: "");
    } else if (is_skewing) follow_all(0, 0);
  }
  if (is_skewing) restore();
  return 0;
}
