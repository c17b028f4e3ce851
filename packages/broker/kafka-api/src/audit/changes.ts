import { ConfigResourceType } from '@gregor/config'
import { AclOperation, AclPermission, AclResourceType, principalText } from '@gregor/metadata'
import type { Api } from '@gregor/protocol'
import { AddRaftVoterApi } from '@gregor/protocol/messages/add-raft-voter'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { AlterConfigsApi } from '@gregor/protocol/messages/alter-configs'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { AlterReplicaLogDirsApi } from '@gregor/protocol/messages/alter-replica-log-dirs'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateDelegationTokenApi } from '@gregor/protocol/messages/create-delegation-token'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { DeleteShareGroupOffsetsApi } from '@gregor/protocol/messages/delete-share-group-offsets'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { ExpireDelegationTokenApi } from '@gregor/protocol/messages/expire-delegation-token'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { OffsetDeleteApi } from '@gregor/protocol/messages/offset-delete'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { RenewDelegationTokenApi } from '@gregor/protocol/messages/renew-delegation-token'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { UnregisterControllerApi } from '@gregor/protocol/messages/unregister-controller'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import type { AuditEvent } from './audit-log.ts'

interface Change extends Pick<AuditEvent, 'resource' | 'details'> {
  readonly errorCode?: number | undefined
}

type Describe = (request: unknown, response: unknown) => readonly Change[]

function changes<Request, RequestInput, Response, ResponseInput>(
  { key }: Api<Request, RequestInput, Response, ResponseInput>,
  describe: (request: Request, response: ResponseInput) => readonly Change[]
): readonly [number, Describe] {
  return [key, describe as Describe]
}

/** Maps each admin API key to a function that describes the changes made by a request. */
export const describedChanges: ReadonlyMap<number, Describe> = new Map([
  changes(CreateTopicsApi, (_, { topics }) => topics.map(ofTopic)),
  changes(DeleteTopicsApi, (_, { responses }) =>
    responses.map(({ name, topicId, errorCode }) => ofTopic({ name: name ?? topicId, errorCode }))
  ),
  changes(DeleteRecordsApi, (_, { topics }) =>
    topics.map(({ name, partitions }) => ofTopic({ name, errorCode: errorOf(partitions) }))
  ),
  changes(CreateAclsApi, ({ creations }, { results }) =>
    creations.map((acl, index) => ofAcl({ ...acl, errorCode: results[index]?.errorCode }))
  ),
  changes(DeleteAclsApi, (_, { filterResults }) =>
    filterResults.flatMap(({ matchingAcls }) => matchingAcls.map(ofAcl))
  ),
  changes(AlterConfigsApi, ofConfigs),
  changes(AlterReplicaLogDirsApi, (_, { results }) =>
    results.map(({ topicName, partitions }) => ofTopic({ name: topicName, errorCode: errorOf(partitions) }))
  ),
  changes(IncrementalAlterConfigsApi, ofConfigs),
  changes(CreatePartitionsApi, (_, { results }) => results.map(ofTopic)),
  changes(CreateDelegationTokenApi, (_, { tokenId, principalType, principalName, errorCode }) => [
    { resource: `delegationToken ${tokenId}`, details: `for ${principalText(principalType, principalName)}`, errorCode }
  ]),
  changes(RenewDelegationTokenApi, ofToken),
  changes(ExpireDelegationTokenApi, ofToken),
  changes(DeleteGroupsApi, (_, { results }) =>
    results.map(({ groupId, errorCode }) => ({ resource: `group ${groupId}`, errorCode }))
  ),
  changes(ElectLeadersApi, (_, { replicaElectionResults }) =>
    replicaElectionResults.map(({ topic, partitionResult }) =>
      ofTopic({ name: topic, errorCode: errorOf(partitionResult) })
    )
  ),
  changes(AlterPartitionReassignmentsApi, ({ topics }, { errorCode, responses }) =>
    topics.map(({ name }) => {
      const partitions = responses.find((response) => response.name === name)?.partitions ?? []
      return ofTopic({ name, errorCode: errorCode || errorOf(partitions) })
    })
  ),
  changes(OffsetDeleteApi, ({ groupId }, { errorCode, topics }) => [
    {
      resource: `group ${groupId}`,
      details: `offsets of ${topics.map(({ name }) => name).join(', ')}`,
      errorCode: errorCode || errorOf(topics.flatMap(({ partitions }) => partitions))
    }
  ]),
  changes(AlterClientQuotasApi, ({ entries }, response) =>
    entries.map(({ entity, ops }, index) => ({
      resource: entity.map(({ entityType, entityName }) => `${entityType} ${entityName ?? '(default)'}`).join(', '),
      details: ops.map(({ key, value, remove }) => `${key} ${remove ? 'removed' : value}`).join(', '),
      errorCode: response.entries[index]?.errorCode
    }))
  ),
  changes(AlterUserScramCredentialsApi, (_, { results }) =>
    results.map(({ user, errorCode }) => ({ resource: `user ${user}`, errorCode }))
  ),
  changes(UpdateFeaturesApi, ({ featureUpdates }, { errorCode, results = [] }) =>
    featureUpdates.map(({ feature, maxVersionLevel }) => ({
      resource: `feature ${feature}`,
      details: `level ${maxVersionLevel}`,
      errorCode: errorCode || results.find((result) => result.feature === feature)?.errorCode
    }))
  ),
  changes(UnregisterBrokerApi, ({ brokerId }, { errorCode }) => [{ resource: `broker ${brokerId}`, errorCode }]),
  changes(UnregisterControllerApi, ({ controllerId }, { errorCode }) => [
    { resource: `controller ${controllerId}`, errorCode }
  ]),
  changes(AddRaftVoterApi, ({ voterId }, { errorCode }) => [{ resource: `voter ${voterId}`, errorCode }]),
  changes(RemoveRaftVoterApi, ({ voterId }, { errorCode }) => [{ resource: `voter ${voterId}`, errorCode }]),
  changes(AlterShareGroupOffsetsApi, (request, { errorCode, responses }) =>
    ofShareOffsets(request, errorCode || errorOf(responses.flatMap(({ partitions }) => partitions)))
  ),
  changes(DeleteShareGroupOffsetsApi, (request, { errorCode, responses }) =>
    ofShareOffsets(request, errorCode || errorOf(responses))
  )
])

