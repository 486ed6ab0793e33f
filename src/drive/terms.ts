/**
 * The words in which a report speaks of what the user wrote. An adapter declares things in its
 * answer to `hello`, a cluster host takes them as options of `serve`, and a module exports them.
 * Each is spelled as the user's guide spells it.
 */

import type { DriveCaps, HelloAnswer } from '../trace/wire/wire.js';

/** Each value of `--role`, with a module's export and the library function that tests it. */
export const ROLES = [
  { role: 'acceptor', factory: 'createAcceptor', libraryFunction: 'driveAcceptor' },
  { role: 'leader', factory: 'createLeader', libraryFunction: 'driveLeader' },
  { role: 'learner', factory: 'createLearner', libraryFunction: 'driveLearner' },
  { role: 'cluster', factory: 'createNode', libraryFunction: 'driveCluster' },
] as const;

export type FactoryName = (typeof ROLES)[number]['factory'];

export type Factories = Partial<Record<FactoryName, unknown>>;

export interface SubjectHello extends HelloAnswer {
  /** Present for a module. Its `roles` are either the single roles or the node, never both. */
  readonly exportedRoles?: readonly string[];
  /** Present if the adapter's command only relays its streams, so that a kill cannot reach it. */
  readonly relay?: string;
}

export function withExportedRoles(hello: HelloAnswer, module: Factories | undefined): SubjectHello {
  if (module === undefined) return hello;
  const exported = ROLES.filter(({ factory }) => typeof module[factory] === 'function');
  return { ...hello, exportedRoles: exported.map(({ role }) => role) };
}

export type DeclaredLimit = 'ballots.max' | 'values.kind';

export type Capability = keyof DriveCaps;

type Duties = Partial<Record<Capability, string>>;

/** What the module of a single role must do besides exporting a capability. */
const ROLE_DUTIES: Duties = {
  crash: 'keep state in init.dir',
  persist: 'add the method persist',
  decided: 'add the method decided',
  trim: 'add the method trim',
  install: 'add the method install',
};

/** The same for the module of a cluster. Its guides do not teach the two methods. */
const NODE_DUTIES: Duties = {
  crash: 'keep state in init.memory',
  syncs: 'add the method crashBeforeSync of spec/driver-protocol.md#crashes-within-a-step',
  unsynced: 'add the method keepWrites of spec/driver-protocol.md#unsynced-writes',
};

export class Terms {
  readonly noun: 'adapter' | 'module';

  constructor(private readonly hello: SubjectHello) {
    this.noun = hello.exportedRoles === undefined ? 'adapter' : 'module';
  }

  /** A program's adapter has no settings, request ids or operator commands. */
  get isProgram(): boolean {
    return this.hello.caps?.sockets === true;
  }

  /** Only an adapter that speaks the protocol itself knows the fields of `hello` by their paths. */
  private get writesHello(): boolean {
    return this.noun === 'adapter' && !this.isProgram && this.hello.hostVersion === undefined;
  }

  /** Where the user writes declarations. */
  get place(): string {
    if (this.noun === 'module') return "the module's exports";
    if (this.isProgram) return "the adapter's options";
    return this.writesHello ? 'the answer to hello' : 'the options of serve';
  }

  capability(name: Capability): string {
    return `${this.noun === 'module' ? 'capabilities' : 'caps'}.${name}`;
  }

  /** Tells the user to give a declaration this value. */
  declare(name: keyof HelloAnswer, json: string): string {
    return this.noun === 'module'
      ? `export ${name} = ${json}`
      : `declare "${name}": ${json} in ${this.place}`;
  }

  /** Returns true if the user has declared the largest ballot, or the kind of values. */
  hasDeclared(limit: DeclaredLimit): boolean {
    const { ballots, values } = this.hello;
    return (limit === 'ballots.max' ? ballots?.max : values?.kind) !== undefined;
  }

  /** Tells the user to add a capability. */
  enable(name: Capability): string {
    if (this.writesHello) return `declare caps.${name}`;
    const duties = this.hello.roles.includes('node') ? NODE_DUTIES : ROLE_DUTIES;
    const duty = this.noun === 'module' ? duties[name] : undefined;
    return this.setCapability(name, true) + (duty === undefined ? '' : `, and ${duty}`);
  }

