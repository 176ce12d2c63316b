/* What the parts of the probe share. main.c describes its input and output. */
#include <corosync/corotypes.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef cs_error_t (*dispatcher)(uint64_t, cs_dispatch_flags_t);

/* The words of the current line: the function, then its arguments. */
extern char *words[];

/* Returns the handle that this word names. It is invalid until a call fills it in. */
uint64_t *handle(int word);
/* Like handle(1), for a new connection whose callbacks `callbacks` is to deliver. */
uint64_t *connection(dispatcher dispatch);
/* Returns this word as text: NULL for `null`, nothing for `empty`, and N times C for `C*N`. */
char *text(int word);
uint64_t number(int word);

/* Prints the result of a call, and returns whether it is a success. */
bool result(cs_error_t error);
/* Begins the line of a callback. */
void callback(uint64_t connection, const char *what);
void print_bytes(const void *bytes, size_t length);
void print_nodes(const char *label, uint32_t count, const uint32_t *nodes);
void print_ring(uint32_t node, uint64_t sequence);
/* The dispatcher whose callbacks are being delivered: handles of different libraries can be equal. */
extern dispatcher dispatching;

/* If the line names this function, calls it; the statement that follows runs if it succeeds. */
#define CALL(function, ...) \
  if (strcmp(words[0], #function) == 0 && result(function(__VA_ARGS__)))

#define H (*handle(1))

/* The calls that all five libraries have. */
#define CONNECTION_CALLS(prefix)                     \
  int fd = -1;                                       \
  dispatching = prefix##_dispatch;                   \
  CALL(prefix##_dispatch, H, number(2));             \
  CALL(prefix##_finalize, H);                        \
  CALL(prefix##_fd_get, H, &fd) printf(fd > 2 ? " a descriptor" : " no descriptor")

#define CONTEXT_CALLS(prefix)                           \
  void *context = NULL;                                 \
  CALL(prefix##_context_set, H, (void *)number(2));     \
  CALL(prefix##_context_get, H, (void *)&context) printf(" %" PRIuPTR, (uintptr_t)context)

void call_cfg(void);
void call_cmap(void);
void call_cpg(void);
void call_quorum(void);
void call_votequorum(void);

/* Sends a message around the ring, and prints the members of the ring once it has come back. */
void round_trip(void);
