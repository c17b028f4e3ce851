import { expect, test } from '@jest/globals'
import { allQuotas, kinds, type MetadataRecord, scramUsers } from '@gregor/metadata'
import { ErrorCode, type ScramMechanism } from '@gregor/protocol'
import { serveUsers } from '../../../src/served/users.ts'
import { UserCopier } from '../../../src/state/settings/user-copier.ts'
import type { Round } from '../../../src/state/task.ts'
import { settingPorts } from '../../support/setting-ports.ts'
import { linkWith } from '../../support/state.ts'

interface Access {
  readonly principal?: string
  readonly allowed?: readonly string[]
  readonly isKafka?: boolean
}

class Site {
  readonly #site = settingPorts()
  readonly image = this.#site.controller.image
  readonly #copier = new UserCopier(this.#site.ports, () => [])

  #write(record: MetadataRecord): void {
    this.#site.controller.ask(() => ({ records: [record], response: undefined }))
  }

  setUser(user: string, password: string | undefined, mechanism: ScramMechanism = 'SCRAM-SHA-512'): void {
    const key = Buffer.from(password ?? '')
    const credential = { salt: key, storedKey: key, serverKey: key, iterations: 4096 }
    this.#write(kinds.scramCredentials.record(user, mechanism, password === undefined ? undefined : credential))
  }

  setQuota(type: string, name: string | null, value: number | undefined): void {
    const key = type === 'ip' ? 'connection_creation_rate' : 'producer_byte_rate'
    this.#write(kinds.quotas.record(new Map([[type, name]]), key, value))
  }

  get state(): string[] {
    const users = this.image.scramCredentials.entries().map(([user, , { salt }]) => `${user}:${salt.toString()}`)
    return [...users, ...this.image.quotas.entries().map(([entity, , value]) => `${[...entity.values()][0]}=${value}`)]
  }

  /** Runs one round, and returns the differences. */
  async copyFrom({ image }: Site, access: Access = {}): Promise<string[]> {
    const { principal = 'User:link', allowed = ['Alter', 'DescribeConfigs'], isKafka = false } = access
    const may = ({ name }: { name: string }): boolean => allowed.includes(name)
    const call = () =>
      serveUsers({ image }).run({ caller: { principal, may } } as never, { clusterId: 'source' } as never)
    const responses: Record<string, () => object> = {
      DescribeCluster: () => ({
        callStatus: 200,
        callReply: isKafka ? null : Buffer.from(JSON.stringify({ result: call() }))
      }),
      DescribeUserScramCredentials: () => ({ results: scramUsers(image).map((user) => ({ user, errorCode: 0 })) }),
      DescribeDelegationToken: () => ({ tokens: [{}] }),
      DescribeClientQuotas: () => ({
        errorCode: allowed.includes('DescribeConfigs') ? 0 : ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
        entries: allQuotas(image).map(({ entity, limits }) => ({
          entity: Array.from(entity, ([entityType, entityName]) => ({ entityType, entityName })),
          values: Array.from(limits, ([key, value]) => ({ key, value }))
        }))
      })
    }
    const cluster = {
      any: async () => ({ served: { has: () => true } }),
      request: async ({ name }: { name: string }) => responses[name]!()
    }
    await this.#copier.run({ link: linkWith(), source: { cluster } } as unknown as Round)
    return this.#copier.differences(linkWith()).map(({ code, message }) => `${code} ${message.split(': ')[1] ?? ''}`)
  }
}

function sites(): [Site, Site] {
  const [a, b] = [new Site(), new Site()]
  a.setUser('alice', 'one')
  a.setQuota('user', 'alice', 10)
  return [a, b]
}

test('users and quotas are copied, updated and removed', async () => {
  const [a, b] = sites()
  b.setUser('local', 'own')
  a.setQuota('ip', null, 3)
  expect([await b.copyFrom(a), b.state]).toEqual([[], ['local:own', 'alice:one', 'alice=10', 'null=3']])
  a.setUser('alice', 'two')
  a.setQuota('user', 'alice', 20)
  a.setQuota('ip', null, undefined)
  expect([await b.copyFrom(a), b.state]).toEqual([[], ['local:own', 'alice:two', 'alice=20']])
  a.setUser('alice', undefined)
  expect([await b.copyFrom(a), b.state]).toEqual([[], ['local:own', 'alice=20']])
})

test('what an operator has set is named, and is neither replaced, extended nor removed', async () => {
  const [a, b] = sites()
  b.setUser('alice', 'own', 'SCRAM-SHA-256')
  await b.copyFrom(a)
  b.setQuota('user', 'alice', 99)
  expect(await b.copyFrom(a)).toEqual(['user-differs alice.', 'quota-differs producer_byte_rate=10 of user alice.'])
  a.setUser('alice', undefined)
  a.setQuota('user', 'alice', undefined)
  expect([await b.copyFrom(a), b.state, b.image.settingOwners.entries()]).toEqual([[], ['alice:own', 'alice=99'], []])
})

test.each<Access>([{ principal: 'User:ANONYMOUS' }, { allowed: ['DescribeConfigs'] }])(
  'passwords are withheld from %j',
  async (access) => {
    const [a, b] = sites()
    expect([await b.copyFrom(a, access), b.state]).toEqual([['missing-users alice.'], ['alice=10']])
  }
)

test('what the link may no longer read is kept and named', async () => {
  const [a, b] = sites()
  expect(await b.copyFrom(new Site(), { allowed: [] })).toEqual([])
  await b.copyFrom(a)
  expect(await b.copyFrom(a, { allowed: [] })).toEqual(['user-differs alice.', 'quotas-not-read '])
  expect(b.state).toEqual(['alice:one', 'alice=10'])
})

test('from Kafka, valid quotas are copied, and the rest is named', async () => {
  const [a, b] = sites()
  a.setQuota('ip', 'host.example', 3)
  expect(await b.copyFrom(a, { isKafka: true })).toEqual([
    expect.stringMatching(/^quota-not-copied connection_creation_rate=3 of ip host.example/),
    'missing-users alice.',
    'tokens-not-copied '
  ])
  expect(b.state).toEqual(['alice=10'])
})

test('with links in both directions, what is removed does not come back', async () => {
  const [a, b] = sites()
  await b.copyFrom(a)
  a.setUser('alice', undefined)
  a.setQuota('user', 'alice', undefined)
  expect([await a.copyFrom(b), await b.copyFrom(a), a.state, b.state]).toEqual([[], [], [], []])
})
