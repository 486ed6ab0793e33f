// Single-decree Paxos over UDP: an ordinary program, which knows nothing of paxcheck.
//
//     sample-node INDEX PORT PORT PORT
//
// Type a value to propose it. A node prints `decided VALUE` once it knows the decision.

#define _DEFAULT_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { WORD = 32, LINE = 128, MIN_RETRY_MS = 500 };

typedef struct {
  long ballot;
  char value[WORD];
} Vote;

// A refusal has the acceptor's promise in place of a vote's ballot.
typedef struct {
  char type[WORD];
  int from;
  long ballot;
  Vote vote;
} Message;

static const Vote NO_VOTE = {0, "-"};

static int me, count, udp;
static char **ports;
static char state_file[WORD];

static struct {
  long promised, last_ballot;
  Vote vote;
} state = {0, 0, {0, "-"}};

// The attempt under way. Each set has a bit for each node.
static char own_value[WORD];
static long ballot, highest_refusal;
static Vote latest;
static unsigned promises, votes;

static void require(bool is_done, const char *what) {
  if (is_done) return;
  perror(what);
  exit(1);
}

// Whenever the power fails, the file holds the old state or the new one.
static void store(void) {
  char temporary[LINE];
  snprintf(temporary, sizeof temporary, "%s.new", state_file);
  int file = open(temporary, O_WRONLY | O_CREAT | O_TRUNC, 0600);
  require(write(file, &state, sizeof state) == sizeof state && fsync(file) == 0, temporary);
  close(file);
  require(rename(temporary, state_file) == 0, state_file);
  // Until its folder is synced, a power failure can undo the rename.
  int folder = open(".", O_RDONLY);
  require(fsync(folder) == 0, ".");
  close(folder);
}

static void load(void) {
  int file = open(state_file, O_RDONLY);
  if (file < 0) return;
  require(read(file, &state, sizeof state) == sizeof state, state_file);
  close(file);
}

static struct sockaddr_in address_of(int node) {
  struct sockaddr_in address;
  memset(&address, 0, sizeof address);
  address.sin_family = AF_INET;
  address.sin_port = htons((uint16_t)atoi(ports[node]));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

static void tell(int node, const char *type, long number, Vote vote) {
  char line[LINE];
  int size =
      snprintf(line, sizeof line, "%s %d %ld %ld %s", type, me, number, vote.ballot, vote.value);
  struct sockaddr_in to = address_of(node);
  sendto(udp, line, (size_t)size, 0, (struct sockaddr *)&to, sizeof to);
}

static void tell_all(const char *type, Vote vote) {
  for (int node = 0; node < count; node++) tell(node, type, ballot, vote);
}

static bool is_majority(unsigned nodes) { return 2 * __builtin_popcount(nodes) > count; }

// No two nodes, and no two starts of one node, use the same ballot.
static void propose(void) {
  long highest = state.last_ballot > highest_refusal ? state.last_ballot : highest_refusal;
  ballot = state.last_ballot = (highest / count + 1) * count + me;
  store();
  promises = votes = 0;
  latest = NO_VOTE;
  tell_all("prepare", NO_VOTE);
}

static void answer(const Message *request, bool is_prepare) {
  if (request->ballot < state.promised) {
    Vote promise = {state.promised, "-"};
    tell(request->from, "refusal", request->ballot, promise);
    return;
  }
  state.promised = request->ballot;
  if (!is_prepare) state.vote = request->vote;
  store();
  tell(request->from, is_prepare ? "promise" : "accepted", request->ballot, state.vote);
}

static void on_promise(const Message *promise) {
  if (promise->ballot != ballot || is_majority(promises)) return;
  if (promise->vote.ballot > latest.ballot) latest = promise->vote;
  promises |= 1U << promise->from;
  if (!is_majority(promises)) return;
  Vote proposal = {ballot, ""};
  strcpy(proposal.value, latest.ballot > 0 ? latest.value : own_value);
  tell_all("accept", proposal);
}

static void on_accepted(const Message *accepted) {
  if (accepted->ballot != ballot || is_majority(votes)) return;
  votes |= 1U << accepted->from;
  if (is_majority(votes)) tell_all("decided", accepted->vote);
}

static void receive(void) {
  char line[LINE] = "";
  Message message;
  if (recv(udp, line, sizeof line - 1, 0) < 0) return;
  if (sscanf(line, "%31s %d %ld %ld %31s", message.type, &message.from, &message.ballot,
             &message.vote.ballot, message.vote.value) != 5)
    return;
  if (strcmp(message.type, "prepare") == 0) answer(&message, true);
  if (strcmp(message.type, "accept") == 0) answer(&message, false);
  if (strcmp(message.type, "promise") == 0) on_promise(&message);
  if (strcmp(message.type, "accepted") == 0) on_accepted(&message);
  if (strcmp(message.type, "refusal") == 0 && message.vote.ballot > highest_refusal)
    highest_refusal = message.vote.ballot;
  if (strcmp(message.type, "decided") == 0) {
    printf("decided %s\n", message.vote.value);
    own_value[0] = '\0';
  }
}

int main(int argument_count, char **arguments) {
  me = atoi(arguments[1]);
  count = argument_count - 2;
  ports = arguments + 2;
  snprintf(state_file, sizeof state_file, "sample-node-%d.state", me);
  srand((unsigned)getpid());
  load();
  udp = socket(AF_INET, SOCK_DGRAM, 0);
  struct sockaddr_in address = address_of(me);
  require(bind(udp, (struct sockaddr *)&address, sizeof address) == 0, "bind");
  // `poll` does not see what a buffer holds.
  setvbuf(stdin, NULL, _IONBF, 0);
  struct pollfd inputs[] = {{STDIN_FILENO, POLLIN, 0}, {udp, POLLIN, 0}};
  for (;;) {
    int timeout_ms = own_value[0] == '\0' ? -1 : MIN_RETRY_MS + rand() % MIN_RETRY_MS;
    if (poll(inputs, 2, timeout_ms) == 0) propose();
    if (inputs[1].revents != 0) receive();
    if (inputs[0].revents == 0) continue;
    char line[LINE];
    if (fgets(line, sizeof line, stdin) == NULL) return 0;
    if (sscanf(line, "%31s", own_value) == 1) propose();
  }
}
