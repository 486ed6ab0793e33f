/** The story of a run of the model. */
import { includesQuorum, setOf } from '../../../model/quorum.js';
import type { AcceptorSet } from '../../../model/quorum.js';
import type { Synod, Transition } from '../../../model/synod.js';
import { proposalContext } from '../../../model/synod.js';
import type { Names, Reply } from '../../../model/words.js';
import { stepsOf } from '../../report/text/run.js';
import type { Act } from '../run/act.js';
import { showAct } from '../run/act.js';
import { leaderName, leaderOf, namesIn } from '../run/config.js';
import type { Config } from '../run/config.js';
import { lostBy, restartText } from '../run/restart-text.js';
import type { Played, Run, Taken } from '../run/run.js';
import { clusterAt, play } from '../run/run.js';
import type { Lane, Row, Shape, Story } from './story.js';
import { NOTHING_SAID } from './story.js';
import { firstBreaks } from '../run/verdicts.js';

const stories = new WeakMap<Run, Story>();

/** The same run is told once. */
export function storyOf(run: Run): Story {
  const known = stories.get(run);
  if (known !== undefined) return known;
  const played = play(run);
  const names = namesIn(run.config);
  const breaks = firstBreaks(played);
  const senders = new Senders();
  const rows = played.steps.map((step, at): Row => ({
    ...rowOf(played, step, run.config, names),
    from: senders.next(played.protocol, step, at),
    breaks: breaks.get(at + 1) ?? [],
  }));
  const story: Story = {
    protocol: played.protocol,
    names,
    lanes: lanesOf(run.config, names),
    rows,
    start: run.config.origin === undefined ? NOTHING_SAID : `as after ${run.config.origin.title}`,
    brokenAtStart: [...(run.config.origin?.broken ?? []), ...(breaks.get(0) ?? [])],
    clusterAt: (cursor) => clusterAt(played, cursor),
  };
  stories.set(run, story);
  return story;
}

function lanesOf(config: Config, names: Names): Lane[] {
  const lanes = (count: number, role: Lane['role'], name: (index: number) => string): Lane[] =>
    Array.from({ length: count }, (_, index) => ({ id: name(index), role }));
  return [
    ...lanes(config.leaders, 'leader', (leader) => leaderName(config, leader)),
    ...lanes(config.acceptors, 'acceptor', names.acceptor),
  ];
}

function rowOf(
  { protocol }: Played,
  step: Taken,
  config: Config,
  names: Names,
): Omit<Row, 'from' | 'breaks'> {
  const { act, transition, before } = step;
  const target = act.kind === 'lose' ? act.delivery : act;
  const place =
    'acceptor' in target ? config.leaders + target.acceptor : leaderOf(config, target.ballot);
  const known = {
    lane: place,
    ballot: 'ballot' in target ? target.ballot : null,
    value: 'value' in target ? target.value : null,
    shape: shapeOf(act, transition),
  };
  if (transition === null) {
    const detail = 'is lost; it can be sent again';
    return {
      ...known,
      head: showAct(target, names),
      detail,
      sentence: `${showAct(target, names)} ${detail}`,
      news: [],
    };
  }
  const [told] = stepsOf(protocol, { start: before, transitions: [transition] }, names);
  const more = ownStepText(step, names);
  const detail = more === '' ? detailOf(transition, names) : more;
  // In a log one promise can report more votes than there is room for.
  if (transition.replies.length > 1)
    return {
      ...known,
      head: showAct(act, names),
      detail,
      sentence: `${showAct(act, names)}: ${detail}`,
      news: told!.news,
    };
  return {
    ...known,
    head: showAct(act, names),
    detail,
    sentence: `${told!.text.replaceAll(' -> ', ' → ')}${more === '' ? '' : `, ${more}`}`,
    news: told!.news,
  };
}

/** What an acceptor has afterwards that did something by itself; empty if that says nothing. */
function ownStepText({ act, before, after, transition }: Taken, names: Names): string {
  if (
    (act.kind !== 'crash' && act.kind !== 'act' && act.kind !== 'learn') ||
    transition!.replies.length > 0
  )
    return '';
  const [one, other] = [before, after].map(({ acceptors }) => acceptors[act.acceptor]!.state);
  if (act.kind === 'crash') return restartText(one, other, names);
  const lost = lostBy(one, other, names);
  return lost ? `goes on ${lost}` : '';
}

