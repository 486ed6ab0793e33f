/** Keeps progress visible within a run, which can take minutes on slow nodes. */

import { plural } from '../../base/base.js';
import { type NodeHosts, delegateTo } from './run/hosts.js';

const MAX_SILENT_MS = 1000;

export class StepProgress {
  private activity = 'starting the nodes';
  private stepCount = 0;
  private shownAtMs = performance.now();

  constructor(
    private readonly progress: ((text: string) => void) | undefined,
    private readonly onStep: () => void = () => undefined,
  ) {}

  readonly show = (activity: string): void => {
    [this.activity, this.stepCount, this.shownAtMs] = [activity, 0, performance.now()];
    this.progress?.(activity);
  };

  /** Returns the same nodes, whose steps repeat the latest activity. */
  watch(hosts: NodeHosts): NodeHosts {
    return {
      ...delegateTo(hosts),
      callNode: (node, body) => {
        this.countStep();
        return hosts.callNode(node, body);
      },
    };
  }

  private countStep(): void {
    this.stepCount++;
    this.onStep();
    if (performance.now() - this.shownAtMs < MAX_SILENT_MS) return;
    this.shownAtMs = performance.now();
    this.progress?.(`${this.activity} (${plural(this.stepCount, 'step')})`);
  }
}
