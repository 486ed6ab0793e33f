/**
 * The cluster settings panel: the protocol, the cluster size, the quorums and the enabled mutants.
 */

import { blockedBy } from '../../../model/guard.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import { range } from '../../../model/util/lists.js';
import {
  type ClusterConfig,
  type ProtocolComponent,
  CONFIG_LIMITS,
  availableMutants,
  enabledMutants,
  componentOf,
  quorumsFor,
  describeCluster,
  withMutant,
} from '../run/config.js';
import { describeMutantChange } from '../run/mutant-text.js';

interface ConfigProps {
  readonly config: ClusterConfig;
  readonly configure: (config: ClusterConfig) => void;
}

const COMPONENTS: readonly {
  readonly component: ProtocolComponent;
  readonly title: string;
  readonly correctLabel: string;
}[] = [
  {
    component: 'acceptors',
    title: 'Acceptors',
    correctLabel: 'Correct, and lose no state in a crash',
  },
  { component: 'leaders', title: 'Leaders', correctLabel: 'Correct' },
  { component: 'quorums', title: 'Quorums', correctLabel: 'As selected above' },
  { component: 'learners', title: 'Learners', correctLabel: 'Correct' },
];

export function ConfigView({ config, configure }: ConfigProps) {
  const activeMutants = enabledMutants(config);
  const ruleViolations =
    activeMutants.length > 0
      ? activeMutants.map(({ id, title }) => `${id}: ${title}`)
      : blockedBy(quorumsIntersect, quorumsFor(config)).map(({ numbers }) => numbers);
  return (
    <details class="panel config">
      <summary>
        <span class="summary-title">Cluster</span> {describeCluster(config)}
        {ruleViolations.length === 0 ? (
          <span class="good-text"> ✓ no bugs</span>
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
        {COMPONENTS.map(({ component, title, correctLabel }) => (
          <MutantSelect
            key={component}
            title={title}
            correctLabel={correctLabel}
            selected={activeMutants.find((mutant) => componentOf(mutant) === component)}
            mutants={availableMutants(config).filter((mutant) => componentOf(mutant) === component)}
            onSelect={(id) => configure(withMutant(config, component, id))}
          />
        ))}
      </div>
    </details>
  );
}

const ProtocolSelect = ({ config, configure }: ConfigProps) => (
  <label>
    Protocol{' '}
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
      <option value="">Single-decree Paxos</option>
      <option value="register">Register (a value that changes)</option>
      {[2, 3].map((slots) => (
        <option key={slots} value={slots}>
          Multi-Paxos with {slots} slots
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
        label="Acceptors"
        value={acceptors}
        options={range(Math.min(3, acceptors), CONFIG_LIMITS.acceptors[1])}
        onSelect={(count) => configure({ ...config, acceptors: count })}
      />
      <NumberSelect
        label="Leaders"
        value={config.leaders}
        options={range(...CONFIG_LIMITS.leaders)}
        onSelect={(leaders) =>
          configure({ ...config, leaders, ballots: Math.max(config.ballots, leaders) })
        }
      />
      <NumberSelect
        label="Ballots"
        value={config.ballots}
        options={range(...CONFIG_LIMITS.ballots)}
        onSelect={(ballots) => configure({ ...config, ballots })}
      />
      {!config.isRegister && config.slots === undefined && (
        <NumberSelect
          label="Values"
          value={config.values}
          options={range(...CONFIG_LIMITS.values)}
          onSelect={(values) => configure({ ...config, values })}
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
        Quorums{' '}
        <select
          value={quorums === 'majority' ? 'majority' : 'flexible'}
          onChange={({ currentTarget }) =>
            configure({
              ...config,
              quorums: currentTarget.value === 'majority' ? 'majority' : [acceptors, 1],
            })
          }
        >
          <option value="majority">Majorities</option>
          <option value="flexible">Custom sizes</option>
        </select>
      </label>
      {quorums !== 'majority' && (
        <NumberSelect
          label="Phase 1 size"
          value={quorums[0]}
          options={range(1, acceptors)}
          onSelect={(size) => configure({ ...config, quorums: [size, quorums[1]] })}
        />
      )}
      {quorums !== 'majority' && (
        <NumberSelect
          label="Phase 2 size"
          value={quorums[1]}
          options={range(1, acceptors)}
          onSelect={(size) => configure({ ...config, quorums: [quorums[0], size] })}
        />
      )}
    </>
  );
}

interface NumberSelectProps {
  readonly label: string;
  readonly value: number;
  readonly options: readonly number[];
  readonly onSelect: (value: number) => void;
}

const NumberSelect = ({ label, value, options, onSelect }: NumberSelectProps) => (
  <label>
    {label}{' '}
    <select value={value} onChange={({ currentTarget }) => onSelect(Number(currentTarget.value))}>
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
  readonly correctLabel: string;
  readonly selected: Mutant | undefined;
  readonly mutants: readonly Mutant[];
  readonly onSelect: (id: string | null) => void;
}

/**
 * Renders the mutant selector for one protocol component, and describes the selected mutant's
 * change.
 */
function MutantSelect({ title, correctLabel, selected, mutants, onSelect }: MutantSelectProps) {
  const renderOption = ({ id, title: mutantTitle }: Mutant) => (
    <option key={id} value={id}>
      {id}: {mutantTitle}
    </option>
  );
  return (
    <label class="mutant">
      {title}{' '}
      <select
        value={selected?.id ?? ''}
        onChange={({ currentTarget }) =>
          onSelect(currentTarget.value === '' ? null : currentTarget.value)
        }
      >
        <option value="">{correctLabel}</option>
        {mutants.some(({ role }) => role !== 'durability' && role !== 'legitimate') && (
          <optgroup label="Logic bugs">
            {mutants
              .filter(({ role }) => role !== 'durability' && role !== 'legitimate')
              .map(renderOption)}
          </optgroup>
        )}
        {mutants.some(({ role }) => role === 'durability') && (
          <optgroup label="State lost in a crash">
            {mutants.filter(({ role }) => role === 'durability').map(renderOption)}
          </optgroup>
        )}
        {mutants.some(({ role }) => role === 'legitimate') && (
          <optgroup label="Safe variants">
            {mutants.filter(({ role }) => role === 'legitimate').map(renderOption)}
          </optgroup>
        )}
      </select>
      <span class="change">{selected === undefined ? '' : describeMutantChange(selected)}</span>
    </label>
  );
}
