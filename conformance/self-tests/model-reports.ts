/** Explores a node model, and returns its text report, its JSON and what the page reads of that. */

import type { Protocol } from '../../model/protocol.js';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { exploreJson } from '../../src/report/explore/explore-json.js';
import { describeExploration } from '../../src/report/explore/explore-text.js';
import { moduleModel } from '../../src/report/explore/general/module-report.js';
import { withStuckStates } from '../../src/report/explore/general/recovery-report.js';
import { loadModelRuns } from '../../src/web/playback/model-file.js';

export function reportsOf<S, A>(
  protocol: Protocol<S, A>,
  exhaust = false,
): { text: string; json: object; page: string } {
  const model = withStuckStates(moduleModel(protocol, 'model.ts', {}));
  const result = exploreProtocol(protocol, { watchesFields: true, exhaust });
  const report = { model, seconds: 0, result };
  const json = exploreJson(report);
  const bytes = new TextEncoder().encode(JSON.stringify(json));
  const text = describeExploration(report).join(' ').replaceAll(/\s+/g, ' ');
  return { text, json, page: JSON.stringify(loadModelRuns([{ name: 'report.json', bytes }])) };
}
