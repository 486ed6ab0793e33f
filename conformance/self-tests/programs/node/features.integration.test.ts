// All starts share one process, so each case also runs after a crash, and in a later run.

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Case, LoneNode, canRunNode } from './lone-node.js';

/** Each of these prints the same for real and on the layer, and then ends. */
const DEFINED: Record<string, Case> = {
  'the order of callbacks': {
    main: `
      await sleep(1);
      setTimeout(print, 40, 'late');
      setTimeout(() => { print('early'); process.nextTick(print, 'tick'); queueMicrotask(() => print('promise')); }, 20);
      setImmediate(print, 'immediate');
      clearTimeout(Number(setTimeout(print, 1, 'cleared')));
      let count = 0;
      setInterval(function () { if (++count === 2) { print('twice'); clearInterval(this); } }, 50);
      await attempt(() => sleep(9000, 0, { signal: AbortSignal.timeout(200) }));`,
  },
  'loops that poll': {
    main: `
      for (const end = Date.now() + 5; Date.now() < end; );
      let isReady = false;
      setTimeout(() => (isReady = true), 3);
      while (!isReady) await new Promise(setImmediate);
      print('done');`,
  },
  'globals, modules and the environment': {
    files: { 'count.cjs': 'let count = 0; exports.next = () => ++count;' },
    main: `
      import { next } from './count.cjs';
      print(next(), globalThis.mark, process.env.MARK, fs.marked, process.listenerCount('SIGINT'));
      globalThis.mark = process.env.MARK = fs.marked = 'set';
      process.on('SIGINT', print);
      await sleep(5);
      print(globalThis.mark, (await import('node:util')).parseArgs({ allowPositionals: true }).positionals.length);`,
  },
  "replacements of Node's own globals": {
    main: `
      print(globalThis.localStorage?.vote, fetch.name, performance.mine);
      globalThis.localStorage ??= { vote: 1 };
      globalThis.fetch = function mine() {};
      globalThis.performance = { mine: true };
      await sleep(5);
      print(localStorage.vote, fetch.name, performance.mine);`,
  },
  'names from node:process, and a file of variables': {
    files: { '.env': 'FROM_FILE=file\nGIVEN=file' },
    main: `
      import { cwd, env, loadEnvFile, nextTick, platform } from 'node:process';
      env.GIVEN = 1;
      print(env.FROM_FILE);
      loadEnvFile();
      nextTick(print, env.FROM_FILE, env.GIVEN + 1, platform, cwd() === process.cwd());
      await attempt(() => loadEnvFile('missing'));`,
  },
  'ES modules and CommonJS together': {
    files: {
      'a.mjs': "import './b.mjs'; export let n = 0; export const up = () => n++; console.log('a');",
      'b.mjs': "import { up } from './a.mjs'; await null; console.log('b');",
      'plain.js': "export default 'by its syntax';",
      'c.cjs': `'use strict';
        console.log('c', require.main === module, require('./data.json').x, require('./plain.js').default, (function () { return this; })());
        try { require('missing'); } catch ({ code }) { console.log(code); }
        module.exports = { ...require('./d.cjs'), later: () => import('./a.mjs') };`,
      'd.cjs': 'exports.d = 4;',
      'data.json': '{ "x": 1 }',
    },
    main: `
      import { n, up } from './a.mjs';
      import c, { d } from './c.cjs';
      import data from './data.json' with { type: 'json' };
      import { createRequire } from 'node:module';
      up();
      print(n, d, data.x, (await c.later()).n, import.meta.main, createRequire(import.meta.url)('./d.cjs').d);
      await attempt(() => import('./missing.mjs'));`,
  },
  'comments at the top of CommonJS': {
    files: {
      'windows.cjs': "// Head\r\n'use strict';\r\nconsole.log((function () { return this; })());",
      'typedefs.cjs': `${'/** @typedef {number} Ballot */\n'.repeat(50)}console.log('loaded');`,
    },
    main: "import './windows.cjs'; import './typedefs.cjs';",
  },
  'a TCP connection': {
    main: `
      await attempt(() => once(net.connect(port, host), 'connect'));
      const server = net.createServer({ allowHalfOpen: true }, async (socket) => {
        print(socket.remoteAddress, socket.localPort === port);
        socket.on('data', (data) => print(String(data))).on('end', () => socket.end('bye'));
      }).listen(port, host);
      await attempt(() => once(net.createServer().listen(port, host), 'listening'));
      const client = net.connect(port, host).setNoDelay().setTimeout(100);
      client.write('hello');
      await once(client, 'timeout');
      print(String(await client.setTimeout(0).end().toArray()));
      server.close();`,
  },
  'a reset, and a Unix socket': {
    main: `
      const server = net.createServer((socket) => socket.once('data', () => socket.resetAndDestroy())).listen(port, host);
      const client = net.connect(port, host);
      client.write('x');
      await attempt(() => client.toArray());
      server.close();
      const local = net.createServer((socket) => socket.end('local')).listen('node.sock');
      print(String(await net.connect('node.sock').toArray()));
      local.close();`,
  },
  datagrams: {
    main: `
      const [server, client] = [dgram.createSocket('udp4'), new dgram.Socket('udp4')];
      await once(server.bind(port, host), 'listening');
      await once(client.bind(0, host), 'listening');
      server.on('message', (data, from) => server.send(['re: ', data], from.port, from.address));
      client.send('ping', port, host);
      const [data, from] = await once(client, 'message');
      print(String(data), from.address, from.port === port);
      server.close();
      client.close();`,
  },
  'http and fetch, with compression': {
    main: `
      import { createGzip } from 'node:zlib';
      const server = http.createServer((request, response) => {
        if (request.url === '/silent') return;
        request.pipe(createGzip()).pipe(response.writeHead(200, { 'content-encoding': 'gzip' }));
      }).listen(port, host);
      const url = 'http://' + host + ':' + port;
      print(await (await fetch(url, { method: 'POST', body: 'echo' })).text());
      const [response] = await once(http.get(url), 'response');
      print(response.resume().statusCode);
      await attempt(() => fetch(url + '/silent', { signal: AbortSignal.timeout(100) }));
      server.close().closeAllConnections();
      await sleep(50);
      await fetch(url).catch((error) => print(error.message));`,
  },
  http2: {
    main: `
      import http2 from 'node:http2';
      const server = http2.createServer((request, response) => response.end(request.url)).listen(port, host);
      const session = http2.connect('http://' + host + ':' + port);
      print(String(await session.request({ ':path': '/two' }).toArray()));
      session.close();
      server.close();`,
  },
  'timeouts of HTTP/2, and a session that outlives its socket': {
    main: `
      import http2 from 'node:http2';
      let peer;
      const server = http2.createServer().on('connection', (socket) => (peer = socket)).listen(port, host);
      const session = http2.connect('http://' + host + ':' + port).on('error', () => {});
      const stream = session.request({ ':path': '/silent' }).on('error', () => {});
      await new Promise((resolve) => stream.setTimeout(50, resolve));
      await new Promise((resolve) => session.setTimeout(50, resolve));
      session.socket.on('end', () => setImmediate(() => session.destroy()));
      server.close();
      peer.end();
      await new Promise((resolve) => session.on('close', resolve));
      peer.destroy();
      print('closed');`,
  },
  'work on other threads': {
    main: `
      import { pbkdf2 } from 'node:crypto';
      import { gunzip, gzip } from 'node:zlib';
      import { promisify } from 'node:util';
      print((await promisify(pbkdf2)('a', 'b', 1, 4, 'sha256')).toString('hex'));
      print(String(await promisify(gunzip)(await promisify(gzip)('x'.repeat(99_999)))).length);
      await attempt(() => promisify(gunzip)('no gzip'));
      print((await crypto.subtle.digest('SHA-256', Buffer.from('a'))).byteLength, await new Blob(['b']).text());`,
  },
  'the time of a `File`': {
    main: `
      import buffer from 'node:buffer';
      const file = new File(['x'], 'x', { type: 'text/plain' });
      print(Math.abs(Date.now() - file.lastModified) < 60_000, file.type, file instanceof buffer.File);
      print(new buffer.File([], 'y').lastModified <= Date.now(), new File([], 'z', { lastModified: 7 }).lastModified);
      await attempt(() => new File([]));`,
  },
  'the results of `promisify`': {
    main: `
      import { generateKeyPair } from 'node:crypto';
      import dns from 'node:dns';
      import http2 from 'node:http2';
      import { promisify } from 'node:util';
      const names = async (call, ...args) => print(Object.keys(await promisify(call)(...args)).join());
      await names(dns.lookup, 'localhost', { family: 4 });
      await names(dns.lookupService, host, port);
      await names(generateKeyPair, 'ed25519');
      await names(fs.writev, fs.openSync('/dev/null', 'w'), [Buffer.from('x')]);
      const server = http2.createServer().listen(port, host);
      const session = await promisify(http2.connect)('http://' + host + ':' + port);
      await sleep(20);
      session.close();
      server.close();`,
  },
  'the options of TCP sockets': {
    main: `
      const accept = (socket) => socket.end(String(socket.remotePort === localPort));
      const spare = net.createServer().listen(0, host);
      await once(spare, 'listening');
      const localPort = spare.address().port;
      const servers = [1, 2].map(() => net.createServer(accept).listen({ port, host, reusePort: true }));
      await Promise.all(servers.map((server) => once(server, 'listening')));
      await attempt(() => once(net.connect({ port, host, localPort }), 'connect'));
      await once(spare.close(), 'close');
      servers[0].close();
      const client = net.connect({ port, host, localPort });
      await once(client, 'connect');
      print(client.localPort === localPort, String(await client.toArray()));
      const lookup = (name, options, callback) => callback(null, [{ address: host, family: 4 }]);
      print(String(await net.connect({ port, host: 'peer.test', lookup }).toArray()));
      servers[1].close();
      await once(net.createServer().listen({ path: 'all.sock', writableAll: true }).close(), 'close');`,
  },
  'two addresses at one port': {
    main: `
      const hosts = [host, '127.0.0.2'];
      const servers = hosts.map((own) => net.createServer((socket) => socket.end(own)).listen(port, own));
      await Promise.all(servers.map((server) => once(server, 'listening')));
      for (const each of hosts) print(String(await net.connect(port, each).toArray()));
      await attempt(() => once(net.createServer().listen(port, host), 'listening'));
      for (const server of servers) server.close();`,
  },
  'the options of UDP sockets': {
    main: `
      const lookup = (name, family, callback) => { print(name, family); callback(null, host, 4); };
      const sockets = [1, 2].map(() => dgram.createSocket({ type: 'udp4', reusePort: true, lookup, recvBufferSize: 9000 }));
      for (const socket of sockets) await new Promise((resolve) => socket.bind(port, 'own.test', resolve));
      print(sockets[0].address().address, sockets[0].getRecvBufferSize() >= 9000);
      for (const socket of sockets) socket.close();
      await once(dgram.createSocket({ type: 'udp4', signal: AbortSignal.abort() }), 'close');`,
  },
  'the options of timers': {
    main: `
      import { setImmediate as turn } from 'node:timers/promises';
      await attempt(() => turn(0, { signal: AbortSignal.abort() }));
      { using immediate = setImmediate(print, 'disposed'); print(immediate.unref().hasRef()); }`,
  },
  'Web Locks, one of which is never released': {
    main: `
      import { locks } from 'node:worker_threads';
      const hold = (name, options, ms) =>
        navigator.locks.request('log', options, async (lock) => { print(name, lock?.mode); await sleep(ms); })
          .catch((error) => print(name, error.name));
      const all = [hold('first', { mode: 'shared' }, 20), hold('second', { mode: 'shared' }, 20)];
      print('requested');
      const controller = new AbortController();
      all.push(hold('aborted', { signal: controller.signal }), hold('writer', {}, 5), hold('late', { mode: 'shared' }));
      all.push(hold('impatient', { ifAvailable: true }));
      controller.abort();
      await Promise.all(all);
      await Promise.all([hold('robbed', {}, 20), hold('thief', { steal: true })]);
      await attempt(() => locks.request('log', { steal: true, ifAvailable: true }, print));
      await attempt(() => locks.request('log', async () => null.x));
      await new Promise((resolve) => locks.request('log', () => { resolve(); return new Promise(() => {}); }));
      print((await navigator.locks.query()).held.map(({ name }) => name).join());`,
  },
  'message channels, which stay open': {
    main: `
      const [one, other] = [1, 2].map(() => new BroadcastChannel('votes'));
      const { port1, port2 } = new MessageChannel();
      other.onmessage = ({ data }) => { print(other.name, data); port1.postMessage(20); };
      for (const end of [port1, port2]) end.on('message', (count) => count ? end.postMessage(count - 1) : print('done')).unref();
      one.unref().postMessage('vote');
      other.unref();
      await sleep(200);
      print('end');`,
  },
  "settings of Node's own objects and modules": {
    main: `
      import dns from 'node:dns';
      import events from 'node:events';
      import stream from 'node:stream';
      import { inspect } from 'node:util';
      import threads from 'node:worker_threads';
      const show = () => print([
        sessionStorage.getItem('vote'), Math.random.name === 'mine', Math.mine, http.get.name, dns.getDefaultResultOrder(),
        events.defaultMaxListeners, stream.getDefaultHighWaterMark(true), inspect.defaultOptions.depth,
        threads.getEnvironmentData('vote'), http.globalAgent.maxSockets, net.getDefaultAutoSelectFamily(),
      ].join());
      show();
      sessionStorage.setItem('vote', 1);
      Math.random = Math.mine = http.get = function mine() {};
      dns.setDefaultResultOrder('ipv4first');
      events.defaultMaxListeners = inspect.defaultOptions.depth = http.globalAgent.maxSockets = 3;
      stream.setDefaultHighWaterMark(true, 3);
      threads.setEnvironmentData('vote', 1);
      net.setDefaultAutoSelectFamily(false);
      await sleep(5);
      show();`,
  },
  ...Object.fromEntries(
    [
      "Object.defineProperty(globalThis, 'mine', { value: 1, configurable: true })",
      'Object.defineProperties(globalThis, { mine: { value: 1, configurable: true } })',
      "Reflect.defineProperty(globalThis, 'mine', { value: 1, configurable: true })",
      "globalThis[Symbol.for('mine')] = Date.mine = 1",
      "Object.defineProperty(Math, 'mine', { value: 1, configurable: true })",
      "Object.defineProperty(Date, 'mine', { value: 1, configurable: true })",
    ].map((change) => [
      `the change \`${change}\``,
      {
        main: `
          const show = () => print(globalThis.mine, globalThis[Symbol.for('mine')], Date.mine, Math.mine);
          show();
          await sleep(5);
          ${change};
          await sleep(5);
          show();`,
      },
    ]),
  ),
  'objects that a start first uses in a later step': {
    main: `
      await sleep(5);
      const { navigator, sessionStorage } = globalThis;
      const show = () => print(navigator.mine, sessionStorage.length, http.globalAgent.mine);
      show();
      await sleep(5);
      navigator.mine = sessionStorage.mine = 'set';
      http.globalAgent = Object.assign(new http.Agent(), { mine: 'set' });
      await sleep(5);
      show();`,
  },
  'subscribers, observers and marks': {
    main: `
      import { createHook } from 'node:async_hooks';
      import diagnostics from 'node:diagnostics_channel';
      const [channel, dropped] = [diagnostics.channel('votes'), () => print('dropped')];
      print(channel.hasSubscribers, performance.getEntriesByType('mark').length, globalThis.isHooked);
      channel.subscribe((vote) => print(vote));
      channel.subscribe(dropped);
      createHook({ init() { globalThis.isHooked = true; } }).enable();
      new PerformanceObserver((list) => print(list.getEntries().map(({ name }) => name).join())).observe({ type: 'measure' });
      await attempt(() => performance.measure('early', 'begin'));
      performance.mark('begin');
      await sleep(20);
      channel.unsubscribe(dropped);
      await sleep(20);
      channel.publish('vote');
      print(performance.measure('round', 'begin').duration > 30, globalThis.isHooked);
      await sleep(20);`,
  },
  'a module that patches another as it loads': {
    main: `
      import domain from 'node:domain';
      import { EventEmitter } from 'node:events';
      await sleep(5);
      domain.create().run(() => print(Boolean(new EventEmitter().domain)));`,
  },
  'the context of a callback': {
    main: `
      import { AsyncLocalStorage } from 'node:async_hooks';
      const storage = new AsyncLocalStorage();
      storage.run('timer', () => setTimeout(() => print(storage.getStore()), 100));
      storage.run('file', () => fs.stat('.', () => print(storage.getStore())));`,
  },
};

