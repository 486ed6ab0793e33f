/** Collects the settings that the nodes of one run ask for. */

import { isSameJson } from '../../../base/objects.js';
import { formatSetting } from '../../../report/schedule/setting-text.js';
import { type RunSetup, setupOf } from '../../../schedule/schedule.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { NodeSetting } from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';

/**
 * The choices that the nodes have reported in all runs so far. A host finds a saved choice by its
 * JSON, which is the same for all functions, for example, and takes the first that matches.
 */
export class KnownChoices {
  private readonly indexes = new Map<string, Set<number>>();

  add(nodes: number, setting: NodeSetting): void {
    const key = keyOf(nodes, setting);
    this.indexes.set(key, (this.indexes.get(key) ?? new Set<number>()).add(setting.index));
  }

  /** Returns the indexes of the choices that have this one's JSON, in ascending order. */
  alike(nodes: number, setting: NodeSetting): number[] {
    return [...(this.indexes.get(keyOf(nodes, setting)) ?? [])].sort((a, b) => a - b);
  }
}

/** The list of choices may depend on the size of the cluster. */
const keyOf = (nodes: number, { name, value }: NodeSetting): string =>
  canonicalJson([nodes, name, value]);

export class AskedSettings {
  private readonly byName = new Map<string, NodeSetting>();
  /** False if a node has failed without saying what it had asked for in that step. */
  private isComplete = true;

  constructor(
    private readonly setup: RunSetup,
    private readonly known: KnownChoices,
  ) {}

  get all(): NodeSetting[] {
    return [...this.byName.values()];
  }

  /**
   * Repeats the run with explicit values, which keep their meaning if the choices are edited. If a
   * value would select an earlier choice, the seed draws that setting again instead.
   */
  get pinnedSetup(): RunSetup {
    const { settings: given, ...setup } = setupOf(this.setup);
    const pinned = this.all.filter(
      (setting) => this.known.alike(setup.nodes, setting)[0] === setting.index,
    );
    const unpinned = this.isComplete && pinned.length === this.byName.size ? undefined : given;
    const chosen = {
      ...unpinned?.chosen,
      ...Object.fromEntries(pinned.map(({ name, value }) => [name, value])),
    };
    return this.byName.size === 0 && unpinned === undefined
      ? setup
      : { ...setup, settings: { ...unpinned, chosen } };
  }

  /** The names of the settings that have their first choice. */
  get defaults(): string[] {
    return this.all.filter(({ index }) => index === 0).map(({ name }) => name);
  }

  /** Throws DriverError if a setting has two values, since no schedule could repeat that. */
  note(node: string, settings: readonly NodeSetting[]): void {
    for (const setting of settings) {
      const { name, value } = setting;
      const first = this.byName.get(name) ?? setting;
      if (!isSameJson(first.value, value))
        throw new DriverError(
          'ADAPTER_INVALID_ANSWER',
          `${node} chose the setting ${formatSetting(name, value)} in a run with ${formatSetting(name, first.value)}`,
          {},
          "Give a setting the same choices in all nodes and restarts, or put the node's id in its name.",
        );
      this.add(first);
    }
  }

  noteFailure({ settings }: DriverError): void {
    this.isComplete = settings !== undefined;
    for (const setting of settings ?? []) this.add(setting);
  }

  private add(setting: NodeSetting): void {
    if (this.byName.get(setting.name) !== setting) this.known.add(this.setup.nodes, setting);
    this.byName.set(setting.name, setting);
  }
}
