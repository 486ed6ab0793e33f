/** What the probes have seen that limits a pass enough to stand in its headline. */
import type { NodeTraits } from '../harness.js';

interface Caveat {
  readonly headline: string;
  readonly advice: string;
}

export function listCaveats({ hidesValues, witnesses, variesWithSettings }: NodeTraits): Caveat[] {
  const caveats: Caveat[] = [];
  if (hidesValues)
    caveats.push({
      headline: "values were not compared with the clients'",
      advice:
        'To find damaged commands, report decided or applied values that contain the values of ' +
        'their requests as JSON. In a replicated log, also list those requests in "ops".',
    });
  if (witnesses !== undefined)
    caveats.push({
      headline: `${witnesses.join(' and ')} learned no new decision even without faults`,
      advice:
        `If ${witnesses.join(' and ')} must catch up, declare "caps": {"catchUp": true}. For a ` +
        'witness, declare nothing, so that the other followers are still checked. If any replica ' +
        'may stay behind by design, declare false.',
    });
  if (variesWithSettings)
    caveats.push({
      headline: 'with some settings, values or catching up were not checked',
      advice:
        'A setting changes how values hold their commands, or which replicas learn decisions. ' +
        'Test such choices separately, each as the first choice.',
    });
  return caveats;
}