/** These leave files behind, which a restart would find. */
const WITH_FILES: Record<string, Case> = {
  'synchronous calls': {
    files: { 'config/peers': 'old', 'stale.log': 'old' },
    main: `
      print(fs.mkdirSync('data/a', { recursive: true }).endsWith('data'), fs.existsSync('data/x'));
      const fd = fs.openSync('data/a/x', 'w+');
      fs.writeSync(fd, 'one');
      fs.writeSync(fd, Buffer.from('-two-'), 1, 3);
      fs.writeSync(fd, 'O', 0);
      fs.ftruncateSync(fd, 5);
      fs.renameSync('data/a', 'data/b');
      fs.fsyncSync(fd);
      const buffer = Buffer.alloc(9, '.');
      print(fs.readSync(fd, buffer, { offset: 1, position: 1 }), String(buffer), fs.fstatSync(fd).size);
      fs.closeSync(fd);
      fs.appendFileSync('data/b/x', '!');
      fs.copyFileSync('config/peers', 'config/copy');
      fs.unlinkSync('stale.log');
      print(fs.readFileSync('data/b/x', 'utf8'), fs.readdirSync('config'), fs.readdirSync('data', { recursive: true }));
      print(fs.readdirSync('.', { withFileTypes: true }).map((entry) => entry.name + entry.isFile()).sort().join());
      for (const work of [
        () => fs.readFileSync('stale.log'), () => fs.mkdirSync('config'), () => fs.rmdirSync('data'),
        () => fs.writeFileSync('config/peers', '', { flag: 'wx' }), () => fs.writeFileSync('no/x', ''),
        () => fs.closeSync(fd), () => fs.writeFileSync('x', {}), () => fs.rmSync('data', { recursive: true }),
        () => fs.statSync('data'), () => fs.writeFileSync('/dev/null', 'x'),
      ]) await attempt(work);`,
  },
  'callbacks and streams': {
    main: `
      import { promisify } from 'node:util';
      await promisify(fs.writeFile)('x', 'one\\n');
      await once(fs.createWriteStream('x', { flags: 'a', flush: true }).end('two'), 'close');
      print(String(await fs.createReadStream('x', { start: 1 }).toArray()));
      const fd = await promisify(fs.open)('x', 'r');
      print((await promisify(fs.read)(fd, Buffer.alloc(2), 0, 2, null)).bytesRead, await promisify(fs.exists)('y'));
      await attempt(() => fs.createReadStream('y').toArray());
      fs.writeSync(1, 'direct\\n');`,
  },
  'a FileHandle and its streams': {
    main: `
      const first = await fs.promises.open('x', 'w');
      await once(first.createWriteStream().end('one'), 'close');
      const other = await fs.promises.open('y', 'w');
      await attempt(() => first.sync());
      await first.close();
      await attempt(() => other.sync());
      other.createWriteStream().write('two');
      await other.close();
      const reader = await fs.promises.open('y');
      for await (const line of reader.readLines({ autoClose: false })) print(line);
      print((await reader.stat()).size);
      await reader.close();`,
  },
  'iterables, and an open folder': {
    main: `
      const { appendFile, open, opendir, writeFile } = fs.promises;
      fs.mkdirSync('data', null);
      await writeFile('data/x', ['one', Buffer.from('two')], { flush: true });
      await writeFile('y', fs.createReadStream('data/x'));
      await appendFile('y', (async function* () { yield '21'; })(), 'hex');
      await using file = await open('y', 'a');
      await file.writeFile(['?']);
      print(fs.readFileSync('y', 'utf8'));
      for await (const entry of await opendir('data')) print(entry.name, entry.isFile());
      const folder = fs.opendirSync('data');
      print(folder.readSync().name, await folder.read(), await folder.close());`,
  },
  'the options of `cp`': {
    files: { 'defaults/state': 'new', 'defaults/sub/peers': 'peers', 'defaults/skip/x': '' },
    main: `
      import { promisify } from 'node:util';
      const show = (folder) => print(fs.readdirSync(folder, { recursive: true }).sort().join(), fs.readFileSync(folder + '/state', 'utf8'));
      for (const [index, cp] of [fs.cpSync, fs.promises.cp, promisify(fs.cp)].entries()) {
        const data = 'data' + index;
        const keeps = (from, to) => !from.endsWith('skip') && to.startsWith(data);
        fs.mkdirSync(data);
        fs.writeFileSync(data + '/state', 'kept');
        fs.utimesSync(data + '/state', 1000, 1000);
        await cp('defaults', data, { recursive: true, force: false, filter: index ? async (...pair) => keeps(...pair) : keeps });
        show(data);
        await cp(data + '/state', data + '/a/old', { preserveTimestamps: true });
        print(fs.statSync(data + '/a/old').mtimeMs);
        await cp('defaults', data, { recursive: true });
        show(data);
        for (const args of [
          ['defaults/state', data + '/state', { force: false, errorOnExist: true }], ['defaults', 'other'],
          ['defaults', data + '/state', { recursive: true }], ['defaults/state', data], ['missing', data],
          [data, data + '/inner', { recursive: true }], ['defaults/state', 'x', { filter: async () => true }],
        ]) await attempt(() => cp(...args));
      }`,
  },
  'the options of other calls': {
    main: `
      const { X_OK } = fs.constants;
      const signal = AbortSignal.abort();
      const rights = (path) => (fs.statSync(path).mode & 0o777).toString(8);
      fs.mkdirSync('data', { mode: 0o700 });
      await using file = await fs.promises.open('data/x', 'w');
      await file.writeFile('one');
      await file.chmod(0o600);
      await file.utimes(1000, 2000);
      fs.copyFileSync('data/x', 'y');
      print(rights('data'), rights('data/x'), rights('y'), fs.statSync('data/x').mtimeMs);
      const buffer = Buffer.alloc(4, '.');
      print(String(fs.readFileSync('y', { buffer })), String(buffer), typeof fs.statfsSync('.', { bigint: true }).bsize);
      print(fs.readdirSync('data', 'buffer'), fs.readdirSync('data', { encoding: 'hex', withFileTypes: true })[0].name);
      print([fs.realpathSync('y', 'buffer'), fs.mkdtempSync('t-', 'buffer')].map(Buffer.isBuffer).join());
      const own = { ...fs, open(...args) { print('own open'); fs.open(...args); } };
      for (const work of [
        () => fs.promises.writeFile('y', 'two', { signal }), () => fs.promises.writeFile('y', ['two'], { signal }),
        () => fs.promises.readFile('y', { signal }), () => fs.promises.stat('y', { signal }),
        () => fs.readFileSync('y', { buffer: Buffer.alloc(1) }), () => fs.accessSync('y', X_OK),
        () => fs.rmSync('data'), () => fs.rmdirSync('data', { recursive: true }),
        async () => print(String(await fs.createReadStream('y', { fs: own }).toArray())),
      ]) await attempt(work);`,
  },
  'their times': {
    main: `
      const isRecent = (time) => Math.abs(Date.now() - Number(time)) < 60_000;
      fs.mkdirSync('lock');
      fs.writeFileSync('lock/old', '');
      fs.utimesSync('lock/old', 1000, 2000);
      fs.renameSync('lock', 'moved');
      const { atimeMs, mtime, ctime } = fs.statSync('moved/old');
      print(atimeMs, mtime, isRecent(ctime), isRecent(fs.lstatSync('moved').birthtime));
      const fd = fs.openSync('moved/old', 'a');
      fs.writeSync(fd, 'x');
      print(isRecent(fs.fstatSync(fd).mtime), isRecent(fs.statSync('.', { bigint: true }).mtimeNs / 1_000_000n));`,
  },
  'wrong arguments': {
    main: `
      for (const work of [
        () => fs.writeFile('x', 'no callback'), () => fs.writeFile('x', 1, () => {}),
        () => fs.rename(undefined, 'x', () => {}), () => fs.mkdirSync(''),
        () => print(fs.existsSync(undefined), fs.existsSync('')),
      ]) await attempt(work);`,
  },
  promises: {
    main: `
      import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
      const folder = await mkdtemp('data-');
      {
        await using file = await open(folder + '/x', 'a+');
        print((await file.write('one\\n')).bytesWritten);
        file.appendFile('two\\n');
      }
      for await (const line of (await open(folder + '/x')).readLines()) print(line);
      await rm(folder, { recursive: true });
      await attempt(() => readFile(folder + '/x'));`,
  },
};

