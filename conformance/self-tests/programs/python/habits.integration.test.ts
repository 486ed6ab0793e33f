// Each of these programs prints the same for real and on the layer.

import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { canRunPrograms } from './layer.js';
import { LoneNode } from './lone-node.js';

const HANDLE_TERM = [
  'import signal',
  'def on_signal(number, frame): print(number, threading.current_thread().name)',
  'signal.signal(signal.SIGTERM, on_signal)',
];

const later = (signal: string): string =>
  `threading.Timer(0.02, os.kill, [os.getpid(), signal.${signal}]).start()`;

const HABITS: Record<string, string[]> = {
  'a handled signal to itself': [...HANDLE_TERM, 'os.kill(os.getpid(), 15)', 'print("goes on")'],
  'a signal from another thread, during a sleep': [
    ...HANDLE_TERM,
    'start = time.monotonic()',
    later('SIGTERM'),
    'time.sleep(0.5)',
    'print(time.monotonic() - start >= 0.5)',
  ],
  'a signal that ends a pause': [...HANDLE_TERM, later('SIGTERM'), 'signal.pause()', 'print(1)'],
  'signals that do nothing': [
    'import signal',
    'signal.signal(signal.SIGHUP, signal.SIG_IGN)',
    'for number in 0, signal.SIGHUP, signal.SIGCHLD: os.kill(os.getpid(), number)',
    'print("goes on")',
  ],
  'a Ctrl-C to itself': [
    'import signal',
    later('SIGINT'),
    'try: time.sleep(5)',
    'except KeyboardInterrupt: print("interrupted")',
  ],
  "a signal for asyncio's handler": [
    'import signal',
    'async def main():',
    '    stop = asyncio.Event()',
    '    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)',
    `    ${later('SIGTERM')}`,
    '    print(await stop.wait())',
    'asyncio.run(main())',
  ],
  "a thread's ident": [
    'seen = []',
    'thread = threading.Thread(target=lambda: seen.append(threading.get_ident()))',
    'thread.start()',
    'ident = thread.ident',
    'thread.join()',
    'print(seen == [ident] == [thread.ident])',
  ],
  "multiprocessing's locks among threads": [
    'import multiprocessing',
    'lock, event = multiprocessing.Lock(), multiprocessing.get_context().Event()',
    'threading.Timer(0.02, event.set).start()',
    'with lock: print(event.wait())',
  ],
  'a reconfigured standard input': ['sys.stdin.reconfigure(encoding="utf-8")', 'print("ok")'],
  'a write to /dev/stdout': ['print("ok", file=open("/dev/stdout", "w"), flush=True)'],
  'SQLite with a lasting transaction': [
    'import sqlite3',
    'options = {"autocommit": False} if sys.version_info >= (3, 12) else {}',
    'database = sqlite3.connect("state.db", **options)',
    'database.execute("create table votes as select 7")',
    'database.commit()',
    'print(*sqlite3.connect("state.db").execute("select * from votes"))',
  ],
  'SQLite with a relative path to another database': [
    'import sqlite3',
    'database = sqlite3.connect(":memory:", isolation_level=None)',
    'database.execute("attach ? as disk", ["data/disk.db"])',
    'database.execute("create table disk.votes as select 7")',
    'database.execute("vacuum disk into \'copy.db\'")',
    'print(*sqlite3.connect("copy.db").execute("select * from votes"))',
  ],
  'a shelf and a URI, in a folder whose name has a space': [
    'import pathlib, shelve, sqlite3',
    'os.mkdir("my data")',
    'with shelve.open("my data/shelf") as shelf: shelf["vote"] = 7',
    'uri = pathlib.Path("my data/state.db").absolute().as_uri()',
    'sqlite3.connect(uri, uri=True).execute("create table votes as select 7")',
    'print(shelve.open("my data/shelf")["vote"], os.path.exists("my data/state.db"))',
  ],
  'SQLite in a missing folder': [
    'import sqlite3',
    'try: sqlite3.connect("missing/state.db")',
    'except sqlite3.OperationalError as error: print(error)',
  ],
  'the age of a folder': [
    'os.mkdir("lock")',
    'made = os.path.getmtime("lock")',
    'time.sleep(0.03)',
    'open("lock/owner", "w").close()',
    'print(time.time() - made < 60, os.path.getmtime("lock") > made)',
  ],
  "a path that is made relative to the script's folder": [
    'print(os.path.exists(os.path.relpath(__file__)))',
    'os.symlink(os.path.relpath(os.path.dirname(os.path.abspath(__file__))), "current")',
    'open("current/state", "w").close()',
    'print(os.path.exists("state"))',
  ],
  'temporary files and folders': [
    'import tempfile',
    'with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile("w+") as file:',
    '    descriptor, path = tempfile.mkstemp(dir=folder)',
    '    os.fchmod(file.fileno(), 0o600)',
    '    print(os.listdir(folder) == [os.path.basename(path)], file.write("x"))',
    'print(os.path.exists(folder))',
  ],
  'a relative symbolic link': [
    'open("log.3", "w").write("x")',
    'os.symlink("log.3", "current")',
    'print(os.readlink("current"), open("current").read())',
  ],
  'copies with their attributes': [
    'import shutil',
    'os.makedirs("a/b")',
    'shutil.copy2("main.py", "a/b")',
    'shutil.copytree("a", "c")',
    'print(os.path.getmtime("c/b/main.py") == os.path.getmtime("main.py") <= time.time())',
    'print([names for _, _, names in os.walk("c")])',
  ],
  'the newest file by its ctime': [
    'for name in "bca":',
    '    open(name, "w").close()',
    '    time.sleep(0.03)',
    'print(sorted("abc", key=os.path.getctime))',
  ],
  "a socket's flags through fcntl": [
    'import fcntl',
    'sock = socket.socket()',
    'fcntl.fcntl(sock, fcntl.F_SETFD, fcntl.fcntl(sock, fcntl.F_GETFD) | fcntl.FD_CLOEXEC)',
    'for flag in 0, os.O_NONBLOCK:',
    '    fcntl.fcntl(sock.fileno(), fcntl.F_SETFL, flag)',
    '    print(fcntl.fcntl(sock, fcntl.F_GETFL) & os.O_NONBLOCK == flag)',
  ],
  'connections from one source port': [
    'def bound(port):',
    '    sock = socket.socket()',
    '    sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)',
    '    sock.bind(("127.0.0.1", port))',
    '    return sock',
    'servers = [socket.create_server(("127.0.0.1", 0)) for _ in "ab"]',
    'clients = [bound(0)]',
    'port = clients[0].getsockname()[1]',
    'clients.append(bound(port))',
    'for client, server in zip(clients, servers):',
    '    client.connect(server.getsockname())',
    '    print(server.accept()[1][1] == port)',
  ],
  'two listeners that reuse one address': [
    'sockets, port = [socket.socket() for _ in "abc"], 0',
    'for sock in sockets: sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)',
    'for sock in sockets[:2]:',
    '    sock.bind(("127.0.0.1", port))',
    '    port = sock.getsockname()[1]',
    'sockets[0].listen()',
    'for call in sockets[1].listen, lambda: sockets[2].bind(("127.0.0.1", port)):',
    '    try: call()',
    '    except OSError as error: print(error.strerror)',
  ],
  'a lookup that takes only numbers': [
    'for host in "127.0.0.1", "localhost":',
    '    try: print(socket.getaddrinfo(host, 80, flags=socket.AI_NUMERICHOST)[0][4])',
    '    except socket.gaierror as error: print(error.errno == socket.EAI_NONAME)',
  ],
  'exclusive creation, and copies that keep or merge': [
    'import shutil',
    'for call in lambda: open("main.py", "x"), lambda: os.link("main.py", "data/README"):',
    '    try: call()',
    '    except FileExistsError: print("exists")',
    'shutil.copytree("data", "copy")',
    'try: shutil.copytree("data", "copy")',
    'except FileExistsError: print(shutil.copytree("data", "copy", dirs_exist_ok=True))',
  ],
  'the times of a link that leads nowhere': [
    'os.symlink("missing", "current")',
    'print(os.utime("current", follow_symlinks=False))',
  ],
  'a port by the name of its service': [
    'try: print(socket.getaddrinfo("127.0.0.1", "http")[0][4])',
    'except OSError: print("this machine lists no services")',
  ],
};

describe.runIf(canRunPrograms)('a Python program behaves as for real', () => {
  test.each(Object.entries(HABITS))('%s', async (_, lines) => {
    const project = { main: lines.join('\n'), files: { 'data/README': '' } };
    const cwd = new LoneNode(project).project;
    // Node's own pipes are sockets, which /dev/stdout cannot open.
    const real = execFileSync('sh', ['-c', 'python3 main.py | cat'], {
      cwd,
      encoding: 'utf8',
    });
    expect(real).not.toBe('');
    expect(await new LoneNode(project).start()).toEqual(real.trimEnd().split('\n'));
  });

  test('a pid file from before a crash names no process', async () => {
    const main = [
      'try: os.kill(int(open("pid").read()), 0)',
      'except OSError as error: print(type(error).__name__)',
      'print(os.getpid(), file=open("pid", "w"), flush=True)',
    ];
    const node = new LoneNode({ main: main.join('\n') });
    expect(await node.start()).toEqual(['FileNotFoundError']);
    expect(await node.restart()).toEqual(['ProcessLookupError']);
  });
});
