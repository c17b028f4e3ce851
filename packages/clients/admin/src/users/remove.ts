import { checked } from '@gregor/client'
import { DescribeUserScramCredentialsApi } from '@gregor/protocol/messages/describe-user-scram-credentials'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { alterUser } from './alter.ts'

/** `gregor users remove NAME`: removes all credentials of a user, whose connections end. */
export async function removeUser(session: Session, name: string): Promise<Report> {
  const connection = await session.cluster.any()
  const failure = `user ${name} was not removed`
  const answer = await connection.request(DescribeUserScramCredentialsApi, { users: [{ name }] })
  checked(answer.errorCode, failure, answer.errorMessage)
  const { results } = answer
  for (const { errorCode, errorMessage } of results) checked(errorCode, failure, errorMessage)
  const deletions = results.flatMap(({ credentialInfos }) =>
    credentialInfos.map(({ mechanism }) => ({ name, mechanism }))
  )
  await alterUser(session, failure, { deletions, upsertions: [] })
  return { json: { removed: name }, text: `removed: ${name}` }
}
