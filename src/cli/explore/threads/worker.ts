/** The entry point of a worker thread of `explore --module`. It loads its own copy of the model. */

import { workerData } from 'node:worker_threads';
import { serveSearch } from '../../../engine/threads/general.nodejs.js';
import { selectProperties } from '../general.js';
import { withModelErrors } from '../user-model-errors.js';
import { loadProtocol, parseParams } from '../user-model.js';
import type { ModuleSearch } from './helpers.js';

const { file, param, invariant, argv, searchOptions } = workerData as ModuleSearch;
process.argv = argv;
const protocol = await withModelErrors(file, 'load', () => loadProtocol(file, parseParams(param)));
serveSearch(selectProperties(protocol, invariant, []), searchOptions);
