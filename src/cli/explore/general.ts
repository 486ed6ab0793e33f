/** `paxcheck explore` for any `Protocol`: runs the general model checker and prints its report. */
import { setImmediate } from 'node:timers/promises';
import type { Protocol } from '../../../model/protocol.js';
import { count } from '../../base/base.js';
import { buildProtocolGraph } from '../../engine/general/graph.js';
import { nodeHeap } from '../../engine/general/heap-node.js';
import { walkProtocol } from '../../engine/general/random-walk.js';
import { searchProtocol } from '../../engine/protocol.js';
import { generalGraphDot, generalGraphNdjson } from '../../report/explore/general/general-graph.js';
import type { GeneralModel } from '../../report/explore/general/general-model.js';
import type { GeneralReport } from '../../report/explore/general/general-report.js';
import {
  generalJson,
  hasInvariant,
  shortestViolation,
} from '../../report/explore/general/general-report.js';
import { describeGeneralResult } from '../../report/explore/general/general-text.js';
import { toPrintableJson } from '../../report/text/terminal.js';
import { toPrintable } from '../../trace/parse/show.js';
import { exitCodeOf } from '../../base/exit-code.js';
import { print } from '../terminal/print.js';
import { UsageError } from '../terminal/usage-error.js';
import type { ExploreOptions } from './explore-options.js';
import { writeGraph } from './graph-file.js';
import { saveCounterexample } from './save-run.js';
import { withSearchLimits } from './search-limits.js';
import { textOptionsFor } from './text-options.js';

/** Runs a generator to its end, letting the event loop deliver signals after every yield. */
async function runInterruptibly<T>(generator: Generator<unknown, T>): Promise<T> {
  for (;;) {
    const iteration = generator.next();
    if (iteration.done === true) return iteration.value;
    await setImmediate();
  }
}

/** Returns the protocol with only the named properties and `alwaysChecked`, or unchanged if none is named. */
function selectProperties<S, A>(
  protocol: Protocol<S, A>,
  names: readonly string[],
  alwaysChecked: readonly string[],
): Protocol<S, A> {
  if (names.length === 0) return protocol;
  const knownNames = protocol.properties.map(({ name }) => name);
  const unknownName = names.find((name) => !knownNames.includes(name));
  if (unknownName !== undefined)
    throw new UsageError(
      toPrintable(`The model has no invariant ${unknownName}.`),
      knownNames.length === 0
        ? 'Remove --invariant.'
        : toPrintable(`Use one of: ${knownNames.join(', ')}.`),
    );
  const selectedNames = [...names, ...alwaysChecked];
  const properties = protocol.properties.filter(({ name }) => selectedNames.includes(name));
  // Keep the prototype, because the protocol may be a class instance.
  const copy = Object.create(Object.getPrototypeOf(protocol) as object | null) as object;
  return Object.assign(copy, protocol, { properties });
}

async function runModel<S, A>(
  model: GeneralModel<S, A>,
  protocol: Protocol<S, A>,
  options: ExploreOptions,
): Promise<GeneralReport<S, A>> {
  const exhaust = options.exhaust === true;
  const skipped = model.protocol.properties
    .filter((property) => !protocol.properties.includes(property))
    .map(({ name }) => name);
  if (options.random !== undefined) {
    const random = { runs: options.random, depth: options.depth ?? 100, seed: options.seed ?? 1 };
    const walk = await withSearchLimits(options, ({ interrupted }, progressLine) =>
      runInterruptibly(
        walkProtocol(protocol, {
          ...random,
          exhaust,
          interrupted,
          progress: ({ walks, steps }) =>
            progressLine.update(() => `${count(walks)} runs, ${count(steps)} steps`),
        }),
      ),
    );
    return { model, skipped, random, ...walk };
  }
  const symmetry =
    options.symmetry === 'none' ? 'none' : options.assumeSymmetry ? 'assume' : 'verify';
  if (options.graph !== undefined)
    writeGraph(
      options.graph,
      () => buildProtocolGraph(protocol, { symmetry }),
      (graph, format) => (format === 'dot' ? generalGraphDot : generalGraphNdjson)(model, graph),
    );
  const search = await withSearchLimits(options, (limits) =>
    runInterruptibly(
      searchProtocol(protocol, {
        ...limits,
        exhaust,
        symmetry,
        exact: options.exact === true,
        heap: nodeHeap,
      }),
    ),
  );
  return { model, skipped, ...search };
}

/**
 * Checks the model, prints the report and sets the exit code. `--invariant` cannot deselect the
 * properties in `alwaysChecked`.
 */
export async function exploreGeneralModel<S, A>(
  model: GeneralModel<S, A>,
  options: ExploreOptions,
  alwaysChecked: readonly string[] = [],
): Promise<void> {
  const protocol = selectProperties(model.protocol, options.invariant, alwaysChecked);
  const report = await runModel(model, protocol, options);
  if (options.trace !== undefined) {
    const run = shortestViolation(report)?.run;
    const lines = run && model.traceOf?.(run);
    saveCounterexample(lines?.map((line) => `${JSON.stringify(line)}\n`).join(''), options.trace);
  }
  const textOptions = textOptionsFor(options);
  print(
    options.json
      ? toPrintableJson(generalJson(report, textOptions.command))
      : describeGeneralResult(report, textOptions).join('\n'),
  );
  const { verdict } = report.result;
  const isUntested = verdict !== 'inconclusive' && !hasInvariant(report);
  process.exitCode = exitCodeOf({ verdict, isUntested }, options.strict);
}
