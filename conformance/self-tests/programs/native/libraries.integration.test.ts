// Libraries of storage and of events run unedited. `.ci/setup` installs them.

import { describe, expect, test } from 'vitest';
import { canBuild } from '../go/project.js';
import { type Build, LoneNative, RUN_MAIN, canRunNative, hasHeader } from './lone-native.js';

const TAKES_LINES = `${RUN_MAIN} node.onRequest = node.type;`;

const inCpp = (header: string, body: string, flags: string): Build => ({
  files: {
    'main.cpp': `#include <${header}>
      #include <arpa/inet.h>
      #include <cstdio>
      #include <cstdlib>
      #include <string>
      int main(int, char **arguments) { int port = atoi(arguments[1]); ${body} }`,
  },
  command: `c++ -std=c++20 -w -o main main.cpp ${flags}`,
  start: TAKES_LINES,
});

const inLevels = (name: string): string[] => [
  `${name}::DB *db; ${name}::Options options; options.create_if_missing = true;
   ${name}::DB::Open(options, "db", &db); db->Get({}, "k", &old);`,
  `${name}::WriteOptions how; how.sync = syncs; db->Put(how, "k", value);`,
];

/** The header, the flag, the code that reads `old`, and the code that writes `value`. */
const STORES: string[][] = [
  [
    'sqlite3.h',
    '-lsqlite3',
    `sqlite3 *db; sqlite3_open("db", &db);
     sqlite3_exec(db, "pragma journal_mode = wal; create table if not exists t(v)", 0, 0, 0);
     auto keep = [](void *old, int, char **row, char **) { *(std::string *)old = *row; return 0; };
     sqlite3_exec(db, "select v from t", keep, &old, 0);`,
    `sqlite3_exec(db, sqlite3_mprintf("pragma synchronous = %d; insert into t values (%Q)", 2 * syncs, value), 0, 0, 0);`,
  ],
  [
    'lmdb.h',
    '-llmdb',
    `MDB_env *env; MDB_txn *work; MDB_dbi db; MDB_val key{1, (void *)"k"}, data;
     mdb_env_create(&env); mdb_env_open(env, "db", MDB_NOSUBDIR, 0600);
     mdb_txn_begin(env, 0, 0, &work); mdb_dbi_open(work, 0, 0, &db);
     if (mdb_get(work, db, &key, &data) == 0) old = (char *)data.mv_data;
     mdb_txn_commit(work);`,
    `mdb_env_set_flags(env, MDB_NOSYNC, !syncs); data = {sizeof value, value};
     mdb_txn_begin(env, 0, 0, &work); mdb_put(work, db, &key, &data, 0); mdb_txn_commit(work);`,
  ],
  ['leveldb/db.h', '-lleveldb', ...inLevels('leveldb')],
  ['rocksdb/db.h', '-lrocksdb', ...inLevels('rocksdb')],
];

/** Each sends itself a byte over TCP after a timer, and prints it. */
const LOOPS: string[][] = [
  [
    'event2/listener.h',
    '-levent -include event2/bufferevent.h',
    `static event_base *base = event_base_new();
     static sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
     evconnlistener_new_bind(base, [](auto, int peer, auto, int, auto) {
       bufferevent *input = bufferevent_socket_new(base, peer, 0);
       bufferevent_setcb(input, [](auto input, auto) {
         char data[2] = ""; bufferevent_read(input, data, 1); puts(data); exit(0);
       }, 0, 0, 0);
       bufferevent_enable(input, EV_READ);
     }, 0, 0, -1, (sockaddr *)&address, sizeof address);
     timeval delay{0, 5000};
     event_base_once(base, -1, EV_TIMEOUT, [](int, short, auto) {
       bufferevent *output = bufferevent_socket_new(base, -1, 0);
       bufferevent_socket_connect(output, (sockaddr *)&address, sizeof address);
       bufferevent_write(output, "x", 1);
     }, 0, &delay);
     event_base_dispatch(base);`,
  ],
  [
    'uv.h',
    '-luv',
    `static uv_loop_t *loop = uv_default_loop(); static sockaddr_in address; static char data[2];
     static uv_tcp_t listener, input, output; static uv_timer_t timer; static uv_connect_t dial;
     uv_ip4_addr("127.0.0.1", port, &address);
     for (auto *each : {&listener, &input, &output}) uv_tcp_init(loop, each);
     uv_tcp_bind(&listener, (sockaddr *)&address, 0);
     uv_listen((uv_stream_t *)&listener, 1, [](auto listener, int) {
       uv_accept(listener, (uv_stream_t *)&input);
       uv_read_start((uv_stream_t *)&input, [](auto, auto, auto room) { *room = {data, 1}; },
                     [](auto, auto, auto) { puts(data); exit(0); });
     });
     uv_timer_init(loop, &timer);
     uv_timer_start(&timer, [](auto) {
       uv_tcp_connect(&dial, &output, (sockaddr *)&address, [](auto dial, int) {
         uv_buf_t text{(char *)"x", 1}; uv_try_write(dial->handle, &text, 1);
       });
     }, 5, 0);
     uv_run(loop, UV_RUN_DEFAULT);`,
  ],
  [
    'asio.hpp',
    '',
    `using asio::ip::tcp; asio::io_context loop; char data[2] = "";
     tcp::endpoint address(asio::ip::address_v4::loopback(), port);
     tcp::acceptor listener(loop, address); tcp::socket input(loop), output(loop);
     listener.async_accept(input, [&](auto) {
       input.async_receive(asio::buffer(data, 1), [&](auto, auto) { puts(data); });
     });
     asio::steady_timer timer(loop, std::chrono::milliseconds(5));
     timer.async_wait([&](auto) {
       output.async_connect(address, [&](auto) { output.send(asio::buffer("x", 1)); });
     });
     loop.run();`,
  ],
];

