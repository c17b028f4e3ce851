import type { FindCoordinatorRequest, FindCoordinatorResponseInput } from '@gregor/protocol/messages/find-coordinator'
import { BATCHED_VERSION, KeyType, SHARE_VERSION } from '../../handlers/10-find-coordinator.ts'
import { type Access, proceedOrReject, splitItems } from '../access.ts'
import { cluster, group, transactionalId } from '../permissions.ts'

export const findCoordinatorAccess: Access<FindCoordinatorRequest, FindCoordinatorResponseInput> = {
  needs: [
    { permissions: [group.describe], when: 'groups' },
    { permissions: [transactionalId.describe], when: 'transactional ids' },
    { permissions: [cluster.clusterAction], when: 'share groups' }
  ],
  guard: (call) => {
    const { request, context, client } = call
    if (request.keyType === KeyType.share) {
      return proceedOrReject(call, context.apiVersion < SHARE_VERSION ? undefined : client.check(cluster.clusterAction))
    }
    const permission = request.keyType === KeyType.transaction ? transactionalId.describe : group.describe
    if (context.apiVersion < BATCHED_VERSION) return proceedOrReject(call, client.check(permission, request.key))
    return splitItems(call, { items: 'coordinatorKeys', answers: 'coordinators' }, (key) =>
      client.check(permission, key)
    )
  }
}
