import { checked, type Cluster } from '@gregor/client'
import { scramMechanismOf } from '@gregor/protocol'
import { DescribeUserScramCredentialsApi } from '@gregor/protocol/messages/describe-user-scram-credentials'
import { list, table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'

export interface ScramUser {
  readonly user: string
  readonly mechanisms: readonly { readonly name: string; readonly iterations: number }[]
}

/** `gregor users list`: those that log in by SCRAM. */
export async function listUsers({ cluster }: Session): Promise<Report> {
  const users = await scramUsers(cluster)
  if (users.length === 0) {
    return { json: { users }, text: 'there are no SCRAM users: `gregor users add NAME` adds one' }
  }
  const rows = users.map(({ user, mechanisms }) => [user, list(mechanisms.map(({ name }) => name))])
  return { json: { users }, text: table(['user', 'mechanisms'], rows) }
}

/** By name. */
export async function scramUsers(cluster: Cluster): Promise<ScramUser[]> {
  const connection = await cluster.any()
  const { errorCode, errorMessage, results } = await connection.request(DescribeUserScramCredentialsApi, {
    users: null
  })
  checked(errorCode, 'the users were not listed', errorMessage)
  return results
    .map(({ user, credentialInfos }) => ({
      user,
      mechanisms: credentialInfos.map(({ mechanism, iterations }) => ({
        name: scramMechanismOf(mechanism) ?? String(mechanism),
        iterations
      }))
    }))
    .sort((left, right) => (left.user < right.user ? -1 : 1))
}
