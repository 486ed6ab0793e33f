/** Says in a few words what a row of the ballot table has chosen, or still may. */

import { type Names, showValueOf } from '../../../model/types.js';
import { REGISTER_NAMES } from '../run/config.js';
import {
  type BallotRow,
  type BallotTable,
  type ValueOutlook,
  hasDisagreement,
} from './ballot-table.js';

export interface Remark {
  readonly text: string;
  readonly kind: 'chosen' | 'harmful' | 'plain';
}

function describeChoice(row: BallotRow, table: BallotTable, names: Names): Remark {
  const { ballot, chosen } = row;
  const values = chosen.map((value) => showValueOf({ ballot, value }, names)).join(' and ');
  if (table.lostUpdateBallot === ballot)
    return {
      text: `v${ballot} ${chosen.length > 0 ? 'is chosen, but' : 'was read, but is'} lost`,
      kind: 'harmful',
    };
  const conflicts = table.isLog
    ? chosen.length > 1
    : names !== REGISTER_NAMES && hasDisagreement(table);
  return {
    text: `${values} ${chosen.length > 1 ? 'are' : 'is'} chosen`,
    kind: conflicts ? 'harmful' : 'chosen',
  };
}

/** "May" means that the protocol allows it. A faulty node can still get another value chosen. */
function describeOutlooks({ ballot, valueOutlooks }: BallotRow, names: Names): Remark {
  const nameOf = ({ value }: ValueOutlook): string => showValueOf({ ballot, value }, names);
  const harmful = valueOutlooks.find(({ kind }) => kind === 'second');
  if (harmful !== undefined) {
    const { losesUpdateOf } = harmful;
    const harm = losesUpdateOf === undefined ? 'can be chosen too' : `would lose v${losesUpdateOf}`;
    return { text: `${nameOf(harmful)} ${harm}`, kind: 'harmful' };
  }
  const possible = valueOutlooks.filter(({ kind }) => kind === 'possible');
  if (possible.length === 0) return { text: 'nothing may be chosen', kind: 'plain' };
  if (possible.length === 1)
    return { text: `only ${nameOf(possible[0]!)} may be chosen`, kind: 'plain' };
  if (possible.length > 2 && possible.length === valueOutlooks.length)
    return { text: 'any value may be chosen', kind: 'plain' };
  const text =
    names === REGISTER_NAMES
      ? `v${ballot} may build on ${possible.map(({ value }) => `v${value}`).join(' or ')}`
      : `${possible.map(nameOf).join(' or ')} may be chosen`;
  return { text, kind: 'plain' };
}

/** `hidesOutlook` is set while the reasoning would give away a lesson's answer. */
export function remarkOf(
  row: BallotRow,
  table: BallotTable,
  names: Names,
  hidesOutlook: boolean,
): Remark {
  if (row.chosen.length > 0 || table.lostUpdateBallot === row.ballot)
    return describeChoice(row, table, names);
  if (hidesOutlook || row.valueOutlooks.length === 0) return { text: '', kind: 'plain' };
  return describeOutlooks(row, names);
}
