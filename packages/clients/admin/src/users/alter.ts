import { checked } from '@gregor/client'
import {
  AlterUserScramCredentialsApi,
  type AlterUserScramCredentialsRequestInput
} from '@gregor/protocol/messages/alter-user-scram-credentials'
import type { Session } from '../session.ts'

/** Changes the credentials of one user. `failure` is the prefix of the error message. */
export async function alterUser(
  { cluster }: Session,
  failure: string,
  request: AlterUserScramCredentialsRequestInput
): Promise<void> {
  const { results } = await cluster.request(AlterUserScramCredentialsApi, request)
  for (const { errorCode, errorMessage } of results) checked(errorCode, failure, errorMessage)
}