  /** Tells the user to give a capability this value. */
  setCapability(name: Capability, value: boolean): string {
    return this.noun === 'module'
      ? `export capabilities with ${name}: ${value}`
      : `declare ${this.spellCapability(name, value)} in ${this.place}`;
  }

  /** A native program has an adapter for Node. */
  private get adapterLanguage(): string | undefined {
    const { language } = this.hello.implementation;
    return this.isProgram && /^(C|C\+\+|Rust|native .*)$/.test(language ?? '')
      ? 'JavaScript'
      : language;
  }

  /** How a program's adapter forces restarts, and how it ends them. */
  get restartOptions(): { readonly always: string; readonly never: string } {
    if (this.adapterLanguage === 'Go')
      return { always: 'Recovers: true', never: 'StoresNothing: true' };
    const always = this.spellCapability('crash', true);
    return { always, never: this.ruleOut('crash') };
  }

  /** How a program's adapter sets a capability to false. */
  ruleOut(name: Capability): string {
    return this.spellCapability(name, false);
  }

  private spellCapability(name: Capability, value: boolean): string {
    const language = this.writesHello ? undefined : this.adapterLanguage;
    if (language === 'Go')
      return `Caps: ${this.isProgram ? 'paxcheck.' : ''}Fields{"${name}": ${value}}`;
    if (language === 'Java') return `"caps", Map.of("${name}", ${value})`;
    if (language === 'JavaScript') return `caps: { ${name}: ${value} }`;
    if (language === 'Python') return `"caps": {"${name}": ${value ? 'True' : 'False'}}`;
    return `"caps": {"${name}": ${value}}`;
  }

  /** How to declare that clocks drift by at most a tenth. */
  get driftOption(): string {
    const layer = this.isProgram ? this.adapterLanguage : undefined;
    if (layer === 'Go') return 'Clocks: paxcheck.Fields{"drift": 0.1} in Options';
    if (layer === 'JavaScript') return 'clocks: { drift: 0.1 }';
    return layer === 'Java' ? '"clocks", Map.of("drift", 0.1)' : '"clocks": {"drift": 0.1}';
  }

  /** The line under `Untested` for a subject that cannot restart. A module cannot be killed. */
  get untestedRestarts(): string {
    if (this.hello.caps?.mayStoreNothing === true) return 'restarts (the program writes no file)';
    if (this.isProgram) return 'restarts (the adapter says that the program stores nothing)';
    return `restarts (${this.enable('crash')}${this.writesHello ? ' or caps.restart' : ''})`;
  }

  /** The line under `Untested` if restarts are kills that let the program end in good order. */
  listUntestedKills(): string[] {
    const { relay, caps } = this.hello;
    if (relay === undefined || caps?.restart !== true || caps.crash === true) return [];
    return [
      `sudden crashes (a kill does not reach behind ${relay}, so the program may have saved its ` +
        'state as it ended; run paxcheck on the far side, or declare caps.crash)',
    ];
  }

  /** The values of `--role` that the subject supports. */
  private get offeredRoles(): string[] {
    const { roles, exportedRoles = [] } = this.hello;
    return [...roles.map((role) => (role === 'node' ? 'cluster' : role)), ...exportedRoles];
  }

  /** What to test after a single role has passed. */
  get nextTest(): string {
    return (
      'To test all roles together, run a cluster test' +
      (this.offeredRoles.includes('cluster')
        ? ' with --role cluster.'
        : ': "paxcheck init --template cluster".')
    );
  }

  /** Lists the subject's other roles, each with the way to test it. */
  listUntestedRoles(testedRole: string): string[] {
    const offered = this.offeredRoles;
    return ROLES.filter(({ role }) => role !== testedRole && offered.includes(role)).map(
      ({ role, factory, libraryFunction }) =>
        this.noun === 'module'
          ? `the export ${factory} (run drive with --role ${role}, or call ${libraryFunction})`
          : `the adapter's ${role} (run drive with --role ${role})`,
    );
  }
}
