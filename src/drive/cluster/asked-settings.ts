/** Collects the settings that the nodes of one run ask for. */
import { isSameJson } from '../../base/objects.js';
import type { RunSetup } from '../../report/schedule/schedule.js';
import { setupOf } from '../../report/schedule/schedule.js';
import { formatSetting } from '../../report/schedule/setting-text.js';
import type { NodeSetting } from '../../trace/wire/wire.js';
import { DriverError } from '../adapter/error.js';

export class AskedSettings {
  private readonly byName = new Map<string, NodeSetting>();
  /** False if a node has failed without saying what it had asked for in that step. */
  private isComplete = true;

  constructor(private readonly setup: RunSetup) {}

  get all(): NodeSetting[] {
    return [...this.byName.values()];
  }

  /** Repeats the run with explicit values, which keep their meaning if the choices are edited. */
  get pinnedSetup(): RunSetup {
    const { settings: given, ...setup } = setupOf(this.setup);
    const unreported = this.isComplete ? undefined : given;
    const chosen = {
      ...unreported?.chosen,
      ...Object.fromEntries(this.all.map(({ name, value }) => [name, value])),
    };
    return this.byName.size === 0 && unreported === undefined
      ? setup
      : { ...setup, settings: { ...unreported, chosen } };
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
      this.byName.set(name, first);
    }
  }

  noteFailure({ settings }: DriverError): void {
    this.isComplete = settings !== undefined;
    for (const setting of settings ?? []) this.byName.set(setting.name, setting);
  }
}
