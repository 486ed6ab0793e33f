/** What a lesson is: a run, and the words that go with it. */
import type { Act } from '../run/act.js';
import { readAct } from '../run/act.js';
import type { Config } from '../run/config.js';
import { DEFAULT_CONFIG, withinLimits } from '../run/config.js';
import type { Run } from '../run/run.js';

/** The cell of the ballot table in which the answer can be seen, after so many steps. */
export interface Reveal {
  readonly step: number;
  readonly acceptor: number;
  readonly ballot: number;
}

/** An answer that one can give to the question, and see what comes of it in the same cluster. */
export interface Try {
  /** As a button has it. */
  readonly says: string;
  /** What happens then, from the question on, with every rule kept; absent where it is what happens in the lesson. */
  readonly acts?: string;
  /** What is to be seen at the end of it. */
  readonly comes?: string;
}

export interface LessonRun {
  /** Where a lesson has several runs: what this one is. */
  readonly label: string;
  readonly config: Partial<Config>;
  /** As in a link, with spaces in between. */
  readonly acts: string;
  /** After so many steps the question is asked. What comes later is not shown before. */
  readonly ask: number;
  readonly tries: readonly Try[];
  readonly reveal: Reveal;
  /** Where they are not those of the lesson. */
  readonly scene?: string;
  readonly question?: string;
  readonly answer?: string;
  /** The states after so many steps are the same, up to the names of ballots: what is in between can go on for ever. */
  readonly cycle?: readonly [from: number, to: number];
}

export interface Lesson {
  readonly title: string;
  /** What is going on; it gives nothing away. */
  readonly scene: string;
  /** To be answered before the answer is shown. */
  readonly question: string;
  readonly answer: string;
  /** Where the rule comes from: a section of "Paxos Made Simple" (Lamport 2001), in our words. */
  readonly source: { readonly section: string; readonly text: string };
  readonly runs: readonly [LessonRun, ...LessonRun[]];
}

export const runOfLesson = ({ config, acts }: LessonRun): Run => ({
  config: withinLimits({ ...DEFAULT_CONFIG, ...config }),
  acts: acts.split(' ').map((text): Act => readAct(text)!),
});

/** The run of the lesson up to the question, and what comes of the answer. */
export function runOfTry(one: LessonRun, { acts }: Try): Run {
  const run = runOfLesson(one);
  if (acts === undefined) return run;
  return {
    config: { ...run.config, mutants: [] },
    acts: [...run.acts.slice(0, one.ask), ...acts.split(' ').map((text): Act => readAct(text)!)],
  };
}
