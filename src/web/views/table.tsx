/** The ballot table, with what the current step is about. */
import { REGISTER_NAMES } from '../../../model/register.js';
import type { Names } from '../../../model/words.js';
import type { Focus } from '../playback/focus.js';
import { ValueChip } from '../diagram/glyph.js';
import type { BallotRow, BallotTable, Cell, Outlook } from '../playback/table.js';
import { cellKey, isSplit as isSplitIn } from '../playback/table.js';

const MARK_WORDS = {
  answer: '☚ here',
  here: 'now',
  counted: 'counted',
  deciding: 'reported',
  wrong: 'left out',
} as const;

/** Ballots by values that have room with all their words. */
const MOST = 8;

interface TableProps {
  readonly table: BallotTable;
  readonly focus: Focus;
  readonly names: Names;
}

export function BallotTableView({ table, focus, names }: TableProps) {
  const isSplit = names === REGISTER_NAMES ? table.lost !== undefined : isSplitIn(table);
  const isMany = table.rows.length * Math.max(2, table.rows[0]?.outlooks.length ?? 0) > MOST;
  return (
    <section class="table-panel" aria-label="Ballot table" tabIndex={0}>
      <table
        class={`ballots${isMany ? ' many' : ''}${table.isLog ? ' slots' : ''}${names === REGISTER_NAMES ? ' register' : ''}`}
      >
        <thead>
          <tr>
            <th scope="col" class="of-ballots">
              {table.isLog ? 'slot' : 'ballot'}
            </th>
            {table.at.map((at, acceptor) => (
              <th scope="col" key={acceptor}>
                {names.acceptor(acceptor)}
                <span class="at">{at === 0 ? '' : `at ${names.ballot(at)}`}</span>
              </th>
            ))}
            <th scope="col" class="of-values">
              can be chosen<span class="at">if all keep the rules</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {table.rows.map((row) => (
            <BallotLine
              key={row.ballot}
              row={row}
              table={table}
              focus={focus}
              names={names}
              isSplit={isSplit && row.chosen.length > (table.isLog ? 1 : 0)}
            />
          ))}
        </tbody>
      </table>
    </section>
  );
}

function BallotLine({
  row,
  table,
  focus,
  names,
  isSplit,
}: {
  readonly row: BallotRow;
  readonly table: BallotTable;
  readonly focus: Focus;
  readonly names: Names;
  readonly isSplit: boolean;
}) {
  return (
    <tr class={isSplit ? 'split' : ''}>
      <th scope="row">
        {names.ballot(row.ballot)}
        <span class="at">
          {row.proposed.length > 0 &&
            (names === REGISTER_NAMES ? (
              <>
                <span class="wide">makes </span>v{row.ballot}
              </>
            ) : (
              `for ${row.proposed.map(names.value).join(', ')}`
            ))}
        </span>
      </th>
      {row.cells.map((cell, acceptor) => (
        <CellView
          key={acceptor}
          cell={cell}
          ballot={row.ballot}
          mark={focus.cells.get(cellKey(acceptor, row.ballot))}
          names={names}
          isMixed={row.proposed.length > 1 && cell.kind === 'voted'}
        />
      ))}
      <td class="outlooks">
        {row.outlooks.map((outlook) => (
          <OutlookView
            key={outlook.value}
            outlook={outlook}
            row={row}
            table={table}
            names={names}
          />
        ))}
      </td>
    </tr>
  );
}

/** A value, and in two or three words what can become of it in the ballot. */
function OutlookView({
  outlook,
  row,
  table,
  names,
}: {
  readonly outlook: Outlook;
  readonly row: BallotRow;
  readonly table: BallotTable;
  readonly names: Names;
}) {
  const { value, kind } = outlook;
  const words = wordsFor(outlook, row, table, names);
  // A long value leaves no room for a reason that names another.
  const isLong =
    [...row.proposed, value].some((one) => names.value(one).length > 4) &&
    words.startsWith('no: ') &&
    words !== TOO_LATE;
  return (
    <span class={`outlook ${kind}`}>
      <ValueChip value={value} ballot={row.ballot} names={names} />{' '}
      <span class="because" {...(isLong && { title: words })}>
        {isLong ? 'no' : words}
      </span>
    </span>
  );
}

const TOO_LATE = 'no: too late';

function wordsFor(
  { value, kind, obstacle, loses }: Outlook,
  { proposed }: BallotRow,
  { chosen, isLog }: BallotTable,
  names: Names,
): string {
  if (kind === 'chosen') return 'is chosen';
  if (kind === 'second') return loses === undefined ? 'can be, too!' : `loses v${loses}!`;
  // In a slot each ballot has a reason of its own.
  if (isLog && obstacle !== null) return 'no';
  const other = names === REGISTER_NAMES ? undefined : chosen.find((one) => one !== value);
  switch (obstacle) {
    case null:
      return 'yes';
    case 'otherProposed':
      return `no: it is for ${proposed.map(names.value).join(', ')}`;
    case 'otherReported':
      return other === undefined
        ? 'no: another is reported'
        : `no: ${names.value(other)} is chosen`;
    case 'tooFewVotes':
    case 'tooFewPromises':
      return TOO_LATE;
  }
}

interface CellProps {
  readonly cell: Cell;
  readonly ballot: number;
  readonly mark: keyof typeof MARK_WORDS | undefined;
  readonly names: Names;
  readonly isMixed: boolean;
}

function CellView({ cell, ballot, mark, names, isMixed }: CellProps) {
  const isWrong = cell.isLate || isMixed || cell.values.length > 1;
  return (
    <td
      class={`cell ${cell.kind}${mark === undefined ? '' : ` mark-${mark}`}${isWrong ? ' odd' : ''}`}
    >
      {cell.kind === 'voted'
        ? cell.values.map((value) => (
            <ValueChip key={value} value={value} ballot={ballot} names={names} />
          ))
        : cell.kind}
      <span class="mark">
        {mark !== undefined
          ? MARK_WORDS[mark]
          : cell.isLate
            ? 'too late'
            : cell.votedIn !== undefined
              ? `in ${cell.votedIn}`
              : ''}
      </span>
    </td>
  );
}
