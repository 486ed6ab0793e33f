/**
 * A step of `npm run traces`: generates the vector files in traces/vectors, which `paxcheck vectors`
 * copies. The next step runs that command on the same folder, to add the README and the fixtures.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { packagePath } from '../../cli/terminal/shipped.js';
import { serializeVectorFile } from '../../vectors/table/serialize.js';
import { VECTOR_FILE_IDS, generateVectorFile } from '../../vectors/vectors.js';

for (const id of VECTOR_FILE_IDS) {
  const path = packagePath(`traces/vectors/${id}.json`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, serializeVectorFile(generateVectorFile(id)));
}
