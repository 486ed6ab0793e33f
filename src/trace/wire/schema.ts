/**
 * Validates data against the subset of JSON Schema that the trace schema uses, and reports the same
 * error as ajv. Loading ajv and compiling a schema takes longer than reading a short trace, and the
 * teaching page forbids code generation. schema.slow.test.ts compares this validator with ajv.
 */
import { isObject } from '../../base/objects.js';

/** The JSON Schema keywords that the trace schema uses. */
interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly { readonly $ref: string }[];
  readonly discriminator?: { readonly propertyName: string };
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | Schema;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly pattern?: string;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly prefixItems?: readonly Schema[];
  readonly items?: boolean | Schema;
}

/** The outermost validation error, in the shape that ajv reports. */
export interface SchemaViolation {
  readonly keyword: string;
  instancePath: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly parentSchema: object;
  readonly data: unknown;
}

type JsonRecord = Readonly<Record<string, unknown>>;

/** Returns the validation error for `data`, or null if it is valid. */
export type SchemaValidator = (data: unknown) => SchemaViolation | null;

const TYPE_TESTS: Readonly<Record<string, (data: unknown) => boolean>> = {
  object: isObject,
  array: Array.isArray,
  string: (data) => typeof data === 'string',
  boolean: (data) => typeof data === 'boolean',
  integer: Number.isInteger,
};

/** Returns the length in code points, as JSON Schema defines it, and not in UTF-16 units. */
const codePointLength = (text: string): number => Array.from(text).length;

/** Prefixes the error's path with the enclosing property name or array index. */
function prefixPath(
  name: string | number,
  violation: SchemaViolation | null,
): SchemaViolation | null {
  if (violation !== null)
    violation.instancePath = `/${String(name).replaceAll('~', '~0').replaceAll('/', '~1')}${violation.instancePath}`;
  return violation;
}

export class SchemaCompiler {
  private readonly validators = new Map<string, SchemaValidator>();

  constructor(private readonly definitions: object) {}

  /** Returns the validator for the schema definition with this name. */
  validatorFor(name: string): SchemaValidator {
    let validate = this.validators.get(name);
    if (validate === undefined)
      this.validators.set(name, (validate = this.compile(this.definition(name))));
    return validate;
  }

  private definition = (name: string): Schema =>
    (this.definitions as Readonly<Record<string, Schema>>)[name]!;

  /**
   * Compiles a schema into a validator. Keywords are tested in ajv's order: the type, then generic
   * keywords, then type-specific ones.
   */
  private compile(schema: Schema): SchemaValidator {
    const { type, minimum = -Infinity, maximum = Infinity, enum: choices } = schema;
    const isOfType = type === undefined ? null : TYPE_TESTS[type]!;
    const validateReference =
      schema.$ref === undefined ? null : this.validatorFor(definitionNameOf(schema.$ref));
    const alternatives = schema.anyOf?.map((alternative) => this.compile(alternative));
    const [validateString, validateArray, validateObject] = [
      compileStringSchema(schema),
      this.compileArraySchema(schema),
      this.compileObjectSchema(schema),
    ];
    return (data) => {
      if (isOfType?.(data) === false) return createViolation(schema, data, 'type');
      if (typeof data === 'number' && (data < minimum || data > maximum))
        return createViolation(schema, data, data > maximum ? 'maximum' : 'minimum');
      const violation =
        (typeof data === 'string' ? validateString(data) : null) ?? validateReference?.(data);
      if (violation) return violation;
      if (schema.const !== undefined && data !== schema.const)
        return createViolation(schema, data, 'const');
      if (choices?.includes(data) === false) return createViolation(schema, data, 'enum');
      if (alternatives?.every((alternative) => alternative(data) !== null) === true)
        return createViolation(schema, data, 'anyOf');
      if (Array.isArray(data)) return validateArray(data);
      return isObject(data) ? validateObject(data) : null;
    };
  }

