import { checked } from '@gregor/client'
import { DescribeUserScramCredentialsApi } from '@gregor/protocol/messages/describe-user-scram-credentials'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { alterUser } from './alter.ts'

export const removeUser = operation({
  name: 'users remove',
  summary: 'Removes all SCRAM credentials of a user. Brokers close the connections of that user.',
  route: 'DELETE /users/{user}',
  permission: { cluster: 'Alter' },
  input: s.object({ user: s.name() }),
  result: s.object({ removed: s.string() }),
  async run(session, { user: name }) {
    const failure = `user ${name} was not removed`
    const response = await session.cluster.request(DescribeUserScramCredentialsApi, { users: [{ name }] })
    const { results } = response
    for (const { errorCode, errorMessage } of [response, ...results]) checked(errorCode, failure, errorMessage)
    const deletions = results.flatMap(({ credentialInfos }) =>
      credentialInfos.map(({ mechanism }) => ({ name, mechanism }))
    )
    await alterUser(session, failure, { deletions, upsertions: [] })
    return { removed: name }
  }
})
