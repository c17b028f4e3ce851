import type { Result } from '@gregor/base'
import type { SchemaTag } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { SchemaSource } from '@gregor/schemas'
import type { Column } from '../engine/database.ts'
import { SqlError, type SqlErrorKind } from '../sql-error.ts'

export interface TopicFacts {
  readonly partitions: number
  readonly isCompacted: boolean
}

interface TopicSchemas {
  /** The newest version of the subject `TOPIC-value`. */
  readonly value: SchemaSource | null
  /** The ids and GUIDs of all versions of that subject. */
  readonly versions: readonly (number | string)[]
  readonly key: SchemaSource | null
  /** The result columns of the continuous query that writes the topic, if there is one. */
  readonly declared?: readonly Column[] | undefined
  /** Changes when that query switches to a new result. */
  readonly build?: string | undefined
}

/**
 * The calls that a child process can make to its broker to look up topics. The broker checks the caller's permissions.
 */
export interface TableCalls {
  'sql.topics': (input: null) => (TopicFacts & { readonly name: string })[]
  'sql.topic': (input: { readonly topic: string }) => TopicFacts
  'sql.schemas': (input: { readonly topic: string }) => TopicSchemas
  /** Returns a warning for each continuous query that feeds the topic and stands still. */
  'sql.staleNotes': (input: { readonly topic: string }) => string[]
  /** Returns the text of the topic's `Declaration`, if it has one and the caller may read the topic. */
  'sql.declaration': (input: { readonly topic: string }) => string | null
  /** Returns the schema that a record refers to, or the reason why such a record cannot be decoded. */
  'sql.schema': (input: { readonly tag: SchemaTag; readonly subject: string }) => Result<SchemaSource, string>
}

export type CallOutcome<Value> = Result<Value, { readonly kind: SqlErrorKind; readonly message: string }>

/** Returns a function that makes one of `Calls`, and throws the error that the broker reports. */
export const asking =
  <Calls extends Record<keyof Calls, (input: never) => unknown>>() =>
  async <Method extends keyof Calls & string>(
    { call }: Pick<ChildContext, 'call'>,
    method: Method,
    input: Parameters<Calls[Method]>[0]
  ): Promise<ReturnType<Calls[Method]>> => {
    const outcome = (await call(method, input)) as CallOutcome<ReturnType<Calls[Method]>>
    if (outcome.ok) return outcome.value
    throw new SqlError(outcome.error.kind, outcome.error.message)
  }

export const ask = asking<TableCalls>()