/** Node leaves open what these print, but a replay needs the same again. */
const REPEATED: Record<string, Case> = {
  'random numbers': {
    main: `
      import { randomBytes, randomInt } from 'node:crypto';
      print(Math.random(), crypto.randomUUID(), randomBytes(4).toString('hex'), randomInt(1e9));`,
  },
  'a UUID of version 7': { main: "print((await import('node:crypto')).randomUUIDv7());" },
  'other sources of random bytes': {
    main: `
      import { getRandomValues, randomFillSync } from 'node:crypto';
      const bytes = Buffer.alloc(8);
      fs.readSync(fs.openSync('/dev/urandom'), bytes);
      print(bytes.toString('hex'), getRandomValues(new Uint32Array(2)).join(), randomFillSync(new Uint32Array(2), 1, 1).join());`,
  },
  'Temporal.Now': {
    main: "for (const name of Object.getOwnPropertyNames(Temporal.Now)) print(String(Temporal.Now[name]('+01:00')));",
  },
  'the time of a file': {
    main: "fs.writeFileSync('x', 'x'); print(String(fs.statSync('x').mtimeInstant));",
  },
  'other clocks': {
    main: `
      import os from 'node:os';
      const format = new Intl.DateTimeFormat('en', { second: 'numeric', fractionalSecondDigits: 3 });
      print(format.format(), JSON.stringify([format.formatToParts(), performance.mark('now'), os.uptime()]));
      print(JSON.stringify([process.cpuUsage(), performance.eventLoopUtilization()]));`,
  },
  clocks: {
    main: 'await sleep(5); print(Date.now(), Date(), performance.now(), process.hrtime.bigint(), process.pid);',
  },
};

