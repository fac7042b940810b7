/* The seccomp filter of ordeal-launcher.c, and the requests to its listener. See seccomp_unotify(2). */
#if defined(__x86_64__)
#define NATIVE_ARCH AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define NATIVE_ARCH AUDIT_ARCH_AARCH64
#else
#error "ordeal-launcher supports x86-64 and arm64"
#endif

/* Linux 6.6 added these, and the headers may be older. */
#ifndef SECCOMP_IOCTL_NOTIF_SET_FLAGS
#define SECCOMP_IOCTL_NOTIF_SET_FLAGS SECCOMP_IOW(4, __u64)
#define SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP 1UL
#endif

/* Both processors are little-endian, so loading an argument gives its lower half, which is all of a descriptor. */
#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
#define SKIP_IF(value, count) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, count, 0)
#define NOTIFY_IF(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1), RETURN(SECCOMP_RET_USER_NOTIF)

/* Puts this process and all its descendants under the filter. Returns the listener, which an exec closes, or -1. */
static int install_filter(void) {
  struct sock_filter rules[] = {
      LOAD(arch),
      SKIP_IF(NATIVE_ARCH, 1),
      RETURN(SECCOMP_RET_ALLOW),

      /* `keep_memory_open` explains why the supervisor must know of a change of user before it happens. */
      LOAD(nr),
      NOTIFY_IF(SYS_setuid),
      NOTIFY_IF(SYS_setreuid),
      NOTIFY_IF(SYS_setresuid),
      NOTIFY_IF(SYS_setgid),
      NOTIFY_IF(SYS_setregid),
      NOTIFY_IF(SYS_setresgid),

      SKIP_IF(SYS_write, 2),
      SKIP_IF(SYS_writev, 1),
      RETURN(SECCOMP_RET_ALLOW),

      LOAD(args[0]),
      NOTIFY_IF(STDOUT_FILENO),
      NOTIFY_IF(STDERR_FILENO),
      RETURN(SECCOMP_RET_ALLOW),
  };
  struct sock_fprog program = {.len = sizeof rules / sizeof *rules, .filter = rules};
  /* This is the kernel's price for a filter without CAP_SYS_ADMIN. A process can still drop root, but no longer gain it. */
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
  int listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
  /* The writer and the supervisor then take turns on one processor, which is faster. An older kernel refuses, at no harm. */
  if (listener >= 0) ioctl(listener, SECCOMP_IOCTL_NOTIF_SET_FLAGS, SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP);
  return listener;
}

/* Has the kernel carry out the call. Returns false if a signal has withdrawn it, or its thread has died. */
static bool let_continue(int listener, uint64_t notification) {
  struct seccomp_notif_resp answer = {.id = notification, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  int result;
  do result = ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
  while (result < 0 && errno == EINTR);
  return result == 0;
}

static bool is_pending(int listener, uint64_t notification) {
  return ioctl(listener, SECCOMP_IOCTL_NOTIF_ID_VALID, &notification) == 0;
}

/* A kernel that knows both requests misses only the notification. An older one answers EINVAL. */
static bool can_continue_calls(int listener) {
  return !let_continue(listener, 0) && errno == ENOENT && !is_pending(listener, 0) && errno == ENOENT;
}
