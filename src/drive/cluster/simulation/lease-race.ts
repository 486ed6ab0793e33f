/**
 * Lets a rival take over at the last moment of a leader's lease. Two leases may overlap only between
 * two timers, or only for a candidate that has missed the last renewal, so other runs seldom see it.
 * Reads tell how long the lease lasts, whatever its messages mean.
 */
import type { Stage } from './stage.js';
import { ALL_WAVES } from './waves.js';

const TAKEOVERS_PER_RUN = 3;

/** Leases are first measured on this coarse scale, from 8 ms to 40 s, and then in finer steps. */
const GROWTH = 1.5;
const COARSE_TIMES_MS = Array.from({ length: 22 }, (_, index) => 8 * GROWTH ** index);
const FINE_STEPS = 16;

const TAKEOVER_CHOICES = {
  /** A candidate's first ballots may be too low. */
  campaigns: [1, 1, 3],
  /** How long the replies to the last renewal take, as a share of the lease. */
  delay: [0, 0, 0, 0.5, 0.9],
  /** The share of the lease that passes. The takeover needs a little time itself. */
  wait: [0.99, 0.97, 0.9],
  rebootRate: [0, 0, 1],
};

export async function raceLease(stage: Stage): Promise<void> {
  const { clocks, membership } = stage.network.cluster;
  const slowestFirst = stage
    .allBut()
    .filter((node) => membership.isMember(node))
    .sort((a, b) => clocks!.get(a)!.rate - clocks!.get(b)!.rate);
  const race = new LeaseRace(
    stage,
    await stage.serve(await stage.elect(slowestFirst), stage.nodes),
  );
  const coarseMs = await race.measure(COARSE_TIMES_MS);
  if (coarseMs === undefined || slowestFirst.length < 3) return;
  const stepMs = ((GROWTH - 1) * coarseMs) / FINE_STEPS;
  const fineMs = await race.measure(
    Array.from({ length: FINE_STEPS }, (_, index) => coarseMs + index * stepMs),
  );
  for (let count = 0; count < TAKEOVERS_PER_RUN; count++) await race.takeOver(fineMs ?? coarseMs);
}

class LeaseRace {
  constructor(
    private readonly stage: Stage,
    private leader: string,
  ) {}

  /** Returns the last of these times after a renewal at which the leader still answers by itself. */
  async measure(timesMs: readonly number[]): Promise<number | undefined> {
    await this.regainLease(this.stage.nodes);
    let heldMs: number | undefined;
    for (const timeMs of timesMs.map(Math.floor)) {
      await this.wait(timeMs - (heldMs ?? 0));
      if (!(await this.answersAlone())) break;
      heldMs = timeMs;
    }
    return heldMs;
  }

  async takeOver(leaseMs: number): Promise<void> {
    const { stage } = this;
    const { network, waves, random } = stage;
    const { campaigns, delay, wait, rebootRate } = random.pickEach(TAKEOVER_CHOICES);
    const rival = stage.allBut(this.leader)[0]!;
    for (let count = 0; count < campaigns; count++) await waves.waitFor('campaign', rival);
    const requests = stage.intercept(({ from }) => from === rival);

    const group = stage.allBut(rival);
    await this.regainLease(group);
    if (delay > 0) {
      await this.startRenewal();
      await waves.spread(group, 1);
      await this.wait(delay * leaseMs);
      await waves.spread(group, 1);
    }
    const { leader } = this;
    const others = [rival, ...stage.allBut(leader, rival)];
    waves.endLeadership(leader);
    for (const node of others.slice(1))
      if (random.chance(rebootRate) && network.mayCrash()) await network.reboot(node);
    await this.wait(wait * leaseMs);

    waves.nextWave.push(...requests);
    for (const node of [...others, ...others]) {
      await waves.spread(others, ALL_WAVES);
      await network.fireDue(node);
      this.leader = await stage.serve(node, others);
      if (stage.hasCompleted) break;
    }
    await stage.clients.sendRead(leader);
    this.leader = await stage.reunite(stage.hasCompleted ? this.leader : leader);
  }

  /** A leader whose lease has run out may have stepped down. */
  private async regainLease(group: readonly string[]): Promise<void> {
    const { stage } = this;
    await this.startRenewal();
    await stage.waves.spread(group, ALL_WAVES);
    if (await this.answersAlone()) return;
    const electors = [...new Set([this.leader, ...group])];
    this.leader = await stage.serve(await stage.elect(electors), group);
    await this.startRenewal();
    await stage.waves.spread(group, ALL_WAVES);
  }

  /** Some leases are renewed by heartbeats, and others by writes. */
  private async startRenewal(): Promise<void> {
    await this.stage.waves.waitFor('heartbeat', this.leader);
    await this.stage.clients.sendRequestTo(this.leader);
  }

  private async answersAlone(): Promise<boolean> {
    const { events } = this.stage.network.cluster.recorder;
    const { length } = events;
    await this.stage.clients.sendRead(this.leader);
    await this.stage.network.finishWork([this.leader]);
    return events
      .slice(length)
      .some(
        (event) => event.kind === 'returned' || (event.kind === 'read' && event.upto !== undefined),
      );
  }

  private wait(ms: number): Promise<void> {
    return this.stage.network.wait(this.leader, Math.floor(ms));
  }
}
