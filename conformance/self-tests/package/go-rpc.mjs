// Follows the guide's recipe for Go code with blocking RPC, in a project that has no go.mod. The
// correct implementation must pass and each planted bug must fail, with sequential and with parallel
// calls. Usage: node conformance/self-tests/package/go-rpc.mjs PAXCHECK

import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { applyDiff, newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const paxcheck = process.argv[2];
assert(paxcheck !== undefined, 'Usage: node conformance/self-tests/package/go-rpc.mjs PAXCHECK');
const recipe = fileURLToPath(new URL('../../vectors/go-rpc', import.meta.url));

const SEQUENTIAL = '';
const PARALLEL = '-tags parallel';

/** Each bug is planted in paxos.go, and must be reported under its rule. */
const BUGS = [
  {
    name: 'adopts the last reported vote instead of the highest',
    calls: SEQUENTIAL,
    rule: 'accept-takes-highest-vote',
    diff: `-\t\tif promise.VotedBallot > highest {
+\t\tif promise.VotedBallot > 0 && highest >= 0 {
`,
  },
  {
    name: 'skips its own acceptor but counts it',
    calls: SEQUENTIAL,
    rule: 'accept-takes-highest-vote',
    diff: `-\t\treply := send(px, peer, "Paxos.Prepare", px.Prepare, &PrepareArgs{seq, ballot})
+\t\tif peer == px.me {
+\t\t\treturn PrepareReply{OK: true}, true
+\t\t}
+\t\treply := send(px, peer, "Paxos.Prepare", px.Prepare, &PrepareArgs{seq, ballot})
`,
  },
  {
    name: 'counts a refusal as a vote',
    calls: PARALLEL,
    rule: 'decision-has-quorum',
    diff: `-\t\treturn reply, reply.OK
+\t\treturn reply, reply.Promised > 0
 \t})
 \treturn px.isMajority(len(votes))
`,
  },
  {
    name: 'takes half of the peers for a majority',
    calls: PARALLEL,
    rule: 'accept-has-quorum',
    diff: `-func (px *Paxos) isMajority(count int) bool { return count > len(px.peers)/2 }
+func (px *Paxos) isMajority(count int) bool { return count >= (len(px.peers)+1)/2 }
`,
  },
];

/** A harmless endless loop, which panics if it is still running when a later node exists. */
const HOUSEKEEPING = `-func Make(peers []string, me int) *Paxos {
+var latestNode sync.Map
+
+func Make(peers []string, me int) *Paxos {
+\tlatestNode.Store("peers", &peers)
+\tgo func() {
+\t\tfor range time.Tick(time.Second) {
+\t\t\tif latest, _ := latestNode.Load("peers"); latest != &peers {
+\t\t\t\tpanic("the node of an earlier case is still running")
+\t\t\t}
+\t\t}
+\t}()
`;

function testRecipe() {
  const shell = new UserShell(newFolder());
  cpSync(recipe, shell.folder, { recursive: true });
  const { next } = JSON.parse(shell.run(`"${resolve(paxcheck)}" init --vectors --json`));
  shell.run(next.filter((command) => !command.startsWith('go test')).join('\n'));
  shell.run('test -z "$(gofmt -l *.go | tee /dev/stderr)"');

  for (const calls of [SEQUENTIAL, PARALLEL]) {
    if (calls === PARALLEL) applyDiff(join(shell.folder, 'paxos.go'), HOUSEKEEPING);
    const output = shell.run(`go test -v ${calls} .`);
    for (const nodes of [3, 4, 5])
      assert.match(output, new RegExp(`node-${nodes}: [1-9]\\d* completed, .* 0 failed`));
  }

  for (const { name, calls, rule, diff } of BUGS) {
    cpSync(join(recipe, 'paxos.go'), join(shell.folder, 'paxos.go'));
    applyDiff(join(shell.folder, 'paxos.go'), diff);
    const output = shell.run(`go test -vet=off -failfast ${calls} .`, 1);
    assert(output.includes(`[${rule}]`), `A node that ${name} must violate ${rule}:\n${output}`);
  }
}

runIfInstalled('the recipe for blocking RPC', 'go list testing/synctest', testRecipe);
