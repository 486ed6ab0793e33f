// Lets Node import TypeScript: run `node --import <this file> program.ts`, or call `await
// import('./register.mjs')` at run time. The `ts-node` command cannot do this for ES modules on
// Node 20 and later.

import Module from 'node:module';
import process from 'node:process';
import { load, resolve } from './loader.mjs';

// Node 26 deprecates `register`. Its replacement exists since 22.15, but at first failed on
// CommonJS modules if another tool had called `register` (nodejs/node#57327).
const { registerHooks } = /** @type {{ registerHooks?: (hooks: object) => void }} */ (Module);
if (registerHooks !== undefined && Number.parseInt(process.versions.node) >= 26)
  registerHooks({ resolve, load });
else Module.register('./loader.mjs', import.meta.url);
process.setSourceMapsEnabled(true);
