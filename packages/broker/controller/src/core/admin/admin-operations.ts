import type { Api } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { AlterConfigsApi } from '@gregor/protocol/messages/alter-configs'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateDelegationTokenApi } from '@gregor/protocol/messages/create-delegation-token'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { ExpireDelegationTokenApi } from '@gregor/protocol/messages/expire-delegation-token'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { RenewDelegationTokenApi } from '@gregor/protocol/messages/renew-delegation-token'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { requestsDrain } from '../balance/drain-check.ts'
import type { Operation, RequestOrigin } from '../outcome.ts'
import { createAcls, deleteAcls } from './acls.ts'
import { decodeRequest, encodeResponse } from './api-bytes.ts'
import { alterClientQuotas } from './alter-client-quotas.ts'
import { alterConfigs, incrementalAlterConfigs } from './alter-configs.ts'
import { alterPartitionReassignments } from './alter-partition-reassignments.ts'
import { alterUserScramCredentials } from './alter-user-scram-credentials.ts'
import { createPartitions } from './create-partitions.ts'
import { createTopics } from './create-topics.ts'
import { createDelegationToken, expireDelegationToken, renewDelegationToken } from './delegation-tokens.ts'
import { deleteTopics } from './delete-topics.ts'
import { electLeaders } from './elect-leaders.ts'
import { unregisterBroker } from './unregister-broker.ts'
import { updateFeatures } from './update-features.ts'

interface DecodedRequest {
  readonly operation: Operation<unknown>
  /** Whether the request starts or previews a drain, which is checked against the brokers' disk usage. */
  readonly isDrain: boolean
}

/** A Kafka API that the active controller serves, with encoded request and response bodies. */
export interface AdminOperation {
  /**
   * Decodes a request into an operation. Throws a ProtocolError if the bytes are malformed. `from.requestId` is the
   * same for all retries of a request, or undefined if unknown. `from.principal` identifies the client.
   */
  decode(body: Uint8Array, version: number, from: RequestOrigin): DecodedRequest
  encode(response: unknown, version: number): Buffer
}

/** Every Kafka API that brokers forward to the active controller, by key. */
export const adminOperations: ReadonlyMap<number, AdminOperation> = new Map([
  served(CreateTopicsApi, (request, { requestId }) => createTopics(request, requestId)),
  served(DeleteTopicsApi, deleteTopics),
  served(CreateAclsApi, (request) => (state) => createAcls(state, request)),
  served(DeleteAclsApi, (request) => (state) => deleteAcls(state, request)),
  served(AlterConfigsApi, alterConfigs, requestsDrain),
  served(AlterPartitionReassignmentsApi, (request) => alterPartitionReassignments(request, { byHand: true })),
  served(CreatePartitionsApi, createPartitions),
  served(ElectLeadersApi, electLeaders),
  served(IncrementalAlterConfigsApi, incrementalAlterConfigs, requestsDrain),
  served(AlterClientQuotasApi, (request) => (state) => alterClientQuotas(state, request)),
  served(
    AlterUserScramCredentialsApi,
    (request) => (state, context) => alterUserScramCredentials(state, request, context)
  ),
  served(CreateDelegationTokenApi, createDelegationToken),
  served(RenewDelegationTokenApi, renewDelegationToken),
  served(ExpireDelegationTokenApi, expireDelegationToken),
  served(UnregisterBrokerApi, (request) => (state) => unregisterBroker(state, request)),
  served(UpdateFeaturesApi, (request) => (state) => updateFeatures(state, request))
])

function served<Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  operationOf: (request: Request, from: RequestOrigin, version: number) => Operation<ResponseInput>,
  isDrain: (request: Request) => boolean = () => false
): [number, AdminOperation] {
  return [
    api.key,
    {
      decode(body, version, from) {
        const request = decodeRequest(api, body, version)
        return { operation: operationOf(request, from, version), isDrain: isDrain(request) }
      },
      encode: (response, version) => encodeResponse(api, response as ResponseInput, version)
    }
  ]
}
