import { err, ok } from '@gregor/base'
import { type Json, parseJson, RecordError, withoutComments } from '@gregor/data'
import type { Outcome, SchemaFault } from './types.ts'

/** Messages are truncated because they quote client input. */
const MESSAGE_LENGTH_MAX = 1000

/** Thrown to abort the traversal of a schema or payload at any depth. `attempt` converts it to an outcome. */
class Refusal extends RecordError {
  readonly kind: SchemaFault['kind']

  constructor(kind: SchemaFault['kind'], message: string) {
    super(shorten(message))
    this.kind = kind
  }
}

export const shorten = (message: string): string =>
  message.length > MESSAGE_LENGTH_MAX ? `${message.slice(0, MESSAGE_LENGTH_MAX)}…` : message

export function invalid(message: string): never {
  throw new Refusal('schema', message)
}

export function payloadMismatch(message: string): never {
  throw new Refusal('payload', message)
}

export function limitExceeded(message: string): never {
  throw new Refusal('limit', message)
}

export function attempt<Value>(work: () => Value): Outcome<Value> {
  try {
    return ok(work())
  } catch (error) {
    if (error instanceof Refusal) return err({ kind: error.kind, message: error.message })
    if (error instanceof RecordError) return err({ kind: 'payload', message: shorten(error.message) })
    // Syntactic nesting is limited, but named types and references can form a chain of any length.
    if (String(error).includes('Maximum call stack size')) {
      return err({ kind: 'limit', message: 'The types of the schema are nested too deeply.' })
    }
    throw error
  }
}

/** Runs `work` on client input and converts any error to a `Refusal` whose message starts with `subject`. */
export function refusing<Value>(kind: SchemaFault['kind'], subject: string, work: () => Value): Value {
  try {
    return work()
  } catch (error) {
    throw new Refusal(error instanceof Refusal ? error.kind : kind, `${subject}: ${(error as Error).message}`)
  }
}

/** Some editors start a file with a byte order mark. RFC 8259 allows a parser to ignore the mark. */
const unmarked = (text: string): string => (text.startsWith('\ufeff') ? text.slice(1) : text)

export function schemaJson(text: string, { hasComments = false } = {}): Json {
  const parsed = parseJson(hasComments ? withoutComments(unmarked(text)) : unmarked(text))
  return parsed.ok ? parsed.value : invalid(`The schema is not JSON: ${parsed.error}.`)
}

export function payloadJson(text: string): Json {
  const parsed = parseJson(unmarked(text))
  return parsed.ok ? parsed.value : payloadMismatch(`The data is not JSON: ${parsed.error}.`)
}

/** A limit for work that can grow much faster than its input. */
export class Budget {
  #left: number
  readonly #message: string

  constructor(steps: number, message: string) {
    this.#left = steps
    this.#message = message
  }

  spend(steps = 1): void {
    this.#left -= steps
    if (this.#left < 0) limitExceeded(this.#message)
  }
}