describe.runIf(canRunNode)('features of Node', () => {
  test.each(Object.entries(DEFINED))('%s: as for real', async (_, each) => {
    const node = new LoneNode(each);
    const real = await node.runForReal();
    expect(real).not.toEqual([]);
    expect([await node.start(), await node.restart(), await node.start()]).toEqual([
      real,
      real,
      real,
    ]);
  });

  test.each(Object.entries(WITH_FILES))('files with %s: as for real', async (_, each) => {
    const node = new LoneNode(each);
    const real = await node.runForReal();
    expect(real).not.toEqual([]);
    expect([await node.start(), await node.start()]).toEqual([real, real]);
  });

  test.each(Object.entries(REPEATED))('%s: the same in each run', async (_, each) => {
    const node = new LoneNode(each);
    const [first, afterCrash] = [await node.start(), await node.restart()];
    expect(afterCrash).not.toEqual(first);
    expect(await node.start()).toEqual(first);
  });

  test.each([
    [
      'an HTTP/2 request and ping',
      `import http2 from 'node:http2';
       http2.createServer((_, response) => response.end()).listen(port);
       const session = http2.connect('http://localhost:' + port, () => session.ping(() => {}));
       session.request({ ':path': '/paxos/Prepare' });`,
      ['Prepare', 'Prepare-reply'],
    ],
    [
      'a WebSocket',
      `import { createHash } from 'node:crypto';
       http.createServer().listen(port).on('upgrade', ({ headers }, socket) => {
         const key = headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
         const accept = createHash('sha1').update(key).digest('base64');
         socket.write('HTTP/1.1 101 OK\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\nSec-WebSocket-Accept: ' + accept + '\\r\\n\\r\\n');
       });
       new WebSocket('ws://localhost:' + port).onopen = ({ target }) => target.send('{"type":"prepare"}');`,
      ['prepare'],
    ],
  ])('%s has its kind, and the same bytes in each run', async (_, main, kinds) => {
    const node = new LoneNode({ main });
    await node.start();
    const first = node.sent.splice(0);
    await node.start();
    expect(node.sent).toEqual(first);
    expect(first.map(({ type }) => type)).toEqual(expect.arrayContaining(kinds));
  });

  test('a device is no file, so a write to it stores nothing', async () => {
    const node = new LoneNode({
      main: `
        for (const path of ['/dev/null', '/dev/zero', '/dev/fd/1', 'quiet.log', 'loud.log']) {
          fs.appendFileSync(path, path + '\\n');
          await fs.promises.writeFile(path, '');
        }
        const bytes = Buffer.from('xx');
        print(fs.readFileSync('/dev/null').length, fs.readSync(fs.openSync('/dev/zero'), bytes), bytes);
        print(fs.fstatSync(fs.openSync('/dev/null', 'w')).isCharacterDevice());`,
    });
    symlinkSync('/dev/null', join(node.project, 'quiet.log'));
    symlinkSync('/dev/stdout', join(node.project, 'loud.log'));
    expect(await node.start()).toEqual(['/dev/fd/1', 'loud.log', '0 2 <Buffer 00 00>', 'true']);
    expect(await node.lastAnswer()).not.toHaveProperty('files');
  });

  test('a lookup obeys `family` and `ttl`', async () => {
    const node = new LoneNode({
      main: `
        import dns from 'node:dns/promises';
        for (const name of ['localhost', 'peer']) print((await dns.lookup(name, 6)).family);
        print(Object.keys((await dns.resolve4('peer', { ttl: true }))[0]).join());`,
    });
    expect(await node.start()).toEqual(['6', '6', 'address,ttl']);
  });

  test('a timer with `ref: false` does not keep a failed program alive', async () => {
    const node = new LoneNode({
      main: 'process.exitCode = 2; sleep(60_000, 0, { ref: false });',
    });
    await node.start();
    expect(node.uncaught.take()).toEqual([expect.stringContaining('status 2')]);
  });

  test('an idle HTTP server sets no timer', async () => {
    const node = new LoneNode({ main: 'http.createServer().listen(port);' });
    await node.start();
    expect(await node.lastAnswer()).toMatchObject({ ok: true, timers: [] });
  });

  test('a multicast datagram reaches the members of its group', async () => {
    const node = new LoneNode({
      main: `
        for (const name of ['member', 'other']) {
          const socket = dgram.createSocket({ type: 'udp4', reuseAddr: true }, () => print(name));
          await once(socket.bind(port), 'listening');
          if (name === 'member') socket.addMembership('230.0.0.1');
        }
        dgram.createSocket('udp4').send('x', port, '230.0.0.1');
        const quiet = dgram.createSocket('udp4');
        quiet.setMulticastLoopback(false);
        quiet.send('x', port, '230.0.0.1');`,
    });
    expect(await node.start()).toEqual(['member']);
  });

  test.each(['commonjs', 'nodenext'])(
    'TypeScript runs as a project for %s says',
    async (module) => {
      const compilerOptions = { module, target: 'es2020', paths: { '#lib/*': ['./lib/*'] } };
      const node = new LoneNode({
        start: "await node.run('src/main.ts'); console.log(node.peek('src/main.ts', 'hidden'));",
        files: {
          'package.json': JSON.stringify({ type: module === 'nodenext' ? 'module' : 'commonjs' }),
          'tsconfig.json': JSON.stringify({ compilerOptions }),
          'lib/kinds.ts': 'export const enum Kind { Vote = 7 }\nexport interface Shape {}',
          'src/main.ts': [
            "import { Kind, Shape } from '#lib/kinds.js';",
            'interface Unused { field: Shape }',
            'class Vote { unset?: number; constructor(readonly kind: Kind) {} }',
            'const hidden = Object.entries(new Vote(Kind.Vote)).join();',
            "setTimeout(() => { throw new Error('late'); }, 5);",
          ].join('\n'),
        },
      });
      expect(await node.start()).toEqual(['kind,7']);
      expect(node.uncaught.take()).toEqual([
        expect.stringMatching(/^Error: late\n.*src\/main\.ts:5\b/),
      ]);
    },
  );

  test('memory stays flat over a thousand starts', { timeout: 300_000 }, async () => {
    const node = new LoneNode({
      files: { 'large.cjs': 'exports.large = new Array(20_000).fill(0.5);' },
      main: `
        import { large } from './large.cjs';
        import v8 from 'node:v8';
        import vm from 'node:vm';
        http.createServer(() => large).listen(port);
        fetch('http://localhost:' + port).catch(() => large);
        new BroadcastChannel('kept').onmessage = new MessageChannel().port1.onmessage = () => large;
        navigator.locks.request('kept', () => new Promise(() => large));
        export function measure() {
          v8.setFlagsFromString('--expose-gc');
          vm.runInNewContext('gc')();
          print(process.memoryUsage().heapUsed);
        }`,
      start: "node.onRequest = (await node.run('main.mjs', [8000])).measure;",
    });
    async function measureAfter(starts: number): Promise<number> {
      for (let count = 0; count < starts; count++) await node.start();
      return Number((await node.request('', 0))[0]);
    }
    const early = await measureAfter(100);
    // Each start that stayed would take 160 kB.
    expect((await measureAfter(1000)) - early).toBeLessThan(8_000_000);
  });
});
