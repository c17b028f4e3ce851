import { RecordError, type Schema, type Value } from './schema.ts'

/** A value does not fit its schema. Each enclosing struct adds its field to the message. */
export class Mismatch extends RecordError {
  readonly #problem: string
  #path = ''

  /** `problem` continues a sentence whose subject is the value, such as `must be a string`. */
  constructor(problem: string) {
    super(`The data ${problem}.`)
    this.#problem = problem
  }

  static inField(error: unknown, name: string): unknown {
    if (!(error instanceof Mismatch)) return error
    error.#path = error.#path === '' ? name : `${name}.${error.#path}`
    error.message = `Field ${error.#path} ${error.#problem}.`
    return error
  }
}

export function mismatch(problem: string): never {
  throw new Mismatch(problem)
}

/** Returns the value that stands for null under this schema. */
export function valueForNull(schema: Schema, usesDefault: boolean): Value {
  if (usesDefault && schema.default !== undefined && schema.default !== null) return schema.default
  return schema.optional ? null : mismatch('is null or missing, but its schema requires a value')
}

export const wrongType = ({ type }: Schema): never => mismatch(`is not of the type ${type}, which its schema requires`)

const isInteger = (bits: number) => (value: Value) =>
  typeof value === 'bigint'
    ? value === BigInt.asIntN(bits, value)
    : Number.isSafeInteger(value) && (value as number) >= -(2 ** (bits - 1)) && (value as number) < 2 ** (bits - 1)
const isNumber = (value: Value): boolean => typeof value === 'number'

/** Checks a value that is not null, without looking inside it. */
export const fits: Readonly<Record<Schema['type'], (value: Value) => boolean>> = {
  int8: isInteger(8),
  int16: isInteger(16),
  int32: isInteger(32),
  int64: isInteger(64),
  float32: isNumber,
  float64: isNumber,
  boolean: (value) => typeof value === 'boolean',
  string: (value) => typeof value === 'string',
  bytes: (value) => value instanceof Uint8Array,
  array: Array.isArray,
  map: (value) => value instanceof Map,
  struct: Array.isArray
}
