// Preloaded into dynamic programs, because C++'s std::random_device would ask the processor.

#include <sys/random.h>

unsigned draw(void *device) __asm__("_ZNSt13random_device9_M_getvalEv");

unsigned draw([[maybe_unused]] void *device) {
  unsigned number = 0;
  return getrandom(&number, sizeof number, 0) < 0 ? 0 : number;
}
