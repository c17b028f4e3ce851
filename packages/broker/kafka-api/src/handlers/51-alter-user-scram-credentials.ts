import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode, scramMechanismOf } from '@gregor/protocol'
import {
  AlterUserScramCredentialsApi,
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
  type AlterUserScramCredentialsResponseInput,
  type ScramCredentialDeletion
} from '@gregor/protocol/messages/alter-user-scram-credentials'
import { serve } from '../requests/api-registry.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { Failure } from '../requests/handler.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Ports = ForwardPorts & PortsOf<'metadata'>

/**
 * AlterUserScramCredentials: v0
 *
 * Behavior:
 * - The active controller adds, replaces and removes the credentials of users (KIP-554), atomically per user. It
 *   responds once all live brokers have applied the change.
 * - Unlike in Kafka, one request may contain a user's credentials for several mechanisms.
 * - A client that logged in with a delegation token is rejected (KIP-554).
 * - When a user's credential is removed, the user's connections are closed.
 */
export const alterUserScramCredentialsHandler = serve(AlterUserScramCredentialsApi, (ports: Ports) => ({
  handle: (request, context) => {
    if (context.connection.sasl?.login?.byToken === true) {
      const errorMessage = 'Delegation tokens cannot be used to change users. Log in with a password'
      return refuse({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage }, request)
    }
    return alter(ports, request, context)
  },
  failed: refuse,
  errorCodes: ({ results }) => results.map(({ errorCode }) => errorCode)
}))

function refuse(
  failure: Failure,
  { deletions, upsertions }: AlterUserScramCredentialsRequest
): AlterUserScramCredentialsResponseInput {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
  return { results: Array.from(users, (user) => ({ user, ...failure })) }
}

function alter(
  ports: Ports,
  request: AlterUserScramCredentialsRequest,
  context: RequestContext
): Promise<AlterUserScramCredentialsResponse> {
  const { image } = ports.metadata
  const missing = new Set(request.deletions.filter((deletion) => !exists(image, deletion)).map(({ name }) => name))
  // An earlier attempt may already have removed the credentials.
  return forwardRequest(ports, AlterUserScramCredentialsApi, request, context, ({ results, ...response }) => ({
    ...response,
    results: results.map((result) =>
      result.errorCode === ErrorCode.RESOURCE_NOT_FOUND && !missing.has(result.user)
        ? { user: result.user, errorCode: ErrorCode.NONE, errorMessage: null }
        : result
    )
  }))
}

function exists(image: MetadataImage, { name, mechanism }: ScramCredentialDeletion): boolean {
  const known = scramMechanismOf(mechanism)
  return known !== undefined && image.scramCredentials.get(name, known) !== undefined
}
