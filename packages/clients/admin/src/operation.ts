import type { Permission, RunsOn } from './call.ts'
import type { Infer, Schema } from './schema.ts'
import type { Session } from './session.ts'

/** Defines an operation. The command, the `/admin/v1` route and the reference entry are derived from it. */
export interface Operation<Input = never, Result = unknown> {
  /** The command name, such as `topics create`. The command is generated unless there is a hand-written one. */
  readonly name: string
  /** One sentence that starts with a verb, such as "Creates a topic." */
  readonly summary: string
  /**
   * The method and the path below `/admin/v1`. Each `{name}` in the path is an input field. For GET and DELETE, the
   * remaining fields are query parameters. For other methods, they go in the JSON body.
   */
  readonly route: `${'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'} /${string}`
  /** Set if the operation changes nothing even though it is not a GET. It is then allowed in read-only mode. */
  readonly isReadOnly?: true
  /** Set if the operation needs state that is not available through the Kafka protocol (see `nodeOperation`). */
  readonly runsOn?: Exclude<RunsOn, 'named broker'>
  /** Set this if the result can be large. A broker then builds and sends only this many at a time, and others wait. */
  readonly atOnceMax?: number
  /** An object schema. */
  readonly input: Schema
  readonly permission: Permission
  /** An object schema. */
  readonly result: Schema
  /** Resolves with data, never with formatted text. On failure, rejects with a KafkaError. */
  readonly run: (session: Session, input: Input) => Promise<Result>
}

export type InputOf<Row> = Row extends Operation<infer Input> ? Input : never
export type ResultOf<Row> = Row extends Operation<never, infer Result> ? Result : never

export function operation<Input extends Schema, Result extends Schema>(
  row: Operation<Infer<Input>, NoInfer<Infer<Result>>> & { readonly input: Input; readonly result: Result }
): Operation<Infer<Input>, Infer<Result>> {
  return row
}