/** What comes of a message. */
function detailOf(transition: Transition, names: Names): string {
  const { action } = transition;
  if (action.kind === 'prepare') return 'opens the ballot';
  if (action.kind === 'accept') return `proposes ${names.value(action.value)}`;
  if (action.kind === 'learn') return 'knows that it is chosen';
  // In a log one promise reports several votes.
  const texts = transition.replies.map((reply, at) =>
    answerText(reply, names).replace(at > 0 ? /^promises .*, had/ : '', ''),
  );
  // Of votes in one ballot it is said once: there is little room.
  return (
    texts
      .map((text, at) =>
        texts[at + 1]?.endsWith(/ in \S+$/.exec(text)?.[0] ?? '-') === true
          ? text.replace(/ in \S+$/, '')
          : text,
      )
      .join(',') || 'no answer'
  );
}

/** As short as a row of the list asks for; the sentence of the step says it in full. */
function answerText(reply: Reply, { ballot, value }: Names): string {
  switch (reply.kind) {
    case 'promise':
      return `promises ${ballot(reply.ballot)}, ${reply.vote === null ? 'no vote' : `had ${value(reply.vote.value)} in ${ballot(reply.vote.ballot)}`}`;
    case 'accepted':
      return `votes for ${value(reply.value)} in ${ballot(reply.ballot)}`;
    case 'nack':
      return 'refuses';
  }
}

const SHAPES: Readonly<Record<Exclude<Act['kind'], 'lose'>, Shape>> = {
  prepare: 'prepare',
  promise: 'promise',
  accept: 'accept',
  vote: 'vote',
  crash: 'crash',
  act: 'act',
  learn: 'other',
};

function shapeOf(act: Act, transition: Transition | null): Shape {
  if (act.kind === 'lose') return 'loss';
  if (transition!.replies.some((reply) => reply.kind === 'nack')) return 'refusal';
  if (act.kind === 'act' && transition!.replies.some((reply) => reply.kind === 'accepted'))
    return 'vote';
  return SHAPES[act.kind];
}

/** An answer of an acceptor that a leader may count. */
interface Answer {
  readonly at: number;
  readonly acceptor: number;
  readonly ballot: number;
}

/** Where the messages were sent that a step follows from. */
class Senders {
  private readonly sent = new Map<string, number>();
  private readonly answers: Answer[] = [];

  next(protocol: Synod, { act, before, transition }: Taken, at: number): number[] {
    const from = this.causes(protocol, act, before);
    if (act.kind === 'prepare' || act.kind === 'accept') {
      const key = showAct(act);
      if (!this.sent.has(key)) this.sent.set(key, at);
    }
    if ('acceptor' in act)
      for (const reply of transition!.replies)
        if (reply.kind !== 'accepted')
          this.answers.push({ at, acceptor: act.acceptor, ballot: reply.ballot });
    return from;
  }

  private causes(protocol: Synod, act: Act, before: Taken['before']): number[] {
    const target = act.kind === 'lose' ? act.delivery : act;
    if (target.kind === 'promise')
      return this.where(showAct({ kind: 'prepare', ballot: target.ballot }));
    if (target.kind === 'vote')
      return this.where(showAct({ kind: 'accept', ballot: target.ballot, value: target.value }));
    if (target.kind !== 'accept') return [];
    const { heard } = proposalContext(protocol, before, target);
    const counted = heard.flatMap((promises, acceptor) =>
      promises.length === 0 ? [] : (this.answerOf(acceptor, target.ballot) ?? []),
    );
    return enough(counted, protocol.quorums.phase1);
  }

  private where(message: string): number[] {
    const at = this.sent.get(message);
    return at === undefined ? [] : [at];
  }

  /** The acceptor's first answer in the ballot, or, for leaders that count others, its last in any. */
  private answerOf(acceptor: number, ballot: number): Answer | undefined {
    const all = this.answers.filter((answer) => answer.acceptor === acceptor);
    return all.find((answer) => answer.ballot === ballot) ?? all.at(-1);
  }
}

/** Of the answers those that came first and are a quorum; all if they are none. */
function enough(answers: readonly Answer[], quorums: readonly AcceptorSet[]): number[] {
  const ordered = [...answers].sort((one, other) => one.at - other.at);
  const size = ordered.findIndex((_, last) =>
    includesQuorum(quorums, setOf(ordered.slice(0, last + 1).map(({ acceptor }) => acceptor))),
  );
  return (size < 0 ? ordered : ordered.slice(0, size + 1)).map(({ at }) => at);
}
