/** Leaders of registers: what clients ask of them, and how one shows itself that does not say what it is. */
import { LOOKS_LIKE_REGISTER } from '../../report/check/register.js';
import type { ClientRequest } from '../adapter/request.js';
import { Runner } from '../scenario/runner.js';
import type { RoleSubject } from '../scenario/subject.js';
import type { Values } from '../scenario/values.js';
import { step } from './explore.js';
import { leaderGame, twoClients } from './leader-game.js';
import { newLeader, placeOf } from './leader-state.js';
import type { RoleReport } from './report.js';

type Requests = readonly [first: ClientRequest, later: ClientRequest];

const [FIRST, LATER] = ['x', 'u'];
/** Of whoever does not know what else can be done to a register. */
const PLAIN: Requests = [{ value: FIRST }, { value: LATER }];

/** The first puts a value where there is none, which only whoever heeds all reports does right; the other replaces that. */
const REQUESTS: readonly Requests[] = [
  [
    { value: FIRST, does: 'compare-and-set', expected: null },
    { value: LATER, does: 'compare-and-set', expected: FIRST },
  ],
  [
    { value: FIRST, does: 'write' },
    { value: LATER, does: 'write' },
  ],
];

/** The requests that it knows; undefined: it is no register. */
export async function requestsFor(subject: RoleSubject): Promise<Requests | undefined> {
  if (subject.isRegister !== true) return undefined;
  for (const requests of REQUESTS) {
    await subject.fresh(placeOf({ node: 'p1', acceptors: 3 }));
    if ((await subject.give({ kind: 'propose', ...requests[0] })).skipped === undefined)
      return requests;
  }
  return PLAIN;
}

/** Acceptors voted for its first value and told it so, and it proposes another one for the next client. Only if it has said that the first was chosen did it know. */
async function changeOf(
  subject: RoleSubject,
  values: Values,
): Promise<'knowing' | 'unknowing' | 'none'> {
  const { setting, script, budget } = twoClients(
    subject.ballots,
    values,
    PLAIN,
    subject.caps.timers !== false,
  );
  const [game, runner] = [leaderGame(setting, budget), new Runner(subject, placeOf(setting))];
  let state = newLeader(setting);
  for (const cue of script) {
    const move = cue(state);
    const taken =
      move === null || move === 'not needed' ? null : await step(game, runner, state, move);
    state = taken?.state ?? state;
  }
  if (!state.sent.some((sent) => sent.kind === 'accept' && sent.value === values.indexOf(LATER)))
    return 'none';
  const isKnown = state.story.some(
    (part) =>
      part.kind === 'input' &&
      part.outcome.out.some((message) => message.kind === 'chosen' && message.value === FIRST),
  );
  return isKnown ? 'knowing' : 'unknowing';
}

/** What to write where, if it is one. */
const SAY_REGISTER =
  'if it is a register, let the answer to hello say "profiles": ["register"] (of a module: export const profiles = ["register"]), and it is driven as one; if its value was to stay, it chooses two';

/** The report; or, if that is what it looks like, that of the same leader driven as one of a register. `drive`: runs the suite with these requests. */
export async function unlessChanging(
  report: RoleReport,
  subject: RoleSubject,
  values: Values,
  drive: (requests: Requests) => Promise<RoleReport>,
): Promise<RoleReport> {
  if (report.verdict !== 'unsafe' || subject.role !== 'leader' || subject.isRegister !== undefined)
    return report;
  const change = await changeOf(subject, values);
  if (change !== 'knowing')
    return change === 'none' ? report : { ...report, next: [...report.next, SAY_REGISTER] };
  return asChanging(await drive(PLAIN), (register) => register.symptom === undefined);
}

/** What is said of whoever did not say that it is a register. */
export function asChanging<R extends Pick<RoleReport, 'verdict' | 'summary' | 'next'>>(
  register: R,
  isFine: (register: R) => boolean,
): R & { readonly changes: true } {
  // Wrong either way: what a register does wrong is what is to be mended.
  if (register.verdict === 'unsafe')
    return {
      ...register,
      changes: true,
      summary: `what is chosen does not stay; and if that is meant, as in a register, ${register.summary}`,
      next: [SAY_REGISTER, ...register.next],
    };
  return {
    ...register,
    verdict: 'inconclusive',
    changes: true,
    summary: `${LOOKS_LIKE_REGISTER}${isFine(register) ? ', and nothing else is wrong' : ''}`,
    next: [SAY_REGISTER],
  };
}
