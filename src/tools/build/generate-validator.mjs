// Compiles the trace schema with ajv ahead of time. Loading ajv and compiling the schema takes
// longer than checking a short trace, and the teaching page forbids code generation.

import { Ajv2020 } from 'ajv/dist/2020.js';
import standaloneCode from 'ajv/dist/standalone/index.js';

const IMPORTS = [
  "import traceSchema from '../../../spec/schema/trace.schema.json' with { type: 'json' };",
  "import { codePointLength } from './code-points.js';",
];

/** @param {object} schema */
function createAjv(schema) {
  const ajv = new Ajv2020({
    schemas: [schema],
    discriminator: true,
    // shape.ts words its own messages, from the schema and the data of a verbose error.
    messages: false,
    verbose: true,
    // One function for each definition keeps the code small.
    inlineRefs: false,
    code: { source: true, esm: true, lines: true, optimize: 2 },
  });
  // Ajv2020 adds bookkeeping for these keywords to every function. Once they are removed, a schema
  // that uses one fails to compile.
  for (const keyword of ['unevaluatedProperties', 'unevaluatedItems', '$dynamicRef'])
    ajv.removeKeyword(keyword);
  Object.assign(ajv.opts, { unevaluated: false, dynamicRef: false });
  return ajv;
}

/**
 * Returns the source of src/trace/wire/validators.js.
 * @param {{ $id: string, $defs: Record<string, object> }} schema
 * @returns {string}
 */
export function generateValidator(schema) {
  let code = standaloneCode(createAjv(schema), {
    isHeader: `${schema.$id}#/$defs/header`,
    isEvent: `${schema.$id}#/$defs/event`,
  });
  // Ajv copies each definition into the code, but the trace reader already loads the schema.
  for (const [name, definition] of Object.entries(schema.$defs))
    code = code.replaceAll(` = ${JSON.stringify(definition)};`, ` = traceSchema.$defs.${name};`);
  // Ajv loads its helpers with `require`, even in an ES module.
  code = code.replace('require("ajv/dist/runtime/ucs2length").default', 'codePointLength');
  const [helper] = /require\(.*?\)/.exec(code) ?? [];
  if (helper !== undefined)
    throw new Error(`the trace validator needs ${helper}: replace it in generate-validator.mjs`);
  return [...IMPORTS, code.replace('"use strict";', '').trim(), ''].join('\n');
}
