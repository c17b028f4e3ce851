import { RecordError, type Schema, type Value } from '../kit/index.ts'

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
