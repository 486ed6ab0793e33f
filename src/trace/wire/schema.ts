/**
 * Validates by the part of JSON Schema that the schema of traces uses, with ajv's first complaint: to load ajv, and to let it make its
 * code, takes longer than to read a short log, and a page may not make code. `schema.test.ts` holds it to ajv.
 */

/** A schema, or true. Of its words those that the schema of traces has. */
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

/** As in ajv: the outermost complaint. */
export interface Complaint {
  readonly keyword: string;
  instancePath: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly parentSchema: object;
  readonly data: unknown;
}

type Data = Readonly<Record<string, unknown>>;

/** What is wrong with the data; null if nothing is. */
export type Check = (data: unknown) => Complaint | null;

const isObject = (data: unknown): data is Data =>
  typeof data === 'object' && data !== null && !Array.isArray(data);
const TYPES: Readonly<Record<string, (data: unknown) => boolean>> = {
  object: isObject,
  array: Array.isArray,
  string: (data) => typeof data === 'string',
  boolean: (data) => typeof data === 'boolean',
  integer: Number.isInteger,
};

/** In characters, of which some take two places. */
const lengthOf = (text: string): number => Array.from(text).length;

/** The same complaint, seen from further out. */
function within(name: string | number, complaint: Complaint | null): Complaint | null {
  if (complaint !== null)
    complaint.instancePath = `/${String(name).replaceAll('~', '~0').replaceAll('/', '~1')}${complaint.instancePath}`;
  return complaint;
}

export class Checks {
  private readonly known = new Map<string, Check>();

  constructor(private readonly definitions: object) {}

  /** By the definition of this name. */
  named(name: string): Check {
    let check = this.known.get(name);
    if (check === undefined) this.known.set(name, (check = this.of(this.definition(name))));
    return check;
  }

  private definition = (name: string): Schema =>
    (this.definitions as Readonly<Record<string, Schema>>)[name]!;

  /** Its words in the order in which ajv asks them: the type; what is of any type; then what is of this one. */
  private of(schema: Schema): Check {
    const { type, minimum = -Infinity, maximum = Infinity, enum: choices } = schema;
    const isOfType = type === undefined ? null : TYPES[type]!;
    const referred = schema.$ref === undefined ? null : this.named(nameIn(schema.$ref));
    const alternatives = schema.anyOf?.map((one) => this.of(one));
    const [ofText, ofArray, ofObject] = [
      textCheck(schema),
      this.arrayCheck(schema),
      this.objectCheck(schema),
    ];
    return (data) => {
      if (isOfType?.(data) === false) return because(schema, data, 'type');
      if (typeof data === 'number' && (data < minimum || data > maximum))
        return because(schema, data, data > maximum ? 'maximum' : 'minimum');
      const complaint = (typeof data === 'string' ? ofText(data) : null) ?? referred?.(data);
      if (complaint) return complaint;
      if (schema.const !== undefined && data !== schema.const)
        return because(schema, data, 'const');
      if (choices?.includes(data) === false) return because(schema, data, 'enum');
      if (alternatives?.every((one) => one(data) !== null) === true)
        return because(schema, data, 'anyOf');
      if (Array.isArray(data)) return ofArray(data);
      return isObject(data) ? ofObject(data) : null;
    };
  }

  private arrayCheck(schema: Schema): (data: readonly unknown[]) => Complaint | null {
    const { minItems = 0, maxItems = Infinity, items } = schema;
    const first = (schema.prefixItems ?? []).map((item) => this.of(item));
    const others = typeof items === 'object' ? this.of(items) : undefined;
    return (data) => {
      if (data.length > maxItems) return because(schema, data, 'maxItems');
      if (data.length < minItems) return because(schema, data, 'minItems');
      for (let at = 0; at < data.length; at++) {
        const complaint = within(at, (first[at] ?? others)?.(data[at]) ?? null);
        if (complaint !== null) return complaint;
      }
      return null;
    };
  }

  private objectCheck(schema: Schema): (data: Data) => Complaint | null {
    const { required = [], properties = {}, additionalProperties = true, discriminator } = schema;
    const known = new Map(
      Object.entries(properties).map(([name, property], place) => [
        name,
        { place, check: this.of(property) },
      ]),
    );
    const others =
      typeof additionalProperties === 'object' ? this.of(additionalProperties) : undefined;
    return (data) => {
      for (const missingProperty of required)
        if (data[missingProperty] === undefined)
          return because(schema, data, 'required', { missingProperty });
      // Of the properties that the schema names, ajv complains about the first in the schema; of others, sooner.
      let first: { readonly place: number; readonly complaint: Complaint } | null = null;
      for (const name of Object.keys(data)) {
        const property = known.get(name);
        if (property === undefined) {
          if (additionalProperties === true || name.startsWith('x-')) continue;
          if (others === undefined)
            return because(schema, data, 'additionalProperties', { additionalProperty: name });
          const complaint = within(name, others(data[name]));
          if (complaint !== null) return complaint;
        } else if (data[name] !== undefined) {
          const complaint = property.check(data[name]);
          if (complaint !== null && property.place < (first?.place ?? Infinity))
            first = { place: property.place, complaint: within(name, complaint)! };
        }
      }
      return first?.complaint ?? (discriminator === undefined ? null : this.ofKind(schema, data));
    };
  }

  /** The one alternative that has the same kind. */
  private ofKind(schema: Schema, data: Data): Complaint | null {
    const alternative = (schema.oneOf ?? [])
      .map(({ $ref }) => nameIn($ref))
      .find((name) => this.definition(name).properties!.kind!.const === data.kind);
    return alternative === undefined
      ? because(schema, data, 'discriminator')
      : this.named(alternative)(data);
  }
}

const NO_PARAMS: Complaint['params'] = {};
const nameIn = (reference: string): string => reference.slice('#/$defs/'.length);

const because = (
  parentSchema: Schema,
  data: unknown,
  keyword: string,
  params = NO_PARAMS,
): Complaint => ({ keyword, instancePath: '', params, parentSchema, data });

function textCheck(schema: Schema): (data: string) => Complaint | null {
  const { minLength = 0, maxLength = Infinity } = schema;
  const pattern = schema.pattern === undefined ? null : new RegExp(schema.pattern, 'u');
  return (data) => {
    if (data.length > maxLength && lengthOf(data) > maxLength)
      return because(schema, data, 'maxLength');
    if (data.length < 2 * minLength && lengthOf(data) < minLength)
      return because(schema, data, 'minLength');
    return pattern?.test(data) === false ? because(schema, data, 'pattern') : null;
  };
}
