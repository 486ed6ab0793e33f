/**
 * The model's reference acceptor, which can be imported as a module or run as an adapter. Its state
 * is stored in `dir`.
 */

import { referenceAcceptor } from '../../model/acceptor.js';
import { modelAcceptor } from '../../src/drive/adapter/module/model-acceptor.js';
import { isEntryScript, serve } from '../../src/drive/adapter/module/serve.js';
import { fileStore } from './file-store.js';

const reference = modelAcceptor(referenceAcceptor, {
  name: 'the reference acceptor',
  store: fileStore,
});

export const { createAcceptor, implementation, capabilities } = reference;

if (isEntryScript(import.meta.url)) await serve(reference, 'reference');
