/**
 * A memoized form of the model's `successors`, for clusters that are decoded from the transition
 * tables and therefore share their acceptor objects. model-steps.test.ts compares the two.
 */

import {
  type Acceptor,
  type Action,
  type Cluster,
  type Synod,
  type Transition,
  actionsOf,
  isEnabled,
  take,
} from '../../../../model/synod.js';

/** The cache of enabled proposals starts again at this size, to bound its memory. */
const MAX_CACHED_GUARDS = 1 << 18;

interface AcceptorCache {
  /** For each ballot, an id of the promises that its leader receives from the acceptor. */
  readonly promiseIds: readonly number[];
  /** The acceptor's next state and its replies, by action. */
  readonly steps: Map<Action, { readonly after: Acceptor } & Pick<Transition, 'replies'>>;
}

export class ModelSteps {
  private readonly prepares: readonly Action[];
  private readonly proposalsByBallot: readonly (readonly Action[])[];
  private readonly acceptorActions: readonly Action[];
  private readonly promiseIds = new Map<string, number>();
  private readonly acceptorCaches = new WeakMap<Acceptor, AcceptorCache>();
  private readonly enabledProposals = new Map<string, readonly Action[]>();
  private readonly deliverableActions = new Map<string, readonly Action[]>();

  constructor(private readonly protocol: Synod) {
    const actions = actionsOf(protocol);
    this.prepares = actions.filter(({ kind }) => kind === 'prepare');
    this.proposalsByBallot = this.prepares.map((_, index) =>
      actions.filter((action) => action.kind === 'accept' && action.ballot === index + 1),
    );
    this.acceptorActions = actions.filter((action) => 'acceptor' in action);
  }

  /** Returns all enabled transitions, including those that change nothing. */
  from(cluster: Cluster): Transition[] {
    const { protocol } = this;
    const caches = cluster.acceptors.map((acceptor) => this.cacheOf(acceptor));
    const transitions = this.prepares.map((action) => take(protocol, cluster, action));
    for (let ballot = 1; ballot <= protocol.ballots; ballot++)
      for (const action of this.proposalsIn(ballot, cluster, caches))
        transitions.push(take(protocol, cluster, action));
    for (const action of this.deliverableIn(cluster))
      if ('acceptor' in action && (action.kind !== 'learn' || isEnabled(protocol, cluster, action)))
        transitions.push(this.acceptorStep(cluster, action, caches[action.acceptor]!));
    return transitions;
  }

  private cacheOf(acceptor: Acceptor): AcceptorCache {
    let cache = this.acceptorCaches.get(acceptor);
    if (cache === undefined) {
      const promiseIds = this.prepares.map((_, index) => {
        const text = JSON.stringify(this.protocol.leader.hears(acceptor.history, index + 1));
        if (!this.promiseIds.has(text)) this.promiseIds.set(text, this.promiseIds.size);
        return this.promiseIds.get(text)!;
      });
      this.acceptorCaches.set(acceptor, (cache = { promiseIds, steps: new Map() }));
    }
    return cache;
  }

  /** A leader's guard sees only its own messages and the promises that it receives. */
  private proposalsIn(
    ballot: number,
    cluster: Cluster,
    caches: readonly AcceptorCache[],
  ): readonly Action[] {
    let key = `${ballot}${cluster.prepares.includes(ballot) ? '+' : '-'}`;
    for (const proposal of cluster.accepts)
      if (proposal.ballot === ballot) key += `${proposal.value},`;
    for (const { promiseIds } of caches) key += ` ${promiseIds[ballot - 1]!}`;
    let actions = this.enabledProposals.get(key);
    if (actions === undefined) {
      actions = this.proposalsByBallot[ballot - 1]!.filter((action) =>
        isEnabled(this.protocol, cluster, action),
      );
      if (this.enabledProposals.size >= MAX_CACHED_GUARDS) this.enabledProposals.clear();
      this.enabledProposals.set(key, actions);
    }
    return actions;
  }

  /** Returns the acceptor actions that the leaders' messages enable, and all learn actions. */
  private deliverableIn(cluster: Cluster): readonly Action[] {
    let key = cluster.prepares.join();
    for (const { ballot, value } of cluster.accepts) key += ` ${ballot}:${value}`;
    let actions = this.deliverableActions.get(key);
    if (actions === undefined) {
      actions = this.acceptorActions.filter(
        (action) => action.kind === 'learn' || isEnabled(this.protocol, cluster, action),
      );
      this.deliverableActions.set(key, actions);
    }
    return actions;
  }

  private acceptorStep(
    cluster: Cluster,
    action: Action & { readonly acceptor: number },
    { steps }: AcceptorCache,
  ): Transition {
    let step = steps.get(action);
    if (step === undefined) {
      const { next, replies } = take(this.protocol, cluster, action);
      steps.set(action, (step = { after: next.acceptors[action.acceptor]!, replies }));
    }
    const acceptors = cluster.acceptors.slice();
    acceptors[action.acceptor] = step.after;
    const { prepares, accepts } = cluster;
    return { action, next: { prepares, accepts, acceptors }, replies: step.replies };
  }
}
