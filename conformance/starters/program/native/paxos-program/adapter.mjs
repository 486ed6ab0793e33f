// Tells paxcheck how to run your program. Replace the sample's details with yours.

import { serveProgram } from 'paxcheck/program';

const FIRST_PORT = 7100;

serveProgram({
  name: 'my-paxos',
  profiles: ['synod'],

  // Which address is which node, counted from 0.
  nodeOf: (_host, port) => port - FIRST_PORT,

  async start(node) {
    // How a node starts: as `paxos-program/sample-node 0 7100 7101 7102`.
    // Build it first, with debug information, so that reports can name its lines.
    const ports = node.nodes.map((_, index) => FIRST_PORT + index);
    await node.run(`${import.meta.dirname}/sample-node`, [node.index, ...ports]);

    // How to make a request. Yours may instead use `fetch`, or run a client with `node.exec`.
    node.onRequest = (value) => node.type(value);

    // How to see a decision.
    node.onPrint = (line) => node.decided(/^decided (.*)/.exec(line)?.[1]);
  },
});
