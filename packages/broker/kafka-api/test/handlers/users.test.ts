import { expect, test } from '@jest/globals'
import { kinds } from '@gregor/metadata'
import { ApiKey, ErrorCode, type ScramMechanism } from '@gregor/protocol'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { DescribeUserScramCredentialsApi } from '@gregor/protocol/messages/describe-user-scram-credentials'
import { Harness } from '../support/harness.ts'

const bytes = Buffer.from('bytes')
const credential = (user: string, mechanism: ScramMechanism, iterations: number) =>
  kinds.scramCredentials.record(user, mechanism, { salt: bytes, storedKey: bytes, serverKey: bytes, iterations })

test('describes either all users or the named users, including their mechanisms', async () => {
  const harness = new Harness()
  harness.cluster.replay([
    kinds.scramSecret.record(bytes),
    credential('alice', 'SCRAM-SHA-256', 4096),
    credential('alice', 'SCRAM-SHA-512', 8192),
    credential('bob', 'SCRAM-SHA-512', 4096)
  ])
  const alice = [
    { mechanism: 1, iterations: 4096 },
    { mechanism: 2, iterations: 8192 }
  ]
  const all = await harness.call(DescribeUserScramCredentialsApi, 0, { users: null })
  expect(all.results).toMatchObject([
    { user: 'alice', errorCode: 0, credentialInfos: alice },
    { user: 'bob', errorCode: 0, credentialInfos: [{ mechanism: 2, iterations: 4096 }] }
  ])
  const users = ['alice', 'eve', 'bob', 'bob', ''].map((name) => ({ name }))
  const named = await harness.call(DescribeUserScramCredentialsApi, 0, { users })
  expect(named.results.map(({ user, errorCode }) => [user, errorCode])).toEqual([
    ['alice', 0],
    ['eve', ErrorCode.RESOURCE_NOT_FOUND],
    ['bob', ErrorCode.DUPLICATE_RESOURCE],
    ['', ErrorCode.RESOURCE_NOT_FOUND]
  ])
})

test('deleting a user succeeds if an earlier attempt already removed the user, but fails for an unknown user', async () => {
  const harness = new Harness()
  harness.cluster.replay([credential('alice', 'SCRAM-SHA-256', 4096)])
  harness.controller.moves = true
  const notFound = (user: string) => ({ user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage: 'gone' })
  harness.controller.answers.set(ApiKey.AlterUserScramCredentials, { results: [notFound('alice'), notFound('eve')] })
  const deletions = ['alice', 'eve'].map((name) => ({ name, mechanism: 1 }))
  const { results } = await harness.call(AlterUserScramCredentialsApi, 0, { deletions, upsertions: [] })
  expect(results.map(({ errorCode }) => errorCode)).toEqual([0, ErrorCode.RESOURCE_NOT_FOUND])
})
