// Plays a scenario on two probes, which may have real or simulated sockets.

export type NodeName = 'n1' | 'n2';
export const NODES: NodeName[] = ['n1', 'n2'];
export const NO_ANSWER = 'no answer';

export interface Cluster {
  start(node: NodeName): Promise<void>;
  kill(node: NodeName): Promise<void>;
  /** Gives the node an operation, without waiting for its result. */
  begin(node: NodeName, operation: string): Promise<void>;
  /** Returns the next line that the node prints, or `NO_ANSWER`. */
  result(node: NodeName): Promise<string>;
  /** Lets time pass. */
  pause(): Promise<void>;
  /** Allows the network to delay messages until a node waits for one. */
  hold?(): void;
}

export interface Difference {
  step: string;
  /** The position of the step in its scenario, from 1. */
  number: number;
  seen: string;
}

/**
 * Returns the first step that has an unexpected result. The steps are `hold`, `pause`, `n1 kill`,
 * `n1 start`, and operations of the probe, as in `n1 recv 9 -> eof | reset`. The arrow lists the
 * possible results, by default `ok`. An operation that ends with `&` leaves its result to `n1 wait`.
 */
export async function play(cluster: Cluster, steps: string[]): Promise<Difference | undefined> {
  for (const node of NODES) await cluster.start(node);
  for (const [index, step] of steps.entries()) {
    const [action = '', results = 'ok'] = step.split(' -> ');
    const node = action.slice(0, 2) as NodeName;
    const operation = action.slice(3);
    if (action === 'hold') cluster.hold?.();
    else if (action === 'pause') await cluster.pause();
    else if (operation === 'kill') await cluster.kill(node);
    else if (operation === 'start') await cluster.start(node);
    else if (operation.endsWith(' &')) await cluster.begin(node, operation.slice(0, -2));
    else {
      if (operation !== 'wait') await cluster.begin(node, operation);
      const seen = await cluster.result(node);
      if (!results.split(' | ').includes(seen)) return { step, number: index + 1, seen };
    }
  }
  return undefined;
}
