import type { DescribeClusterRequest, DescribeClusterResponseInput } from '@gregor/protocol/messages/describe-cluster'
import { type Access, withResponse } from '../access.ts'
import { cluster } from '../permissions.ts'
import { clusterOperationsOf } from './03-metadata.ts'

export const describeClusterAccess: Access<DescribeClusterRequest, DescribeClusterResponseInput> = {
  needs: [{ permissions: [cluster.describe], when: 'authorized operations', hides: true }],
  guard: ({ request, client, proceed }) =>
    withResponse(proceed(request), (response) =>
      response.clusterAuthorizedOperations === undefined
        ? response
        : { ...response, clusterAuthorizedOperations: clusterOperationsOf(client) }
    )
}
