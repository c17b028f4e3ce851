import type { Schema } from './schema.ts'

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

/**
 * The node that runs a call. The input says which one it is: `coordinator` needs the field `group`, and `named broker`
 * the field `broker`. `leaders` are those of `topic` and `partition`, or all live brokers if there is no topic. Their
 * results consist of lists, which are joined, and the list `missing` says why a leader has not contributed.
 */
export type RunsOn = 'any broker' | 'named broker' | 'coordinator' | 'controller' | 'leaders'

/** What the sender of a call to a node must know. The node's side adds `run` (see `nodeCall`). */
export interface Call<Input = unknown, Result = unknown> {
  /** Unique among all calls. Brokers of neighboring releases use it with each other, so it must not change. */
  readonly name: string
  readonly runsOn: RunsOn
  readonly input: Schema<Input>
  readonly result: Schema<Result>
  /** Only a broker that acts in its own name may make a call whose permission is `brokers`. */
  readonly permission: Permission | 'brokers'
  readonly timeoutMs?: number
}

/** Rejects with a KafkaError. Its reason is `too-old` if the node's release does not have the call. */
export type SendCall = <Input, Result>(call: Call<Input, Result>, input: NoInfer<Input>) => Promise<Result>
