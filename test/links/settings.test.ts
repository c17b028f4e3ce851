import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Cluster, dialFromClientFile, parseBootstrap } from '@gregor/client'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { DescribeClientQuotasApi } from '@gregor/protocol/messages/describe-client-quotas'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { run } from '../support/run.ts'
import { until } from '../support/until.ts'

/** The tests of this file run in order, and share the clusters. Each cluster also has a listener for SCRAM. */

interface Site extends TestCluster {
  readonly scram: string
}

const program = join(import.meta.dirname, '../../node_modules/.bin/gregor')
let folder: string
let a: Site
let b: Site

const gregor = (site: Site, line: string, input?: string) =>
  run(program, [...line.split(' '), '--bootstrap', site.bootstrap], { ...(input && { input }), timeoutMs: 90_000 })

async function must(site: Site, line: string, input?: string): Promise<string> {
  const { code, stdout, stderr } = await gregor(site, line, input)
  if (code !== 0) throw new Error(`${line}: ${stdout}${stderr}`)
  return stdout
}

async function clientFile(user: string, password: string): Promise<string> {
  const file = join(folder, `${user}.properties`)
  const login = `sasl.mechanism=SCRAM-SHA-512\nsasl.username=${user}\nsasl.password=${password}`
  await writeFile(file, `security.protocol=SASL_PLAINTEXT\n${login}\n`)
  return file
}

async function connected<Value>(address: string, file: string | undefined, use: (cluster: Cluster) => Promise<Value>) {
  const dial = await dialFromClientFile(file, 'test')
  const cluster = new Cluster({ bootstrap: parseBootstrap(address, 'the address'), dial })
  return use(cluster).finally(() => cluster.close())
}

const logsIn = async (site: Site, user: string, password: string): Promise<boolean> =>
  connected(site.scram, await clientFile(user, password), (cluster) => cluster.any()).then(Boolean, () => false)

function setQuota(site: Site, value: number) {
  const entity = [{ entityType: 'user', entityName: 'alice' }]
  const entries = [{ entity, ops: [{ key: 'producer_byte_rate', value, remove: false }] }]
  const request = { entries, validateOnly: false }
  return connected(site.bootstrap, undefined, (cluster) => cluster.request(AlterClientQuotasApi, request))
}

const quota = (site: Site) =>
  connected(site.bootstrap, undefined, async (cluster) => {
    const { entries } = await cluster.request(DescribeClientQuotasApi, { components: [], strict: false })
    return entries?.[0]?.values[0]?.value
  })

async function differences(site: Site): Promise<string> {
  const { stdout } = await gregor(site, 'link status dr --json')
  const { links } = JSON.parse(stdout) as { links: { differences: { code: string }[] }[] }
  return links[0]!.differences.map(({ code }) => code).join()
}

async function startSite(port: number, linkFile: string): Promise<Site> {
  const scram = `127.0.0.1:${port}`
  const cluster = await startTestCluster({
    brokers: 1,
    settings: ({ kafkaPort, rpcPort }) => ({
      listeners: `PLAINTEXT://127.0.0.1:${kafkaPort},SCRAM://${scram},CONTROLLER://127.0.0.1:${rpcPort}`,
      'advertised.listeners': `PLAINTEXT://127.0.0.1:${kafkaPort},SCRAM://${scram}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SCRAM:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'http.listener.names': 'PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'gregor.link.clients': `login=${linkFile}`
    })
  })
  return Object.assign(cluster, { scram })
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'gregor-link-settings-'))
  const [ports, file] = [await freePorts(2), await clientFile('link', 'link-secret')]
  ;[a, b] = await Promise.all([startSite(ports[0]!, file), startSite(ports[1]!, file)])
  await must(a, 'topics create orders --config min.insync.replicas=2')
  await must(a, 'topics create secret-keys')
  await must(a, 'users add link', 'link-secret\n')
  await must(a, 'users add alice', 'first\n')
  await setQuota(a, 1000)
})

afterAll(async () => {
  await Promise.all([a?.dispose(), b?.dispose(), rm(folder, { recursive: true, force: true })])
})

test('a link without a login copies the quotas, and names the users', async () => {
  const refused = await gregor(b, `link create dr --source ${a.bootstrap} --exclude secret.*`)
  expect([refused.code === 0, refused.stderr]).toEqual([false, expect.stringContaining("write 'secret*'")])
  expect(await must(b, `link create dr --source ${a.bootstrap} --exclude secret* --rate 1MiB`)).not.toContain('warning')
  await until('the users are named', async () => (await differences(b)) === 'missing-users')
  expect([await quota(b), await logsIn(b, 'alice', 'first')]).toEqual([1000, false])
})

test('with new addresses and a login, it copies the passwords', async () => {
  expect((await gregor(b, 'link alter dr')).stderr).toContain('No setting to change was given')
  expect((await gregor(b, `link alter dr --source ${b.bootstrap}`)).stderr).toContain('belongs to this cluster')
  expect(await must(b, `link alter dr --source ${a.scram} --client login --no-rate --no-exclude`)).toMatch(
    /^Changed link dr: addresses, client file, rate, exclusions\.\nIt now also copies 1 topic \(secret-keys\)/
  )
  await until('alice logs in', () => logsIn(b, 'alice', 'first'))
  await must(a, 'users add alice', 'second\n')
  await must(b, 'link promote dr')
  expect([await logsIn(b, 'alice', 'first'), await logsIn(b, 'alice', 'second')]).toEqual([false, true])
})

test('on the way back, the old source keeps its own, and gets what is new', async () => {
  await must(b, 'users add bob', 'third\n')
  await setQuota(b, 2000)
  await must(a, `link reverse dr --source ${b.scram} --client login`)
  await until('the quota is named', async () => (await differences(a)) === 'quota-differs')
  expect([await quota(a), await logsIn(a, 'alice', 'second'), await logsIn(a, 'bob', 'third')]).toEqual([
    1000,
    true,
    true
  ])
  await must(a, 'link promote dr --accept quota-differs')
  await must(b, 'link reverse dr')
  await must(a, 'users remove alice')
  await until('alice is removed', async () => !(await logsIn(b, 'alice', 'second')))
  expect(await logsIn(b, 'bob', 'third')).toBe(true)
})
