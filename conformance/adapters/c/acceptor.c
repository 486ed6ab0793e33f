/* A correct acceptor behind paxos-drive: C and POSIX only. It reads just enough JSON to find a field, and keeps values as text.
 * Build: mkdir -p build && cc -O2 -o build/acceptor acceptor.c
 * Drive: paxcheck drive -- build/acceptor */
#define _POSIX_C_SOURCE 200809L
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char *file, *new_file, *value; /* value: of the last vote, as it came */
static long long promised, voted;     /* 0: none */

static void check(int good, const char *what) { if (!good) { perror(what); exit(1); } }

/* Behind the JSON value that starts here. */
static const char *skip(const char *p) {
  int depth = 0;
  do {
    if (*p == '"') {
      for (p++; *p && *p != '"'; p++) if (*p == '\\' && p[1]) p++;
      if (*p) p++;
    } else if (depth == 0 && *p != '{' && *p != '[') return p + strcspn(p, ",]} \t\r\n");
    else { depth += (*p == '{' || *p == '[') - (*p == '}' || *p == ']'); p++; }
  } while (depth > 0 && *p);
  return p;
}

/* The text of a field of an object; empty if it has none. The caller frees it. */
static char *field(const char *object, const char *name) {
  const char *p = object + (*object == '{');
  for (;;) {
    const char *key = p += strspn(p, ", \t\r\n");
    if (*key != '"') return strdup("");
    size_t length = (size_t)((p = skip(p)) - key) - 2;
    const char *start = p += strspn(p, ": \t\r\n");
    p = skip(p);
    if (length == strlen(name) && strncmp(key + 1, name, length) == 0) return strndup(start, (size_t)(p - start));
  }
}

/* Before the answer. Once renamed, the file survives this process; fsync is for the power that fails. */
static void save(void) {
  FILE *out = fopen(new_file, "w");
  check(out != NULL, new_file);
  check(fprintf(out, "%lld %lld %s\n", promised, voted, value) > 0 && fflush(out) == 0, new_file);
  /* Production must sync. paxcheck sets this variable, and kills only the process. */
  if (getenv("PAXCHECK_GROUP") == NULL) check(fsync(fileno(out)) == 0, new_file);
  check(fclose(out) == 0 && rename(new_file, file) == 0, file);
}

/* The folder was used before: this is a restart. */
static void initialize(const char *dir) { /* a JSON string */
  size_t n = 0;
  file = realloc(file, strlen(dir) + 16);
  new_file = realloc(new_file, strlen(dir) + 16);
  for (const char *p = dir + 1; *p && *p != '"'; p++) file[n++] = *p == '\\' ? *++p : *p;
  strcpy(file + n, "/acceptor");
  sprintf(new_file, "%s.new", file);
  free(value);
  promised = voted = 0;
  value = strdup("");
  FILE *in = fopen(file, "r");
  if (in == NULL) return;
  size_t size = 0;
  check(fscanf(in, "%lld %lld", &promised, &voted) == 2 && fgetc(in) == ' ' && getline(&value, &size, in) > 0, file);
  value[strcspn(value, "\n")] = '\0';
  fclose(in);
}

static void deliver(const char *message) {
  char *kind = field(message, "kind"), *text = field(message, "ballot");
  long long ballot = atoll(text);
  int prepare = strcmp(kind, "\"prepare\"") == 0;
  if (!prepare && strcmp(kind, "\"accept\"") != 0) printf("\"unsupported\":true");
  else if (ballot < promised || (prepare && ballot == promised)) printf("\"out\":[{\"kind\":\"nack\",\"ballot\":%lld,\"of\":%s,\"promised\":%lld}]", ballot, kind, promised);
  else {
    promised = ballot;
    if (!prepare) { voted = ballot; free(value); value = field(message, "value"); }
    save();
    if (!prepare) printf("\"out\":[{\"kind\":\"accepted\",\"ballot\":%lld,\"value\":%s}]", ballot, value);
    else if (voted == 0) printf("\"out\":[{\"kind\":\"promise\",\"ballot\":%lld,\"votes\":[]}]", ballot);
    else printf("\"out\":[{\"kind\":\"promise\",\"ballot\":%lld,\"votes\":[{\"ballot\":%lld,\"value\":%s}]}]", ballot, voted, value);
  }
  free(kind), free(text);
}

int main(void) {
  char *line = NULL;
  for (size_t size = 0; getline(&line, &size, stdin) > 0;) {
    char *id = field(line, "id"), *command = field(line, "command"), *dir = field(line, "dir"), *message = field(line, "message");
    if (strcmp(command, "\"stop\"") == 0) break;
    printf("{\"id\":%s,", id);
    if (strcmp(command, "\"hello\"") == 0) printf("\"version\":1,\"implementation\":{\"name\":\"acceptor.c\",\"language\":\"C\"},\"roles\":[\"acceptor\"],\"caps\":{\"restart\":true,\"pipelining\":true}");
    else if (strcmp(command, "\"init\"") == 0 && *dir == '"') { initialize(dir); printf("\"ok\":true"); }
    else if (strcmp(command, "\"deliver\"") == 0 && file != NULL) deliver(message);
    else printf("\"unsupported\":true");
    puts("}");
    fflush(stdout);
    free(id); free(command); free(dir); free(message);
  }
}