  private compileArraySchema(schema: Schema): (data: readonly unknown[]) => SchemaViolation | null {
    const { minItems = 0, maxItems = Infinity, items } = schema;
    const prefixValidators = (schema.prefixItems ?? []).map((item) => this.compile(item));
    const validateItem = typeof items === 'object' ? this.compile(items) : undefined;
    return (data) => {
      if (data.length > maxItems) return createViolation(schema, data, 'maxItems');
      if (data.length < minItems) return createViolation(schema, data, 'minItems');
      for (let index = 0; index < data.length; index++) {
        const violation = prefixPath(
          index,
          (prefixValidators[index] ?? validateItem)?.(data[index]) ?? null,
        );
        if (violation !== null) return violation;
      }
      return null;
    };
  }

  private compileObjectSchema(schema: Schema): (data: JsonRecord) => SchemaViolation | null {
    const {
      required: requiredProperties = [],
      properties = {},
      additionalProperties = true,
      discriminator,
    } = schema;
    const declaredProperties = new Map(
      Object.entries(properties).map(([name, property], schemaOrder) => [
        name,
        { place: schemaOrder, check: this.compile(property) },
      ]),
    );
    const validateAdditional =
      typeof additionalProperties === 'object' ? this.compile(additionalProperties) : undefined;
    return (data) => {
      for (const missingProperty of requiredProperties)
        if (data[missingProperty] === undefined)
          return createViolation(schema, data, 'required', { missingProperty });
      // Like ajv, report an undeclared property first, and otherwise the invalid property that the
      // schema lists first.
      let firstViolation: {
        readonly schemaOrder: number;
        readonly violation: SchemaViolation;
      } | null = null;
      for (const name of Object.keys(data)) {
        const property = declaredProperties.get(name);
        if (property === undefined) {
          if (additionalProperties === true || name.startsWith('x-')) continue;
          if (validateAdditional === undefined)
            return createViolation(schema, data, 'additionalProperties', {
              additionalProperty: name,
            });
          const violation = prefixPath(name, validateAdditional(data[name]));
          if (violation !== null) return violation;
        } else if (data[name] !== undefined) {
          const violation = property.check(data[name]);
          if (violation !== null && property.place < (firstViolation?.schemaOrder ?? Infinity))
            firstViolation = {
              schemaOrder: property.place,
              violation: prefixPath(name, violation)!,
            };
        }
      }
      return (
        firstViolation?.violation ??
        (discriminator === undefined ? null : this.validateByKind(schema, data))
      );
    };
  }

  /** Validates `data` against the `oneOf` alternative that has the same `kind`. */
  private validateByKind(schema: Schema, data: JsonRecord): SchemaViolation | null {
    const alternative = (schema.oneOf ?? [])
      .map(({ $ref }) => definitionNameOf($ref))
      .find((name) => this.definition(name).properties!.kind!.const === data.kind);
    return alternative === undefined
      ? createViolation(schema, data, 'discriminator')
      : this.validatorFor(alternative)(data);
  }
}

const NO_PARAMS: SchemaViolation['params'] = {};
const definitionNameOf = (reference: string): string => reference.slice('#/$defs/'.length);

const createViolation = (
  parentSchema: Schema,
  data: unknown,
  keyword: string,
  params = NO_PARAMS,
): SchemaViolation => ({ keyword, instancePath: '', params, parentSchema, data });

function compileStringSchema(schema: Schema): (data: string) => SchemaViolation | null {
  const { minLength = 0, maxLength = Infinity } = schema;
  const pattern = schema.pattern === undefined ? null : new RegExp(schema.pattern, 'u');
  return (data) => {
    if (data.length > maxLength && codePointLength(data) > maxLength)
      return createViolation(schema, data, 'maxLength');
    if (data.length < 2 * minLength && codePointLength(data) < minLength)
      return createViolation(schema, data, 'minLength');
    return pattern?.test(data) === false ? createViolation(schema, data, 'pattern') : null;
  };
}
