/**
 * The cluster settings panel: the protocol, the cluster size, the quorums and the enabled mutants.
 */
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import { blockedBy } from '../../../model/guard.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import type { Config, Part } from '../run/config.js';
import {
  LIMITS,
  catalogueOf,
  mutantsOf,
  partOf,
  quorumsFor,
  sizeText,
  withMutant,
} from '../run/config.js';
import { changeOf } from '../run/mutant-text.js';

interface ConfigProps {
  readonly config: Config;
  readonly configure: (config: Config) => void;
}

const range = ([min, max]: readonly [number, number]): number[] =>
  Array.from({ length: max - min + 1 }, (_, index) => min + index);

const COMPONENTS: readonly {
  readonly part: Part;
  readonly title: string;
  readonly correct: string;
}[] = [
  {
    part: 'acceptors',
    title: 'acceptors',
    correct: 'keep every rule, and forget nothing in a crash',
  },
  { part: 'leaders', title: 'leaders', correct: 'keep every rule' },
  { part: 'quorums', title: 'quorums', correct: 'as chosen above' },
  { part: 'learners', title: 'learners', correct: 'decide what is chosen' },
];

export function ConfigView({ config, configure }: ConfigProps) {
  const activeMutants = mutantsOf(config);
  const ruleViolations =
    activeMutants.length > 0
      ? activeMutants.map(({ id, title }) => `${id}: ${title}`)
      : blockedBy(quorumsIntersect, quorumsFor(config)).map(({ numbers }) => numbers);
  return (
    <details class="panel config">
      <summary>
        <span class="summary-title">Cluster</span> {sizeText(config)}
        {ruleViolations.length === 0 ? (
          <span class="good-text"> ✓ every rule kept</span>
        ) : (
          <span class="bad-text"> ✗ {ruleViolations.join('; ')}</span>
        )}
      </summary>
      <div class="fields">
        <ProtocolSelect config={config} configure={configure} />
        <SizeSelects config={config} configure={configure} />
        <QuorumSelects config={config} configure={configure} />
      </div>
      <div class="fields mutants">
        {COMPONENTS.map(({ part, title, correct }) => (
          <MutantSelect
            key={part}
            title={title}
            correct={correct}
            on={activeMutants.find((mutant) => partOf(mutant) === part)}
            all={catalogueOf(config).filter((mutant) => partOf(mutant) === part)}
            choose={(id) => configure(withMutant(config, part, id))}
          />
        ))}
      </div>
    </details>
  );
}

const ProtocolSelect = ({ config, configure }: ConfigProps) => (
  <label>
    protocol{' '}
    <select
      value={config.isRegister ? 'register' : (config.slots ?? '')}
      onChange={({ currentTarget: { value } }) =>
        configure({
          ...config,
          isRegister: value === 'register' ? true : undefined,
          slots: Number(value) || undefined,
        })
      }
    >
      <option value="">one decision</option>
      <option value="register">a register: its value changes</option>
      {[2, 3].map((slots) => (
        <option key={slots} value={slots}>
          a log of {slots} slots
        </option>
      ))}
    </select>
  </label>
);

function SizeSelects({ config, configure }: ConfigProps) {
  const { acceptors } = config;
  return (
    <>
      <NumberSelect
        label="acceptors"
        value={acceptors}
        options={range([Math.min(3, acceptors), LIMITS.acceptors[1]])}
        choose={(count) => configure({ ...config, acceptors: count })}
      />
      <NumberSelect
        label="leaders"
        value={config.leaders}
        options={range(LIMITS.leaders)}
        choose={(leaders) =>
          configure({ ...config, leaders, ballots: Math.max(config.ballots, leaders) })
        }
      />
      <NumberSelect
        label="ballots"
        value={config.ballots}
        options={range(LIMITS.ballots)}
        choose={(ballots) => configure({ ...config, ballots })}
      />
      {!config.isRegister && config.slots === undefined && (
        <NumberSelect
          label="values"
          value={config.values}
          options={range(LIMITS.values)}
          choose={(values) => configure({ ...config, values })}
        />
      )}
    </>
  );
}

function QuorumSelects({ config, configure }: ConfigProps) {
  const { acceptors, quorums } = config;
  return (
    <>
      <label>
        quorums{' '}
        <select
          value={quorums === 'majority' ? 'majority' : 'flexible'}
          onChange={({ currentTarget }) =>
            configure({
              ...config,
              quorums: currentTarget.value === 'majority' ? 'majority' : [acceptors, 1],
            })
          }
        >
          <option value="majority">majorities</option>
          <option value="flexible">of chosen sizes</option>
        </select>
      </label>
      {quorums !== 'majority' && (
        <NumberSelect
          label="for phase 1"
          value={quorums[0]}
          options={range([1, acceptors])}
          choose={(size) => configure({ ...config, quorums: [size, quorums[1]] })}
        />
      )}
      {quorums !== 'majority' && (
        <NumberSelect
          label="for phase 2"
          value={quorums[1]}
          options={range([1, acceptors])}
          choose={(size) => configure({ ...config, quorums: [quorums[0], size] })}
        />
      )}
    </>
  );
}

interface NumberSelectProps {
  readonly label: string;
  readonly value: number;
  readonly options: readonly number[];
  readonly choose: (value: number) => void;
}

const NumberSelect = ({ label, value, options, choose }: NumberSelectProps) => (
  <label>
    {label}{' '}
    <select value={value} onChange={({ currentTarget }) => choose(Number(currentTarget.value))}>
      {options.map((option) => (
        <option key={option} value={option}>
          {option}
        </option>
      ))}
    </select>
  </label>
);

interface MutantSelectProps {
  readonly title: string;
  readonly correct: string;
  readonly on: Mutant | undefined;
  readonly all: readonly Mutant[];
  readonly choose: (id: string | null) => void;
}

/**
 * Renders the mutant selector for one protocol component, and describes the selected mutant's
 * change.
 */
function MutantSelect({ title, correct, on, all, choose }: MutantSelectProps) {
  const renderOption = ({ id, title: mutantTitle }: Mutant) => (
    <option key={id} value={id}>
      {id}: {mutantTitle}
    </option>
  );
  return (
    <label class="mutant">
      the {title}{' '}
      <select
        value={on?.id ?? ''}
        onChange={({ currentTarget }) =>
          choose(currentTarget.value === '' ? null : currentTarget.value)
        }
      >
        <option value="">{correct}</option>
        {all.some(({ role }) => role !== 'durability' && role !== 'legitimate') && (
          <optgroup label="a broken rule">
            {all
              .filter(({ role }) => role !== 'durability' && role !== 'legitimate')
              .map(renderOption)}
          </optgroup>
        )}
        {all.some(({ role }) => role === 'durability') && (
          <optgroup label="a crash with loss">
            {all.filter(({ role }) => role === 'durability').map(renderOption)}
          </optgroup>
        )}
        {all.some(({ role }) => role === 'legitimate') && (
          <optgroup label="different, and safe">
            {all.filter(({ role }) => role === 'legitimate').map(renderOption)}
          </optgroup>
        )}
      </select>
      <span class="change">{on === undefined ? '' : changeOf(on)}</span>
    </label>
  );
}
