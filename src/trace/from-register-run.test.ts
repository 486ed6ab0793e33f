import { expect, it } from 'vitest';
import { REGISTER_MUTANTS, registerWith } from '../../model/mutants/register-mutants.js';
import { register } from '../../model/register.js';
import {
  type Action,
  type Synod,
  type Transition,
  initialCluster,
  take,
} from '../../model/synod.js';
import { check, traceOfRun as publicTraceOfRun } from '../index.js';
import { describeCheck } from '../report/check/check-report.js';
import { traceIn } from '../testing/stored.nodejs.js';
import { traceOfExploredRun } from './from-explored.js';
import { traceOfRun } from './from-run.js';
import { writeTrace } from './write.js';

/** Checks a run of one acceptor, in which each ballot updates the value of its origin. */
function checkUpdates(protocol: Synod, origins: readonly number[], toTrace = traceOfExploredRun) {
  const actions = origins.flatMap((value, index): Action[] => [
    { kind: 'prepare', ballot: index + 1 },
    { kind: 'promise', ballot: index + 1, acceptor: 0 },
    { kind: 'accept', ballot: index + 1, value },
    { kind: 'vote', ballot: index + 1, acceptor: 0, value },
  ]);
  const start = initialCluster(protocol);
  const transitions: Transition[] = [];
  for (const action of actions)
    transitions.push(take(protocol, transitions.at(-1)?.next ?? start, action));
  const [header, ...events] = toTrace(protocol, { start, transitions });
  return check(traceIn(writeTrace(header, events)));
}

const NOT_LINEARIZABLE = { verdict: 'unsafe', first: { rule: 'linearizable' } };

it('shows an update of an outdated value [linearizable]', () => {
  expect(checkUpdates(register(1, 3), [0, 1, 2]).verdict).toBe('conforms');
  expect(checkUpdates(register(1, 3), [0, 1, 1])).toMatchObject(NOT_LINEARIZABLE);
});

it('shows it through the library too [linearizable]', () =>
  expect(checkUpdates(register(1, 3), [0, 1, 1], publicTraceOfRun)).toMatchObject(
    NOT_LINEARIZABLE,
  ));

it('shows an update that is applied twice [linearizable]', () => {
  const mutant = REGISTER_MUTANTS.find(({ id }) => id === 'C1')!;
  expect(checkUpdates(registerWith(mutant, 1, 2), [0]).verdict).toBe('conforms');
  expect(checkUpdates(registerWith(mutant, 1, 2), [0, 1])).toMatchObject(NOT_LINEARIZABLE);
});

it('says that the new values were not checked only if a pass has no clients', () => {
  const reportOf = (toTrace: typeof traceOfRun): string =>
    describeCheck(checkUpdates(register(1, 2), [0, 1], toTrace)).join('\n');
  expect(reportOf(traceOfRun)).toContain('new values were not checked');
  expect(reportOf(traceOfExploredRun)).not.toContain('new values were not checked');
});
