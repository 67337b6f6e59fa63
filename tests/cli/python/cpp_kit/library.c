// The instrumented part of probe.cc.
#include <pthread.h>
#include <stdlib.h>

int read_at(int index) {
  int* four = calloc(4, sizeof *four);
  const int value = four[index];  // out of bounds
  free(four);
  return value;
}

int read_from(const int* place) {
  if (place != NULL) {
    return *place + 1;  // never runs
  }
  return *place;  // null
}

int recurse(int depth) {
  volatile char frame[1024] = {1};
  return depth == 0 ? 0 : recurse(depth - 1) + frame[0];
}

void spin_until(const int* flag) {
  while (__atomic_load_n(flag, __ATOMIC_SEQ_CST) == 0) continue;
}

int count_calls(void) {
  static int calls_so_far = 0;
  return ++calls_so_far;
}

static pthread_key_t key;
static pthread_once_t once = PTHREAD_ONCE_INIT;

static void count_up(void* count) {
  ++*(int*)count;
}

static void make_key(void) {
  pthread_key_create(&key, count_up);
}

static void* keep_specific(void* count) {
  pthread_setspecific(key, count);
  sched_yield();
  pthread_exit(pthread_getspecific(key));
}

// 4, if each thread has its own value, and its result and its destructor arrive.
int use_keys(void) {
  pthread_t threads[2];
  int counts[2] = {0, 0};
  pthread_once(&once, make_key);
  for (int at = 0; at < 2; ++at) pthread_create(&threads[at], NULL, keep_specific, &counts[at]);
  for (int at = 0; at < 2; ++at) {
    void* result = NULL;
    pthread_join(threads[at], &result);
    counts[at] += result == &counts[at];
  }
  return counts[0] * counts[1];
}
