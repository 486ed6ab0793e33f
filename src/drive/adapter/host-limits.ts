/** Tells a limit of a cluster host from a failure of the node that it runs. */

export const HOST_LIMIT_HINT =
  'This is a limit of the host, not a bug of the node. docs/reference/hosts.md lists what ' +
  'a host cannot control, and what to do instead.';

/** The limits at which a runtime ends the process before the host can answer. */
const FATAL_LIMITS: readonly { readonly output: RegExp; readonly advice: string }[] = [
  {
    output: /synctest|outside bubble/,
    advice:
      'The nodes share a channel or timer, probably through a package variable. To give each ' +
      'node its own process, set Caps: Fields{"cluster": false} in the options of Serve, and ' +
      'assign the variable afresh whenever the node is created.',
  },
];

/** Returns undefined unless the output of a process that has exited shows a limit of its host. */
export function adviseOnFatalLimit(stderr: string): string | undefined {
  const reasons = stderr.match(/^(fatal error|panic): .*/gm)?.join('\n') ?? '';
  return FATAL_LIMITS.find(({ output }) => output.test(reasons))?.advice;
}
