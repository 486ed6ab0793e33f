/** `paxcheck explore` for the protocols that run on the Paxos-specific model checker. */
import type { Mutant } from '../../../model/mutants/mutant.js';
import { modelProfileOf } from '../../../model/profiles.js';
import type { PropertyResult } from '../../engine/engine.js';
import type { ModelConfig } from '../../engine/model-config.js';
import { buildProtocol } from '../../engine/model-config.js';
import type { ExploreReport } from '../../report/explore/explore-report.js';
import { exploreJson, violationId, mainViolationOf } from '../../report/explore/explore-report.js';
import { describeExploration } from '../../report/explore/explore-text.js';
import type { WalkReport } from '../../report/explore/walk-report.js';
import { describeWalk, walkJson, walkViolationOf } from '../../report/explore/walk-report.js';
import { traceOfExploredRun } from '../../trace/from-explored.js';
import { writeTrace } from '../../trace/write.js';
import { exitCodeOf } from '../../base/exit-code.js';
import { runExploration, requireMutant, modelConfigFor, runRandomWalks } from './exploration.js';
import type { ExploreOptions } from './explore-options.js';
import { rejectConflictingOptions } from './option-conflicts.js';
import type { ProtocolName } from './protocols.js';
import { defaultBounds, impliedProtocol, largerBoundsHint, protocolRowOf } from './protocols.js';
import { saveCounterexample } from './save-run.js';
import { textOptionsFor } from './text-options.js';

type PaxosOptions = ExploreOptions & { readonly protocol: ProtocolName };

/**
 * Determines the protocol and the mutant from the options, and fills in default bounds (acceptors,
 * ballots, slots and values).
 */
function resolveModel(options: PaxosOptions): { recipe: ModelConfig; mutant: Mutant | undefined } {
  const protocol = impliedProtocol(options);
  const { profile } = protocolRowOf(protocol);
  const { hasSlots, hasDerivedValues } = modelProfileOf({ profile });
  const mutant = options.mutant === undefined ? undefined : requireMutant(options.mutant, protocol);
  const defaults = defaultBounds(protocol, mutant?.id);
  const ballots = options.ballots ?? defaults.ballots;
  const recipe = modelConfigFor({
    ...options,
    protocol,
    acceptors: options.acceptors ?? defaults.acceptors,
    symmetry: options.symmetry ?? 'full',
    slots: hasSlots
      ? (options.slots ?? Math.max(defaults.slots, (options.window ?? 0) + 1))
      : undefined,
    mutant: mutant?.id,
    ballots,
    values: hasDerivedValues ? ballots : (options.values ?? defaults.values),
  });
  return { recipe, mutant };
}

/** Runs the exhaustive search or the random walks, prints the report and sets the exit code. */
export async function explorePaxos(options: PaxosOptions): Promise<void> {
  rejectConflictingOptions(options);
  const { recipe, mutant } = resolveModel(options);
  const requestedInvariants = options.invariant.length > 0 ? options.invariant : undefined;
  if (options.random !== undefined) {
    await reportRandomWalks(
      runRandomWalks(recipe, mutant, { ...options, random: options.random }),
      requestedInvariants,
      options,
    );
    return;
  }
  if (options.graph !== undefined)
    (await import('./graph-file.js')).saveGraph(
      buildProtocol(recipe),
      options.symmetry ?? 'full',
      options.graph,
      mutant?.id,
    );
  const result = await runExploration(recipe, mutant, options);
  const report = {
    ...result,
    hint: largerBoundsHint(recipe.protocol, mutant?.id, recipe, result.exploration.verdict),
  };
  if (options.trace !== undefined)
    saveCounterexample(
      serializeCounterexample(report, mainViolationOf(report.exploration, requestedInvariants)),
      options.trace,
    );
  console.log(
    options.json
      ? JSON.stringify(exploreJson(report, requestedInvariants))
      : describeExploration(report, textOptionsFor(options, canOpen(report))).join('\n'),
  );
  process.exitCode = exitCodeOf({ verdict: report.exploration.verdict }, options.strict);
  if (options.open === true)
    await showInPage(
      serializeCounterexample(report, mainViolationOf(report.exploration, requestedInvariants)),
    );
}

async function reportRandomWalks(
  report: WalkReport,
  requestedInvariants: readonly string[] | undefined,
  options: PaxosOptions,
): Promise<void> {
  const { trace, json, strict, open } = options;
  const violation = walkViolationOf(report.result, requestedInvariants);
  if (trace !== undefined) saveCounterexample(serializeCounterexample(report, violation), trace);
  console.log(
    json
      ? JSON.stringify(walkJson(report, requestedInvariants))
      : describeWalk(report, textOptionsFor(options, canOpen(report))).join('\n'),
  );
  process.exitCode = exitCodeOf({ verdict: report.result.verdict }, strict);
  if (open === true) await showInPage(serializeCounterexample(report, violation));
}

const canOpen = ({ protocol }: ExploredModel): boolean => !modelProfileOf(protocol).hasFastBallots;

const showInPage = async (trace: string | undefined): Promise<void> =>
  (await import('../terminal/browser.js')).showRunInBrowser('run.ndjson', trace);

type ExploredModel = Pick<ExploreReport, 'protocol' | 'mutant'>;
type Violation = Pick<PropertyResult, 'name' | 'run'> | undefined;

/** Serializes the counterexample as a trace, or returns undefined if there is no violation. */
function serializeCounterexample(
  { protocol, mutant }: ExploredModel,
  violation: Violation,
): string | undefined {
  if (violation?.run === undefined) return undefined;
  const [header, ...events] = traceOfExploredRun(protocol, violation.run, {
    id: violationId({ protocol, mutant }, violation),
  });
  return writeTrace(header, events);
}
