import { ConfigResourceType } from '@gregor/config'
import type { AlterConfigsRequest, AlterConfigsResponseInput } from '@gregor/protocol/messages/alter-configs'
import type { DescribeConfigsRequest, DescribeConfigsResponseInput } from '@gregor/protocol/messages/describe-configs'
import type { IncrementalAlterConfigsRequest } from '@gregor/protocol/messages/incremental-alter-configs'
import type { Failure } from '../../requests/handler.ts'
import { type Access, type Need, splitItems } from '../access.ts'
import type { ClientPermissions } from '../client-permissions.ts'
import { cluster, group, topic } from '../permissions.ts'

type Operation = 'describeConfigs' | 'alterConfigs'

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

export const describeConfigsAccess: Access<DescribeConfigsRequest, DescribeConfigsResponseInput> = {
  needs: needsOf('describeConfigs'),
  guard: (call) => splitItems(call, { items: 'resources', answers: 'results' }, checker(call.client, 'describeConfigs'))
}

export const alterConfigsAccess: Access<AlterConfigsRequest, AlterConfigsResponseInput> = {
  needs: needsOf('alterConfigs'),
  guard: (call) => splitItems(call, { items: 'resources', answers: 'responses' }, checker(call.client, 'alterConfigs'))
}

export const incrementalAlterConfigsAccess: Access<IncrementalAlterConfigsRequest, AlterConfigsResponseInput> = {
  needs: needsOf('alterConfigs'),
  guard: (call) => splitItems(call, { items: 'resources', answers: 'responses' }, checker(call.client, 'alterConfigs'))
}

function needsOf(operation: Operation): readonly Need[] {
  return [
    { permissions: [topic[operation]], when: 'topics' },
    { permissions: [group[operation]], when: 'groups' },
    { permissions: [cluster[operation]], when: 'everything else' }
  ]
}

function checker(client: ClientPermissions, operation: Operation): (resource: Resource) => Failure | undefined {
  return ({ resourceType, resourceName }) => {
    const named = { [ConfigResourceType.topic]: topic, [ConfigResourceType.group]: group }[resourceType]
    return named === undefined ? client.check(cluster[operation]) : client.check(named[operation], resourceName)
  }
}
