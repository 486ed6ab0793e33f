/** In the page in place of what it never needs, and of what is only quicker than something else that it has: the same comes of it. See .ci/page.mjs. */
import type { Synod } from '../../model/synod.js';
import { traceError } from '../trace/parse/errors.js';

export const sheetsOf = (): null => null;

export const NOT_REDUCIBLE: ReadonlySet<string> = new Set();

/** Never used, as there are no sheets, and nobody asks for a reduction. */
export const [Sweep, allPrepared, knowsLearner, prepareTakesNothing, reductionOf] = [
  null,
  null,
  null,
  null,
  null,
];

/** What registers must keep is asked as the model has it. */
export const OF_REGISTERS: readonly never[] = [];

/** Its leaders are those of the catalogue, and values of a register are ballots. */
export const treatsValuesAlike = ({ profile }: Pick<Synod, 'profile'>): boolean =>
  profile !== 'register';

/** Logs that are adopted as a whole: the stage has no place for them. */
export const OF_WHOLE_LOGS: readonly never[] = [];
export const [
  checkStamp,
  checkWhole,
  wholeLogProfile,
  findingsOfWhole,
  describeWholeCost,
  wholeCostJson,
  stepsOfCost,
  lossText,
  NO_COST,
] = [() => undefined, null, null, null, null, null, null, null, null];

/** Of a header. */
export function withDefaults<T extends { readonly profile?: unknown }>(header: T): T {
  const other =
    header.profile === 'whole-log'
      ? 'logs that are adopted as a whole'
      : header.profile === 'fast'
        ? 'ballots in which clients propose'
        : undefined;
  if (other !== undefined)
    throw traceError(
      'UNSUPPORTED',
      { file: '', field: 'profile' },
      { expected: 'decisions, slot by slot', got: other, hint: '"paxcheck check" judges them' },
    );
  return header;
}

/** Fast ballots: whoever asks is told that there are none. */
export const isFast = (): boolean => false;
export const [checkFastQuorums, refuseAny, fastProfile] = [() => undefined, () => undefined, null];
export const fastQuorumsIntersect = {};
export const quorumsOfStage = <Q>(quorums: Q): Q => quorums;
export const withAny = <V>(seen: V): V => seen;
export const [checkTold, fastNames, fastAcceptor, fastLeader, lenientFastLeader] = [
  null,
  null,
  null,
  null,
  null,
];

/** Takes no line: all are read as those that are not plain. */
export class QuickLines {
  next = 0;

  read(): null {
    return null;
  }
}

/** Takes no line either, and so has nothing to learn. */
export class AlikeEvents {
  readonly skip = (): null => null;
  readonly learn = (): void => undefined;
}
