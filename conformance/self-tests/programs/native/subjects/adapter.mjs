// Serves c-machine and rust-machine, once either has been built as `node`.

import { EventEmitter, once } from 'node:events';
import { serveProgram } from 'paxcheck/program';

serveProgram({
  name: 'native-machine',
  profiles: ['multi'],
  nodeOf: (_host, port) => port - 8100,
  async start(node) {
    await node.run(`${import.meta.dirname}/node`, [node.index, node.count]);
    const lines = new EventEmitter();
    node.onRequest = (value) => {
      node.type(value);
      return once(lines, `ended ${value}`);
    };
    node.onPrint = (line) => {
      lines.emit(line);
      const [, slot, value] = /^chosen (\d+) (\w+)/.exec(line) ?? [];
      node.decided(value, Number(slot));
    };
  },
});
