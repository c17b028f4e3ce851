import { groupBy } from '@gregor/base'
import { type MetadataImage, scramMechanismsOf, scramUsers } from '@gregor/metadata'
import { ErrorCode, scramMechanisms } from '@gregor/protocol'
import {
  DescribeUserScramCredentialsApi,
  type DescribeUserScramCredentialsResultInput
} from '@gregor/protocol/messages/describe-user-scram-credentials'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DescribeUserScramCredentials: v0
 *
 * Behavior:
 * - Returns the mechanisms and iteration counts of users' credentials (KIP-554). An empty list means all users.
 * - A user without credentials gets RESOURCE_NOT_FOUND, and a user listed twice gets DUPLICATE_RESOURCE.
 */
export const describeUserScramCredentialsHandler = serve(
  DescribeUserScramCredentialsApi,
  ({ metadata }: PortsOf<'metadata'>) => ({
    handle: ({ users }) => {
      const { image } = metadata
      const named = (users ?? []).map(({ name }) => name)
      const names = named.length === 0 ? scramUsers(image) : named
      const results = Array.from(
        groupBy(names, (name) => name),
        ([name, mentions]) => (mentions.length === 1 ? describe(image, name) : namedTwice(name))
      )
      return { errorCode: ErrorCode.NONE, errorMessage: null, results }
    },
    // As in Kafka, each requested user gets one result. The results do not include the user names.
    failed: (failure, { users }) => ({
      ...failure,
      results: (users ?? []).map(() => ({ ...failure, user: '', credentialInfos: [] }))
    }),
    errorCodes: ({ errorCode, results }) => [errorCode, ...results.map((result) => result.errorCode)]
  })
)

function describe(image: MetadataImage, user: string): DescribeUserScramCredentialsResultInput {
  const credentialInfos = scramMechanismsOf(image, user).map((mechanism) => ({
    mechanism: scramMechanisms[mechanism].code,
    iterations: image.scramCredentials.get(user, mechanism)!.iterations
  }))
  if (credentialInfos.length > 0) return { user, errorCode: ErrorCode.NONE, errorMessage: null, credentialInfos }
  const errorMessage = `Attempt to describe a user credential that does not exist: ${user}`
  return { user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage, credentialInfos }
}

function namedTwice(user: string): DescribeUserScramCredentialsResultInput {
  const errorMessage = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`
  return { user, errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage, credentialInfos: [] }
}
