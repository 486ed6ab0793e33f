/** Tells a limit of a cluster host from a failure of the node that it runs. */

import type { HelloAnswer } from '../../trace/wire/wire.js';

export const HOST_LIMIT_HINT =
  'This is a limit of the host, not a bug of the node. docs/reference/hosts.md lists what ' +
  'a host cannot control, and what to do instead.';

export const LAYER_LIMIT_HINT =
  'This is a limit of the host, not a bug of the program. docs/reference/simulated-sockets.md#limits ' +
  'lists what is not simulated.';

/** The limits at which a runtime ends the process before the host can answer. */
const FATAL_LIMITS: readonly { readonly output: RegExp; readonly advice: string }[] = [
  {
    output: /synctest|outside bubble/,
    advice:
      'The nodes share a channel or timer, probably through a package variable. To give each ' +
      'node its own process, set Caps: Fields{"cluster": false} in the options of Serve, and ' +
      'assign the variable afresh whenever the node is created.',
  },
  {
    output: /tokio host: .*(block_in_place|multi-threaded runtime)/,
    advice:
      'Each node runs on one thread, where tokio forbids block_in_place. In the test, call the ' +
      'closure directly, or await it with spawn_blocking.',
  },
  {
    output: /tokio host: .*spawn_blocking/,
    advice:
      "Tokio's paused clock stands still until every spawn_blocking task has ended. Run a lasting " +
      'loop with tokio::spawn, and use spawn_blocking only for jobs that wait for no message or timer. ' +
      'If a job is just slow, raise MAX_IDLE_POLLS in tasks.rs, and --timeout.',
  },
  {
    output: /tokio host: .*(IO is disabled|no signal driver)/,
    advice: 'The nodes have no sockets or signals. Send messages with host.send or handle.call.',
  },
];

/** Returns undefined unless the output of a process that has exited shows a limit of its host. */
export function adviseOnFatalLimit(stderr: string): string | undefined {
  const reasons = stderr.match(/^(fatal error|panic): .*/gm)?.join('\n') ?? '';
  return FATAL_LIMITS.find(({ output }) => output.test(reasons))?.advice;
}

/** The plain Java host cannot see these timers, so a correct node that waits for one seems to stall. */
export const adviseRealTimers = ({ hostVersion, implementation, caps }: HelloAnswer): string[] =>
  hostVersion !== undefined && implementation.language === 'Java' && caps?.sockets !== true
    ? [
        "If the node waits for a future's orTimeout or completeOnTimeout, complete that future " +
          'from host.setTimer instead. Both use the real clock, which the host cannot control.',
      ]
    : [];