const IN_GO: Build = {
  files: {
    'go.mod': 'module main\n',
    'main.go': `package main
      // #cgo LDFLAGS: -lsqlite3
      // #include <sqlite3.h>
      import "C"
      import ("fmt"; "unsafe")
      func main() {
        var db *C.sqlite3
        run := func(sql string) { C.sqlite3_exec(db, C.CString(sql), nil, nil, nil) }
        C.sqlite3_open(C.CString("db"), &db)
        run("pragma journal_mode = wal; create table if not exists t as select 'none' as v")
        var rows *C.sqlite3_stmt
        C.sqlite3_prepare_v2(db, C.CString("select v from t"), -1, &rows, nil)
        C.sqlite3_step(rows)
        fmt.Println(C.GoString((*C.char)(unsafe.Pointer(C.sqlite3_column_text(rows, 0)))))
        C.sqlite3_finalize(rows)
        for value := ""; ; {
          fmt.Scan(&value)
          run("pragma synchronous = " + map[byte]string{'s': "2", 'l': "0"}[value[0]])
          run("update t set v = '" + value + "'")
        }
      }`,
  },
  command: 'CGO_ENABLED=1 CC=cc go build -o main',
  start: TAKES_LINES,
};

/** The program prints the stored value, and then stores each word, with a sync if it begins with s. */
async function expectSyncs(build: Build): Promise<void> {
  const program = new LoneNative(build);
  async function listKinds(value: string): Promise<string[]> {
    program.fileOperations.length = 0;
    await program.request(value, 50);
    return [...new Set(program.fileOperations.map((operation) => operation.do))];
  }
  expect(await program.start()).toEqual(['none']);
  expect(await listKinds('synced')).toEqual(expect.arrayContaining(['write', 'sync']));
  expect(await listKinds('loose')).toEqual(['write']);
  expect(await program.restart()).toEqual(['loose']);
}

describe.runIf(canRunNative)('a native program', { timeout: 300_000 }, () => {
  for (const [header = '', flags = '', read, write] of STORES)
    test.runIf(hasHeader(header))(`shows the syncs of ${header}, and restarts`, async () => {
      const body = `std::string old = "none"; ${read} puts(old.c_str());
        for (char value[9] = ""; scanf("%8s", value) == 1;) { bool syncs = *value == 's'; ${write} }`;
      await expectSyncs(inCpp(header, body, flags));
    });

  test.runIf(canBuild && hasHeader('sqlite3.h'))('shows the syncs of SQLite under Go', async () => {
    await expectSyncs(IN_GO);
  });

  for (const [header = '', flags = '', body = ''] of LOOPS)
    test.runIf(hasHeader(header))(`runs the timers and sockets of ${header}`, async () => {
      const program = new LoneNative(inCpp(header, body, flags));
      expect([await program.runForReal(), await program.runToEnd()]).toEqual([['x'], ['x']]);
    });
});
