// Serves c-machine and rust-machine, once either has been built as `node`.

import { serveProgram } from 'paxcheck/program';

serveProgram({
  name: 'native-machine',
  profiles: ['multi'],
  nodeOf: (_host, port) => port - 8100,
  async start(node) {
    await node.run('node', [node.index, node.count]);
    node.onRequest = (value) => node.type(value);
    node.onPrint = (line) => {
      const [, slot, value] = /^chosen (\d+) (\w+)/.exec(line) ?? [];
      node.decided(value, Number(slot));
    };
  },
});
