// Runs Python's probe in its interpreter. Types each request, and reports each result as the next decision.

import { parse } from 'node:path';
import { serveProgram } from 'paxcheck/program';

const { PROBE_PORTS, PROBE_PYTHON } = process.env;
const PORTS = PROBE_PORTS.split(' ');

serveProgram({
  name: 'probe',
  profiles: ['multi'],
  nodeOf: (host, port) => PORTS.indexOf(port === 0 ? parse(host).name : String(port)),
  async start(node) {
    let slot = 0;
    node.onPrint = (line) => node.decided(line, ++slot);
    await node.run(PROBE_PYTHON, ['-BS', 'probe.py', PORTS[node.index], PORTS[1 - node.index]]);
    node.onRequest = (line) => node.type(line);
  },
});
