import type { Call, Permission } from '@gregor/admin'
import { KafkaError } from '@gregor/client'
import { type Permission as AclPermission, permissions } from '@gregor/kafka-api'
import { brokerPrincipal } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'

/** A call with the code that runs it. `Context` is what the node provides to that code. */
export interface NodeCall<Context = unknown> extends Call {
  readonly run: (context: Context, input: never) => unknown
}

/** Declares a call to another node. Its input and its result travel as JSON. */
export const nodeCall = <Context, Input, Result>(
  call: Call<Input, Result> & {
    readonly run: (context: Context, input: Input) => NoInfer<Result> | Promise<NoInfer<Result>>
  }
): Call<Input, Result> & Pick<NodeCall<Context>, 'run'> => call

/** The user on whose behalf a call is made. */
export interface CallUser {
  readonly principal: string
  may(permission: AclPermission, name?: string): boolean
  /** Throws if the user lacks the permission. */
  require(permission: AclPermission, name?: string): void
}

/**
 * Checks the user's permissions for the cluster and for the resources that the input names. Permissions on any other
 * resource are checked where it is used.
 */
export function requirePermission(user: CallUser, permission: Permission | 'brokers', input: unknown): void {
  if (permission === 'brokers') {
    if (user.principal === brokerPrincipal) return
    throw new KafkaError('only brokers may make this call', { code: ErrorCode.CLUSTER_AUTHORIZATION_FAILED })
  }
  for (const resource of ['cluster', 'topic', 'group', 'transactionalId'] as const) {
    const name = (input as Readonly<Record<string, unknown>>)[resource]
    if (resource !== 'cluster' && typeof name !== 'string') continue
    for (const operation of [permission[resource] ?? []].flat()) {
      // As in Kafka, the Create permission on the cluster allows the caller to create any topic.
      if (resource === 'topic' && operation === 'Create' && user.may(permissions.cluster.create)) continue
      // oxlint-disable-next-line import/namespace -- the compiler checks the key
      const required = Object.values<AclPermission>(permissions[resource]).find((each) => each.name === operation)!
      user.require(required, resource === 'cluster' ? undefined : String(name))
    }
  }
}
