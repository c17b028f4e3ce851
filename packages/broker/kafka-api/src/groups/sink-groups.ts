import { brokerPrincipal, connectorTopicOf, sinkNameOf } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataSource, SinkState } from '../ports.ts'
import type { Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'

export interface SinkGroupPorts {
  readonly metadata: MetadataSource
  readonly sinkState?: SinkState | undefined
}

/**
 * A sink connector never joins its group, so the coordinator would accept changes that then have no effect. A running
 * sink overwrites a commit, and a sink that also stores its position elsewhere takes no notice of a deletion.
 *
 * Returns undefined at once for any other group. A refusal has the code that a group with members would return.
 */
export function checkSinkGroup(
  { metadata, sinkState }: SinkGroupPorts,
  { group, change }: { readonly group: string; readonly change: 'commit' | 'delete' },
  { connection }: RequestContext
): Promise<Failure | undefined> | undefined {
  const name = sinkNameOf(group)
  if (name === undefined || connection.principal === brokerPrincipal) return undefined
  if (metadata.image.topicByName(connectorTopicOf(name)) === undefined) return undefined
  return sinkState?.(name).then(
    (state) => {
      if (state === 'absent' || (state === 'idle' && change === 'commit')) return undefined
      return {
        errorCode: change === 'commit' ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.NON_EMPTY_GROUP,
        errorMessage: `The group belongs to connector ${name}. Change its offsets with: gregor connectors offsets`
      }
    },
    () => ({
      errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
      errorMessage: `The state of connector ${name} cannot be checked now`
    })
  )
}
