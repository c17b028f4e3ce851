// Tests successful and failed SASL authentication with kafkajs, kcat, confluent-kafka (librdkafka) and Kafka's Java
// tools.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs, { type SASLOptions } from 'kafkajs'
import { TokenProvider } from '../../packages/broker/kafka-api/test/support/token-provider.ts'
import { killBroker, type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { runKafkaTool } from '../support/java/kafka-tools.ts'
import { run, type RunResult, runOk } from '../support/run.ts'

const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule'
const moduleOf = (mechanism: string): string => (mechanism === 'PLAIN' ? plain : scram)

let provider: TokenProvider
let cluster: TestCluster
beforeAll(async () => {
  provider = await TokenProvider.start()
  cluster = await startTestCluster({
    settings: {
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'listener.name.plaintext.plain.sasl.jaas.config': `${plain} required user_admin="admin-secret";`,
      'sasl.oauthbearer.jwks.endpoint.url': provider.url,
      'sasl.oauthbearer.expected.issuer': 'https://provider.example',
      'sasl.oauthbearer.expected.audience': 'kafka',
      'delegation.token.secret.key': 'token-secret',
      'gregor.bootstrap.scram':
        'SCRAM-SHA-512=[name=admin,password=admin-secret],SCRAM-SHA-256=[name=admin,password=admin-secret]'
    }
  })
}, 90_000)
afterAll(async () => {
  await cluster?.dispose()
  await provider?.stop()
}, 60_000)

/** Writes a Kafka client config file with the given credentials. */
async function clientFile(mechanism: string, user = 'admin', password = 'admin-secret'): Promise<string> {
  const path = join(cluster.layout.folder, `${mechanism}-${user}-${password}.properties`)
  const jaas = `${moduleOf(mechanism)} required username="${user}" password="${password}";`
  await writeFile(path, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${mechanism}\nsasl.jaas.config=${jaas}\n`)
  return path
}

const kcat = (mechanism: string, password: string, user = 'admin'): Promise<RunResult> => {
  const settings = { 'security.protocol': 'sasl_plaintext', 'sasl.mechanism': mechanism, 'sasl.username': user }
  const pairs = Object.entries({ ...settings, 'sasl.password': password }).flatMap(([key, value]) => [
    '-X',
    `${key}=${value}`
  ])
  return run('kcat', ['-b', cluster.bootstrap, ...pairs, '-L', '-m', '5'])
}

async function kafkajsLogin(mechanism: string, password: string): Promise<readonly string[]> {
  const sasl = { mechanism: mechanism.toLowerCase(), username: 'admin', password } as SASLOptions
  const brokers = cluster.bootstrap.split(',')
  const kafka = new kafkajs.Kafka({ brokers, sasl, logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 0 } })
  const admin = kafka.admin()
  try {
    await admin.connect()
    return await admin.listTopics()
  } finally {
    await admin.disconnect()
  }
}

describe.each(['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'])('with %s', (mechanism) => {
  const refused = `user name or the password is wrong, or the user has no ${mechanism} credentials`

  test('kcat authenticates with valid credentials and prints the reason for a failure', async () => {
    expect((await kcat(mechanism, 'admin-secret')).stdout).toContain('3 brokers')
    expect((await kcat(mechanism, 'guess')).stderr).toContain(refused)
  })

  test('kafkajs authenticates with valid credentials and reports the reason for a failure', async () => {
    expect(await kafkajsLogin(mechanism, 'admin-secret')).toEqual(expect.any(Array))
    await expect(kafkajsLogin(mechanism, 'guess')).rejects.toThrow(refused)
  })

  test('the gregor command authenticates if the credentials are valid, and prints the reason if authentication fails', async () => {
    const gregor = (file: string) =>
      run('node', ['bin/gregor.cjs', 'brokers', '--bootstrap', cluster.bootstrap, '--command-config', file])
    expect(await gregor(await clientFile(mechanism))).toMatchObject({ code: 0 })
    const response = await gregor(await clientFile(mechanism, 'admin', 'guess'))
    expect(response).toMatchObject({ code: 1, stderr: expect.stringContaining(refused) as unknown })
  })
})

test('librdkafka fetches a token and authenticates with it, and prints the reason if authentication fails', async () => {
  const logIn = async (audience: string): Promise<unknown> => {
    const python = process.env['GREGOR_PYTHON'] ?? 'python3'
    const script = fileURLToPath(new URL('librdkafka/oidc.py', import.meta.url))
    return JSON.parse((await runOk(python, [script, cluster.bootstrap, provider.url, audience])).stdout)
  }
  expect(await logIn('kafka')).toEqual({ topics: expect.any(Array) as unknown, reasons: [] })
  const refused = expect.stringContaining('audience is "shop", but ["kafka"] is expected') as unknown
  expect(await logIn('shop')).toEqual({ topics: null, reasons: expect.arrayContaining([refused]) as unknown })
})

test('a client without credentials gets an authentication error', async () => {
  const { stderr, stdout } = await run('kcat', ['-b', cluster.bootstrap, '-L', '-t', 'any', '-m', '5'])
  expect(stdout + stderr).toContain('SASL')
})

test('a user added with kafka-configs can still authenticate after the first broker dies, and can be removed', async () => {
  const admin = ['--bootstrap-server', cluster.bootstrap, '--command-config', await clientFile('SCRAM-SHA-512')]
  const users = ['--entity-type', 'users', '--entity-name', 'alice']
  const config = (...args: string[]) => runKafkaTool('kafka.admin.ConfigCommand', [...admin, ...users, ...args])
  const added = await config('--alter', '--add-config', 'SCRAM-SHA-512=[password=alice-secret]')
  expect(added.stdout).toContain('Completed updating config for user alice')
  await killBroker(cluster, 1)
  expect((await kcat('SCRAM-SHA-512', 'alice-secret', 'alice')).code).toBe(0)
  expect((await config('--describe')).stdout).toContain('SCRAM-SHA-512=iterations=4096')
  await config('--alter', '--delete-config', 'SCRAM-SHA-512')
  expect((await kcat('SCRAM-SHA-512', 'alice-secret', 'alice')).code).not.toBe(0)
  await cluster.start(1)
  await cluster.ready(60_000)
}, 180_000)

test('a token that is created with kafka-delegation-tokens stays valid until it is expired with the same tool', async () => {
  const admin = ['--bootstrap-server', cluster.bootstrap, '--command-config', await clientFile('SCRAM-SHA-512')]
  const tokens = (...args: string[]) =>
    runKafkaTool('org.apache.kafka.tools.DelegationTokenCommand', [...admin, ...args])
  const created = await tokens('--create', '--max-life-time-period', '-1', '--renewer-principal', 'User:bob')
  const [, id, hmac] = /^(\S{22})\s+(\S{88})\s+User:admin/m.exec(created.stdout)!
  const file = join(cluster.layout.folder, 'token.properties')
  const jaas = `${scram} required username="${id}" password="${hmac}" tokenauth="true";`
  await writeFile(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=${jaas}\n`)
  const list = () =>
    runKafkaTool('org.apache.kafka.tools.TopicCommand', [
      '--bootstrap-server',
      cluster.bootstrap,
      '--command-config',
      file,
      '--list'
    ])
  await list()
  expect((await tokens('--describe', '--owner-principal', 'User:admin')).stdout).toContain(hmac)
  await tokens('--renew', '--renew-time-period', '-1', '--hmac', hmac!)
  await tokens('--expire', '--expiry-time-period', '-1', '--hmac', hmac!)
  expect((await tokens('--describe', '--owner-principal', 'User:admin')).stdout).not.toContain(hmac)
  await expect(list()).rejects.toThrow('The user name or the password is wrong')
}, 180_000)

test('gregor users adds, lists and removes users', async () => {
  const file = await clientFile('PLAIN')
  const gregor = (args: readonly string[], input = '') =>
    runOk('node', ['bin/gregor.cjs', 'users', ...args, '--bootstrap', cluster.bootstrap, '--command-config', file], {
      input
    })
  await gregor(['add', 'bob'], 'bob-secret\n')
  expect((await gregor(['list'])).stdout).toMatch(/^bob +SCRAM-SHA-512$/m)
  expect((await kcat('SCRAM-SHA-512', 'bob-secret', 'bob')).code).toBe(0)
  await gregor(['remove', 'bob'])
  expect((await gregor(['list'])).stdout).not.toContain('bob')
})
