// All that the shim knows of x86-64. Only the gate's instructions reach the kernel.

#include <asm/prctl.h>

#pragma GCC visibility push(hidden)
long gate(long number, long first, long second, long third, long fourth, long fifth, long sixth);
void gate_return(void);

// The filter knows the gate by its 64 bytes, so no other `syscall` may lie in them.
__asm__(".text\n"
        ".globl _start\n"
        "_start:\n"
        "  call begin\n"
        ".balign 64\n"
        "gate:\n"
        "  mov %rdi, %rax\n"
        "  mov %rsi, %rdi\n"
        "  mov %rdx, %rsi\n"
        "  mov %rcx, %rdx\n"
        "  mov %r8, %r10\n"
        "  mov %r9, %r8\n"
        "  mov 8(%rsp), %r9\n"
        "  syscall\n"
        "  ret\n"
        "gate_return:\n"
        "  mov $15, %eax\n"
        "  syscall\n"
        "  nop\n"
        ".balign 64\n");

#define GATE_BYTES 64
#define ARCHITECTURE AUDIT_ARCH_X86_64
#define THREAD_POINTER_CALL arch_prctl
#define REGISTER(context, name) (context)->uc_mcontext.gregs[REG_##name]
#define RESULT(context) REGISTER(context, RAX)
#define ARGUMENTS(context)                                                                         \
  REGISTER(context, RDI), REGISTER(context, RSI), REGISTER(context, RDX), REGISTER(context, R10),  \
      REGISTER(context, R8), REGISTER(context, R9)

static void set_thread_pointer(long pointer) {
  gate(SYS_arch_prctl, ARCH_SET_FS, pointer, 0, 0, 0, 0);
}

// The cycle counter would not repeat, so reading it becomes a fault, which is then answered.
static void trap_cycle_counter(void) { gate(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV, 0, 0, 0, 0); }

static void trap(void) { __asm__ volatile("mov $-1, %%rax; syscall" ::: "rax", "rcx", "r11", "memory"); }