interface Failable {
  readonly errorCode?: number | undefined
}

const errorOf = (parts: readonly Failable[]): number | undefined => parts.find(({ errorCode }) => errorCode)?.errorCode

const ofTopic = ({ name, errorCode }: Failable & { readonly name: string }): Change => ({
  resource: `topic ${name}`,
  errorCode
})

function ofShareOffsets(
  { groupId, topics }: { readonly groupId: string; readonly topics: readonly { readonly topicName: string }[] },
  errorCode: number | undefined
): readonly Change[] {
  const details = `offsets of ${topics.map(({ topicName }) => topicName).join(', ')}`
  return [{ resource: `group ${groupId}`, details, errorCode }]
}

/** These requests identify a token by its secret, so the log does not say which token was changed. */
function ofToken(_: unknown, { errorCode }: Failable): readonly Change[] {
  return [{ resource: 'delegationToken', errorCode }]
}

const wordOf = (codes: Readonly<Record<string, number>>, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? String(code)

function ofAcl(
  acl: Failable & {
    readonly resourceType: number
    readonly resourceName: string
    readonly principal: string
    readonly host: string
    readonly operation: number
    readonly permissionType: number
  }
): Change {
  const [permission, operation] = [wordOf(AclPermission, acl.permissionType), wordOf(AclOperation, acl.operation)]
  return {
    resource: `${wordOf(AclResourceType, acl.resourceType)} ${acl.resourceName}`,
    details: `${permission} ${operation} to ${acl.principal} at ${acl.host}`,
    errorCode: acl.errorCode
  }
}

interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

type ChangedResource = ConfigResource & { readonly configs: readonly { readonly name: string }[] }

/** Describes config changes. The description includes the config names but not their values. */
function ofConfigs(
  { resources }: { readonly resources: readonly ChangedResource[] },
  { responses }: { readonly responses: readonly (ConfigResource & Failable)[] }
): readonly Change[] {
  return responses.map(({ resourceType, resourceName, errorCode }) => ({
    resource: `${wordOf(ConfigResourceType, resourceType)} ${resourceName || '(default)'}`,
    details: resources
      .filter((resource) => resource.resourceType === resourceType && resource.resourceName === resourceName)
      .flatMap(({ configs }) => configs.map(({ name }) => name))
      .join(', '),
    errorCode
  }))
}
