import { checked } from '@gregor/client'
import { scramMechanismOf } from '@gregor/protocol'
import { DescribeUserScramCredentialsApi } from '@gregor/protocol/messages/describe-user-scram-credentials'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'

export const listUsers = operation({
  name: 'users list',
  summary: 'Lists the SCRAM users, sorted by name.',
  route: 'GET /users',
  permission: { cluster: 'Describe' },
  input: s.object({}),
  result: s.object({
    users: s.array(
      s.object({ user: s.string(), mechanisms: s.array(s.object({ name: s.string(), iterations: s.integer() })) })
    )
  }),
  async run({ cluster }) {
    const { errorCode, errorMessage, results } = await cluster.request(DescribeUserScramCredentialsApi, { users: null })
    checked(errorCode, 'the users were not listed', errorMessage)
    const users = results
      .map(({ user, credentialInfos }) => ({
        user,
        mechanisms: credentialInfos.map(({ mechanism, iterations }) => ({
          name: scramMechanismOf(mechanism) ?? String(mechanism),
          iterations
        }))
      }))
      .sort((left, right) => (left.user < right.user ? -1 : 1))
    return { users }
  }
})
