import type { Infer, Schema } from './schema.ts'
import type { Session } from './session.ts'

/** The required ACL operations, by resource type. If the object is empty, any user may run the operation. */
export interface Permission {
  readonly cluster?: OneOrMore<'Describe' | 'DescribeConfigs' | 'Alter' | 'AlterConfigs' | 'Create'>
  /**
   * If the input has a field named `topic`, `group` or `transactionalId`, the HTTP route checks the permission on that
   * resource. Permissions on all other resources are checked by the brokers, because an operation sends its requests on
   * behalf of the caller.
   */
  readonly topic?: OneOrMore<
    'Describe' | 'DescribeConfigs' | 'Alter' | 'AlterConfigs' | 'Create' | 'Delete' | 'Read' | 'Write'
  >
  readonly group?: OneOrMore<'Describe' | 'DescribeConfigs' | 'AlterConfigs' | 'Delete' | 'Read'>
  readonly transactionalId?: OneOrMore<'Describe' | 'Write'>
  /** A cluster-level permission that is required only if the input specifies a broker. */
  readonly broker?: 'DescribeConfigs' | 'AlterConfigs'
}

type OneOrMore<Item> = Item | readonly Item[]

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
  /** Set this if the operation needs broker-local state that is not available through the Kafka protocol. */
  readonly runsOn?: 'leaders' | 'coordinator' | 'controller' | 'any broker'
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
