// The body of a native process. It has no libc, and decides nothing: a filter turns each system call
// of the program into a signal, whose handler asks ../child.ts what to do. That side also loads the
// program, and switches threads by swapping the signal's frame.

#define _GNU_SOURCE
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/prctl.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <ucontext.h>

#include "x64.h"

#define GATE(number, a, b, c, d, e, f, ...)                                                        \
  gate(number, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
#define REAL(name, ...) GATE(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)

// The conversation. Both records are smaller than a pipe's atomic write.

enum { CALL, RETURN, CALL_AND_RETURN, CONTINUE };

typedef struct {
  long kind, thread_pointer, number, arguments[6], now, wall_offset_ms, processor;
} Command;

typedef struct {
  long signal, frame, number, arguments[6], readings, unused[2];
} Event;

// The other side opens `down[1]` and `up[0]` through /proc.
typedef struct {
  int down[2], up[2];
} Channel;

static Channel channel;

static long open_channel(Channel *opened) {
  long status = REAL(pipe2, opened->down);
  return status != 0 ? status : REAL(pipe2, opened->up);
}

static void close_channel(const Channel *closed) {
  for (int end = 0; end < 2; end++) {
    REAL(close, closed->down[end]);
    REAL(close, closed->up[end]);
  }
}

static void tell(Event event) { REAL(write, channel.up[1], &event, sizeof event); }

static Command await_command(void) {
  Command command = {};
  if (REAL(read, channel.down[0], &command, sizeof command) != sizeof command) REAL(exit_group, 0);
  return command;
}

// A program reads the clock too often for a round trip each time. One that waits for it soon makes one.
enum { MAX_READINGS = 100, NANOS_PER_READING = 1000 };

static void tell_time(const Command *latest, long readings, int clock, struct timespec *time) {
  bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  long now = latest->now + NANOS_PER_READING * readings;
  if (is_wall) now += latest->wall_offset_ms * 1000000;
  *time = (struct timespec){now / 1000000000, now % 1000000000};
}

// The two sides never run at once, and to wake an idle processor can take longer than ten calls. So both
// stay on one. Process 0 is the caller.
static void move(long process, long processor) {
  unsigned long set[16] = {};
  set[processor / 64 % 16] = 1UL << processor % 64;
  REAL(sched_setaffinity, process, sizeof set, set);
}

static void on_signal(int signal, siginfo_t *info, ucontext_t *frame) {
  static long thread_pointer;
  static long processor = -1;
  static long readings;
  static Command command;
  Event event = {signal, (long)frame, info->si_syscall, {ARGUMENTS(frame)}, readings, {}};
  bool reads_clock = signal == SIGSYS && event.number == SYS_clock_gettime && event.arguments[1] != 0;
  if (reads_clock && readings < MAX_READINGS) {
    tell_time(&command, ++readings, (int)event.arguments[0], (struct timespec *)event.arguments[1]);
    RESULT(frame) = 0;
    return;
  }
  tell(event);
  readings = 0;
  long result = 0;
  do {
    command = await_command();
    const long *given = command.arguments;
    result = command.number;
    if (command.kind == CALL || command.kind == CALL_AND_RETURN)
      result = gate(result, given[0], given[1], given[2], given[3], given[4], given[5]);
    if (command.kind == CALL) tell((Event){.number = result});
  } while (command.kind == CALL);
  if (command.kind != CONTINUE) RESULT(frame) = result;
  if (command.thread_pointer != thread_pointer) set_thread_pointer(command.thread_pointer);
  thread_pointer = command.thread_pointer;
  if (command.processor != processor) move(0, command.processor);
  processor = command.processor;
}

// Confinement. A program's own calls reach only its memory, and the gate has none that it does not need.

#define LOAD(field, offset)                                                                        \
  BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + (offset))
#define ANSWER(answer) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_##answer)
#define TRAP_UNLESS(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0), ANSWER(TRAP)
#define ALLOW_NUMBER(number) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1), ANSWER(ALLOW)
#define NUMBER_OF(name) SYS_##name
#define ALLOW(name) ALLOW_NUMBER(NUMBER_OF(name))

static long confine(void) {
  uint64_t address = (uint64_t)gate;
  struct sock_filter rules[] = {
      LOAD(arch, 0),
      TRAP_UNLESS(ARCHITECTURE),
      LOAD(nr, 0),
      ALLOW(munmap),
      ALLOW(mprotect),
      ALLOW(madvise),
      LOAD(instruction_pointer, 4),
      TRAP_UNLESS((uint32_t)(address >> 32)),
      LOAD(instruction_pointer, 0),
      BPF_STMT(BPF_ALU | BPF_AND | BPF_K, ~(GATE_BYTES - 1U)),
      TRAP_UNLESS((uint32_t)address),
      LOAD(nr, 0),
      ALLOW(read),
      ALLOW(write),
      ALLOW(rt_sigreturn),
      ALLOW(THREAD_POINTER_CALL),
      ALLOW(mmap),
      ALLOW(mremap),
      ALLOW(openat),
      ALLOW(close),
      ALLOW(setitimer),
      ALLOW(sched_setaffinity),
      ALLOW(getcpu),
      ALLOW(pipe2),
      ALLOW(clone),
      ALLOW(prctl),
      ALLOW(exit_group),
      ANSWER(KILL_PROCESS),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  long status = REAL(prctl, PR_SET_NO_NEW_PRIVS, 1);
  if (status != 0) return status;
  return REAL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter);
}

static void handle(int signal, long handler) {
  enum { HAS_RESTORER = 0x4000000 };
  const long action[] = {handler, SA_SIGINFO | SA_ONSTACK | HAS_RESTORER, (long)gate_return, -1};
  REAL(rt_sigaction, signal, action, 0, sizeof(long));
}

// A copy traps at once, so that it can be loaded. It gets a signal for each second of computing.
static void become_copy(const Channel *own, long processor) {
  REAL(prctl, PR_SET_PDEATHSIG, SIGKILL);
  move(0, processor);
  close_channel(&channel);
  channel = *own;
  REAL(setitimer, ITIMER_VIRTUAL, (&(struct itimerval){{1, 0}, {1, 0}}));
  trap_cycle_counter();
  trap();
}

// The first process only makes a copy of itself at each command.
[[noreturn]] void begin(void) {
  // The handler needs a stack of its own, because that of a goroutine is too small.
  alignas(64) static char stack[1 << 16];
  REAL(prctl, PR_SET_PDEATHSIG, SIGKILL);
  REAL(sigaltstack, (&(stack_t){stack, 0, sizeof stack}));
  const int signals[] = {SIGSYS, SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGVTALRM};
  for (size_t index = 0; index < sizeof signals / sizeof *signals; index++)
    handle(signals[index], (long)on_signal);
  handle(SIGCHLD, (long)SIG_IGN);
  long parent = REAL(getppid, 0);
  open_channel(&channel);
  tell((Event){.frame = (long)(stack + sizeof stack), .number = confine()});
  REAL(write, 1, (&(long[]){channel.down[1], channel.up[0]}), 2 * sizeof(long));
  for (;;) {
    await_command();
    // This process is free to move, so the kernel has just woken it on the least busy processor.
    unsigned processor = 0;
    REAL(getcpu, &processor);
    move(parent, processor);
    Channel copy = {{-1, -1}, {-1, -1}};
    long child = open_channel(&copy);
    if (child == 0) child = REAL(clone, SIGCHLD);
    if (child == 0) become_copy(&copy, processor);
    tell((Event){.number = child, .arguments = {copy.down[1], copy.up[0], processor}});
    close_channel(&copy);
  }
}
