/** The part of the text report that shows a violation: operations, faults and messages. */

import { count } from '../../../base/base.js';
import { truncateText } from '../../../base/truncate-text.js';
import { indent } from '../../../report/text/lines.js';
import { integerField, isClient } from '../suspect-messages.js';
import type { MaelstromMessage, MaelstromViolation } from '../types.js';
import { type Explanation, explainViolation } from './explain.js';
import { alignColumns, formatOutcome, formatPeriod, formatRequest, formatTime } from './phrases.js';

/** The number of ordinary messages between nodes that the report shows without `verbose`. */
const MAX_SHOWN_NODE_MESSAGES = 8;
const MAX_SHOWN_MESSAGE_LENGTH = 100;
/** Leaves room for the votes that a promise reports. */
const MAX_SHOWN_SUSPECT_LENGTH = 200;

function operationLines({ operations, impossible, sentences }: Explanation): string[] {
  const rows = operations.map((operation, index) => [
    `${operation === impossible ? '>' : ' '} ${index + 1}.`,
    formatPeriod(operation),
    `${operation.client} at ${operation.node}`,
    formatRequest(operation),
    formatOutcome(operation),
    `(history line ${operation.line})`,
  ]);
  return [...alignColumns(rows), ...sentences];
}

function faultLines({ faults }: MaelstromViolation, { operations }: Explanation): string[] {
  if (faults.length === 0) return ['Faults: none had been injected into this cluster.'];
  const firstStartMs = operations[0]!.startMs;
  const wasAnyActive = faults.some(({ endMs }) => endMs === null || endMs >= firstStartMs);
  return [
    wasAnyActive ? 'Faults active then:' : 'No fault was active then. The last one before:',
    ...indent(
      alignColumns(faults.map((fault) => [formatPeriod(fault), fault.kind, fault.description])),
    ),
  ];
}

/** Returns the violation's operations with their explanation, and the faults. */
export function describeViolation(violation: MaelstromViolation): string[] {
  const explanation = explainViolation(violation);
  return [...operationLines(explanation), '', ...faultLines(violation, explanation)];
}

const isSuspect = ({ delayMs, phase1Reply }: MaelstromMessage): boolean =>
  delayMs !== undefined || phase1Reply === true;

/** Returns true for a request or a reply of one of the violation's operations. */
export const belongsToOperations = (
  { operations }: MaelstromViolation,
  message: MaelstromMessage,
): boolean =>
  operations.some(
    ({ client, messageId }) =>
      (message.from === client && integerField(message.text, 'msg_id') === String(messageId)) ||
      (message.to === client && integerField(message.text, 'in_reply_to') === String(messageId)),
  );

function isReplyTo(request: MaelstromMessage, message: MaelstromMessage): boolean {
  const requestId = integerField(request.text, 'msg_id');
  return (
    message.from === request.to &&
    requestId !== undefined &&
    integerField(message.text, 'in_reply_to') === requestId
  );
}

/**
 * Selects the requests and replies of the operations, and the last messages that the node with the
 * impossible reply exchanged with other nodes and services before that reply. If some of those
 * messages name the key, only they and their replies are selected. Late messages and phase 1
 * replies are selected whichever nodes exchanged them.
 */
function selectMessages(violation: MaelstromViolation): MaelstromMessage[] {
  const { node, endMs } = violation.operations.at(-1)!;
  const nodeMessages = violation.messages
    .filter(({ from, to }) => (from === node || to === node) && !isClient(from) && !isClient(to))
    .filter(({ timeMs }) => timeMs <= (endMs ?? Infinity));
  const keyRequests = nodeMessages.filter(
    (message) => integerField(message.text, 'key') === String(violation.key),
  );
  const keyMessages = nodeMessages.filter((message) =>
    keyRequests.some((request) => request === message || isReplyTo(request, message)),
  );
  const selected = (keyMessages.length > 0 ? keyMessages : nodeMessages).slice(
    -MAX_SHOWN_NODE_MESSAGES,
  );
  return violation.messages.filter(
    (message) =>
      isSuspect(message) || selected.includes(message) || belongsToOperations(violation, message),
  );
}

const describeDelivery = ({ fate, delayMs, phase1Reply }: MaelstromMessage): string =>
  [
    fate !== 'delivered' && fate,
    phase1Reply === true && 'phase 1',
    delayMs !== undefined && `${count(delayMs)} ms late`,
  ]
    .filter((note) => note !== false)
    .join(', ');

export function describeMessages(violation: MaelstromViolation, verbose: boolean): string[] {
  const shown = verbose ? violation.messages : selectMessages(violation);
  if (shown.length === 0) return [];
  const rows = shown.map((message) => [
    formatTime(message.timeMs),
    `${message.from} -> ${message.to}`,
    describeDelivery(message),
    verbose
      ? message.text
      : truncateText(
          message.text,
          isSuspect(message) ? MAX_SHOWN_SUSPECT_LENGTH : MAX_SHOWN_MESSAGE_LENGTH,
        ),
  ]);
  const hiddenCount = violation.messages.length - shown.length;
  return [
    '',
    'Messages around these operations:',
    ...indent(alignColumns(rows)),
    ...(hiddenCount === 0
      ? []
      : indent([`${count(hiddenCount)} more in the HTML report, or with --verbose.`])),
  ];
}
