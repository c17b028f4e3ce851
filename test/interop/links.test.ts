// Tests links from Apache Kafka to Gregor, using Kafka's own tools and clients that keep running while they switch
// clusters. The tests run concurrently and share both clusters.
import { existsSync } from 'node:fs'
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import kafkajs, { type Message } from 'kafkajs'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { type Gateway, startGateway } from '../support/brokers/gateway.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { startJava } from '../support/java/java.ts'
import { type KafkaBroker, startKafkaBroker } from '../support/java/kafka-broker.ts'
import { runKafkaTool } from '../support/java/kafka-tools.ts'
import { ADMIN_TIMEOUT_MS, fetchOffsets, kafkaClient, sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { buildLeftRunning, libraries, linesOf, recordsIn, rereadAfterCommit } from '../support/brokers/left-running.ts'
import { freePorts } from '../support/brokers/ports.ts'
import type { Program } from '../support/program.ts'
import { readAll } from '../support/clients/reader.ts'
import { run, runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { startTokenEndpoint } from '../support/servers/token-endpoint.ts'
import { until } from '../support/until.ts'

jest.setTimeout(480_000)
const WAIT_MS = 180_000
const SESSION_SECONDS = 3

/** How a set of clients reaches Kafka: a bootstrap address, and the address that Kafka advertises. */
interface Route {
  readonly bootstrap: Gateway
  readonly advertised: Gateway
}

let directory: string
let kafka: KafkaBroker
let gregor: TestCluster
let tokenPort: number
let routes: Record<'MOVE' | 'STREAMS' | 'FAIL' | 'LINK', Route>
let provider: Awaited<ReturnType<typeof startTokenEndpoint>>
let startLeftRunning: Awaited<ReturnType<typeof buildLeftRunning>>
const programs: Program[] = []

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-links-'))
  provider = await startTokenEndpoint(SESSION_SECONDS)
  const [tokenFile, plainFile] = [join(directory, 'token.properties'), join(directory, 'plain.properties')]
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="link" password="secret"'
  await writeFile(plainFile, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${plain};`)
  const oauth = [`token.endpoint.url=${provider.url}`, 'client.id=link', 'client.secret=secret']
  const login = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=OAUTHBEARER']
  await writeFile(tokenFile, [...login, ...oauth.map((line) => `sasl.oauthbearer.${line}`)].join('\n'))
  const route = async (): Promise<Route> => ({ bootstrap: await startGateway(), advertised: await startGateway() })
  routes = { MOVE: await route(), STREAMS: await route(), FAIL: await route(), LINK: await route() }
  const [first, ...ports] = await freePorts(5)
  tokenPort = first!
  const listeners = Object.entries(routes).map(([name, { bootstrap, advertised }], index) => {
    for (const gateway of [bootstrap, advertised]) gateway.switchTo(ports[index])
    const protocol = name === 'LINK' ? 'SASL_PLAINTEXT' : 'PLAINTEXT'
    return { name, protocol, port: ports[index]!, advertisedPort: advertised.port }
  })
  const acls = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'allow.everyone.if.no.acl.found': 'true'
  }
  // Kafka runs with its default settings, except for security. Without a JWKS URL, it accepts unsigned tokens.
  const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'
  const settings = {
    ...acls,
    'listener.name.link.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.link.plain.sasl.jaas.config': `${plain} user_link="secret";`,
    'listener.name.token.sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.token.oauthbearer.sasl.jaas.config': `${module} required unsecuredLoginStringClaim_sub="kafka";`,
    'listener.name.token.oauthbearer.connections.max.reauth.ms': String(SESSION_SECONDS * 1000)
  }
  const token = { name: 'TOKEN', protocol: 'SASL_PLAINTEXT', port: tokenPort, advertisedPort: tokenPort }
  await Promise.all([
    startKafkaBroker(settings, [...listeners, token]).then((started) => (kafka = started)),
    startTestCluster({ settings: { ...acls, 'gregor.link.clients': `token=${tokenFile},plain=${plainFile}` } }).then(
      (started) => (gregor = started)
    ),
    buildLeftRunning(directory).then((start) => (startLeftRunning = start))
  ])
}, 360_000)

afterAll(async () => {
  await Promise.all(programs.map((program) => program.kill()))
  for (const gateway of Object.values(routes ?? {}).flatMap((route) => [route.bootstrap, route.advertised]))
    gateway.close()
  provider?.close()
  await Promise.all([kafka?.dispose(), gregor?.dispose(), rm(directory, { recursive: true, force: true })])
}, 60_000)

const local = (port: number): string => `127.0.0.1:${port}`
const program = join(repository, 'node_modules/.bin/gregor')
const argumentsOf = (line: string): string[] => [...line.split(' '), '--bootstrap', gregor.bootstrap]
const command = async (line: string): Promise<string> =>
  (await runOk(program, argumentsOf(line), { timeoutMs: 240_000 })).stdout

function kept(started: Program): Program {
  programs.push(started)
  return started
}

const readFromKafka = (topic: string) =>
  readAll({ brokers: [{ id: 1, kafkaPort: kafka.port }] }, topic, { partitions: 2, timeoutMs: WAIT_MS })

async function createAtKafka(names: readonly string[], configs: Readonly<Record<string, string>> = {}): Promise<void> {
  const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }))
  const topics = names.map((topic) => ({ topic, numPartitions: 2, configEntries }))
  await withAdmin(kafkaClient(local(kafka.port)), (admin) =>
    admin.createTopics({ topics, waitForLeaders: false, timeout: ADMIN_TIMEOUT_MS })
  )
  // The reads block until Kafka serves the partitions.
  await Promise.all(names.map(readFromKafka))
}

async function statusOf(link: string) {
  const { json } = await http(`${urlOf(gregor)}/admin/v1/links?name=${link}`)
  type Status = { healthy: boolean; recoveryPointSeconds: number | null; problems: { code: string }[] }
  return (json as { links: [Status] }).links[0]
}

async function isCaughtUp(link: string): Promise<boolean> {
  const { healthy, recoveryPointSeconds } = await statusOf(link)
  return healthy && (recoveryPointSeconds ?? Infinity) < 2
}

/** Like `until`, but checks less often, because the conditions send requests or parse a lot of output. */
const poll = (what: string, condition: () => unknown) =>
  until(what, async () => (await condition()) || pause(200, false), WAIT_MS)

/** Waits for `condition`. On failure, the error includes the programs' stderr. */
const watch = (what: string, watched: readonly Program[], condition: () => unknown) =>
  poll(what, condition).catch((cause: Error) => {
    const output = watched.flatMap(({ lines, errors }) => [...lines.slice(-4), ...errors.slice(-20), ''])
    throw new Error(`${cause.message}\n${output.join('\n')}`)
  })

/** Waits until every client in the programs has handled more records. */
async function progress(clients: readonly Program[], kinds = ['acked', 'own', 'committed']): Promise<void> {
  const counts = () => clients.flatMap((client) => kinds.map((kind) => linesOf(client, kind).length))
  const before = counts()
  await watch('all clients progress', clients, () => counts().every((count, index) => count > before[index]! + 10))
}

function cutOff({ bootstrap, advertised }: Route): void {
  bootstrap.switchTo(undefined)
  advertised.switchTo(undefined)
}

const sendToGregor = ({ bootstrap }: Route): void => bootstrap.switchTo(gregor.layout.brokers[0]!.kafkaPort)

/** Each group is named after its topic. */
const offsetsAt = (bootstrap: string, groups: readonly string[]): Promise<string> =>
  withAdmin(kafkaClient(bootstrap), async (admin) => {
    const found = await Promise.all(groups.map((groupId) => fetchOffsets(admin, groupId, [groupId])))
    const partitions = found
      .flat()
      .flatMap(({ topic, partitions: all }) => all.map((one) => `${topic} ${one.partition} ${one.offset}`))
    return partitions.toSorted().join()
  })

/** Stops a program's producer and waits for its consumers. Returns the topic's records in Gregor. */
async function finish(client: Program, topic: string): Promise<string[]> {
  client.tell('stop')
  await watch(`${topic} is written`, [client], () => client.lines.includes('stopped'))
  const records = (await readAll(gregor.layout, topic, { partitions: 2, timeoutMs: WAIT_MS })).map(
    ({ partition, offset, value }) => `${partition} ${offset} ${value}`
  )
  const ends = ['0 ', '1 '].map((partition) => records.findLast((record) => record.startsWith(partition)))
  const isRead = (kind: string) => ends.every((end) => client.lines.includes(`${kind} ${end}`))
  await watch(`${topic} is read`, [client], () => isRead('own') && isRead('group'))
  await client.kill()
  expect(client.lines.filter((line) => line.startsWith('failed'))).toEqual([])
  return records
}

async function send(bootstrap: string, topic: string, messages: Message[]): Promise<void> {
  const producer = kafkaClient(bootstrap).producer()
  await producer.connect()
  await sendByPartition(producer, { topic, messages })
  await producer.disconnect()
}

const purge = (bootstrap: string, topic: string, offset: number): Promise<void> =>
  withAdmin(kafkaClient(bootstrap), async (admin) => {
    // kafkajs does not load the topic's metadata by itself here.
    await admin.fetchTopicOffsets(topic)
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: String(offset) }] })
  })

/** Denies Read permission on these Kafka topics to the link's user. The link can still describe the topics. */
async function denyReading(topics: readonly string[]): Promise<void> {
  const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs
  const common = {
    resourceType: AclResourceTypes.TOPIC,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:link',
    host: '*'
  }
  const acl = topics.flatMap((resourceName) => [
    { ...common, resourceName, operation: AclOperationTypes.ALL, permissionType: AclPermissionTypes.ALLOW },
    { ...common, resourceName, operation: AclOperationTypes.READ, permissionType: AclPermissionTypes.DENY }
  ])
  await withAdmin(kafkaClient(local(kafka.port)), (admin) => admin.createAcls({ acl }))
}

/** Starts a word count application with exactly_once_v2. */
async function startWordCount(prefix: string, route: Route) {
  await createAtKafka([`${prefix}lines`, `${prefix}counts`])
  const application = kept(startJava('WordCount', [local(route.bootstrap.port), directory, prefix]))
  const words: string[] = []
  return {
    words,
    application,
    /**
     * Writes 100 lines. Each line contains the word "every", so the count for that word shows whether the state store
     * is correct.
     */
    async write(bootstrap: string): Promise<void> {
      const added = Array.from({ length: 100 }, (_, index) => `word${words.length + index}`)
      const lines = added.map((word, index) => ({ value: `${word} every`, partition: index % 2 }))
      await send(bootstrap, `${prefix}lines`, lines)
      words.push(...added)
    },
    counted: (bootstrap: string) =>
      watch(`all words are counted at ${bootstrap}`, [application], async () => {
        const seen = new Set(await committedIn(`${prefix}counts`, bootstrap))
        return seen.has(`every ${words.length}`) && words.every((word) => seen.has(`${word} 1`))
      })
  }
}

async function committedIn(topic: string, bootstrap = gregor.bootstrap): Promise<string[]> {
  const args = ['-b', bootstrap, '-C', '-t', topic, '-e', '-q', '-X', 'isolation.level=read_committed']
  return (await runOk('kcat', args)).stdout.trim().split('\n')
}

describe('a link from Apache Kafka', () => {
  /** Returns what kafka-dump-log prints for a partition, without the positions in the segment files. */
  async function dump(logDirectory: string, partition: string): Promise<string[]> {
    const names = (await readdir(join(logDirectory, partition))).filter((name) => name.endsWith('.log'))
    const files = names.toSorted().map((name) => join(logDirectory, partition, name))
    const { stdout } = await runKafkaTool('org.apache.kafka.tools.DumpLogSegments', [
      '--print-data-log',
      '--files',
      files.join(',')
    ])
    return stdout
      .split('\n')
      .flatMap((line) => (/^(?:baseOffset|\|)/.test(line) ? line.replace(/ position: \d+/, '') : []))
  }

  test.concurrent('stores the same batches on every replica, and renews its OAUTHBEARER sessions', async () => {
    await createAtKafka(['dump-plain', 'dump-payments'])
    await createAtKafka(['dump-table'], {
      'cleanup.policy': 'compact',
      'segment.ms': '1',
      'min.cleanable.dirty.ratio': '0'
    })
    const writer = kept(startJava('Batches', [local(kafka.port), 'dump-']))
    await watch('the batches are written', [writer], () => writer.lines.includes('written'))
    const isCompacted = async () => {
      const keys = (await readFromKafka('dump-table')).map(({ key }) => key)
      // The last batch has 11 records, and is in the active segment, which is not compacted.
      return new Set(keys.slice(0, -11)).size === keys.length - 11
    }
    await poll('Kafka has compacted the table', isCompacted)
    // Otherwise the mirror would compact its active segment too. That behavior is correct, but the two logs could then
    // not be compared.
    const configEntries = [{ name: 'cleanup.policy', value: 'compact' }]
    await withAdmin(kafkaClient(local(kafka.port)), (admin) =>
      admin.alterConfigs({ validateOnly: false, resources: [{ type: 2, name: 'dump-table', configEntries }] })
    )
    // On a busy machine, the short-lived token can expire before the command has logged in with it.
    const creation = argumentsOf(`link create dump dump-* --source ${local(tokenPort)} --client token --no-groups`)
    await poll('the link is created', async () => (await run(program, creation)).code === 0)
    await poll('the link has had several tokens', () => provider.forms.length > 9)
    await poll('the link has caught up', () => isCaughtUp('dump'))
    for (const partition of ['plain-0', 'plain-1', 'payments-0', 'payments-1', 'table-0'].map(
      (name) => `dump-${name}`
    )) {
      const expected = await dump(kafka.logDirectory, partition)
      expect(expected.length).toBeGreaterThan(40)
      const replicas = gregor.layout.brokers.filter(({ dataFolder }) => existsSync(join(dataFolder, partition)))
      expect(replicas).toHaveLength(3)
      for (const { dataFolder } of replicas) expect(await dump(dataFolder, partition)).toEqual(expected)
    }
    expect(new Set(await committedIn('dump-payments'))).toEqual(
      new Set([0, 2, 3, 5, 6, 8].map((round) => `round-${round}`))
    )
    await Promise.all([writer.kill(), command('link pause dump')])
  })

  test.concurrent('moves running clients to Gregor before the promotion, without losing or duplicating records', async () => {
    const topics = libraries.map((library) => `move-${library}`)
    await createAtKafka(topics)
    const clients = libraries.map((library, index) =>
      kept(startLeftRunning(library, local(routes.MOVE.bootstrap.port), topics[index]!))
    )
    await command(`link create move move-* --source ${local(kafka.port)} --groups move-* --forward`)
    await progress(clients)
    await poll('the link has caught up', () => isCaughtUp('move'))
    cutOff(routes.MOVE)
    const areOffsetsCopied = async () =>
      (await offsetsAt(gregor.bootstrap, topics)) === (await offsetsAt(local(kafka.port), topics))
    await poll('the last offsets are copied', areOffsetsCopied)
    sendToGregor(routes.MOVE)
    await progress(clients)
    await progress(clients)
    await command('link promote move --wait 3m')
    await progress(clients)
    for (const [index, client] of clients.entries()) {
      const records = await finish(client, topics[index]!)
      expect(recordsIn(client, 'acked')).toEqual(records)
      expect(recordsIn(client, 'own')).toEqual(records)
      expect(new Set(recordsIn(client, 'group'))).toEqual(new Set(records))
      expect(rereadAfterCommit(client)).toEqual([])
    }
  })

  test.concurrent('moves a running exactly-once Streams application during the promotion', async () => {
    const count = await startWordCount('streams-', routes.STREAMS)
    await command(`link create streams streams-* --source ${local(kafka.port)} --groups streams-*`)
    await count.write(local(kafka.port))
    await count.counted(local(kafka.port))
    await count.write(local(kafka.port))
    cutOff(routes.STREAMS)
    await count.write(local(kafka.port))
    await command('link promote streams --wait 3m')
    sendToGregor(routes.STREAMS)
    await count.write(gregor.bootstrap)
    await count.counted(gregor.bootstrap)
    expect(await committedIn('streams-lines')).toHaveLength(count.words.length)
    const expected = count.words.flatMap((word, index) => [`${word} 1`, `every ${index + 1}`])
    expect((await committedIn('streams-counts')).toSorted()).toEqual(expected.toSorted())
    await count.application.kill()
  })

  test.concurrent('fails over while clients are running, and the clients skip no records', async () => {
    const topics = libraries.map((library) => `fail-${library}`)
    const purged = 'fail-other-repartition'
    const [count] = await Promise.all([startWordCount('fail-', routes.FAIL), createAtKafka([...topics, purged])])
    const clients = libraries.map((library, index) =>
      kept(startLeftRunning(library, local(routes.FAIL.bootstrap.port), topics[index]!))
    )
    await send(
      local(kafka.port),
      purged,
      Array.from('abc', (value) => ({ value, partition: 0 }))
    )
    await command(
      `link create fail fail-* --source ${local(routes.LINK.bootstrap.port)} --client plain --groups fail-*`
    )
    await count.write(local(kafka.port))
    await poll('the link has caught up', () => isCaughtUp('fail'))
    await purge(local(kafka.port), purged, 1)
    await count.counted(gregor.bootstrap)
    await progress(clients)
    await poll('the purge is copied', async () => (await committedIn(purged)).join('') === 'bc')

    // The application's input is still copied, but its output and the other clients' last records are lost when Kafka
    // fails. Pausing those topics would not work, because group offsets do not wait for paused topics.
    await denyReading([...topics, 'fail-counts', 'fail-word-count-counts-store-changelog'])
    const isDenied = async () =>
      (await statusOf('fail')).problems.some(({ code }) => code === 'source-permission-missing')
    await poll('the link may not read the output', isDenied)
    await progress(clients)
    await purge(local(kafka.port), purged, 2)
    await count.write(local(kafka.port))
    await count.counted(local(kafka.port))
    await poll('the input is copied', async () => (await committedIn('fail-lines')).length === count.words.length)
    expect(await committedIn('fail-counts')).toHaveLength(200)
    cutOff(routes.FAIL)
    cutOff(routes.LINK)
    await command('link failover fail')
    sendToGregor(routes.FAIL)

    // Gregor has older group offsets, so consumers may still need the records that Kafka has purged.
    await expect(purge(gregor.bootstrap, purged, 2)).rejects.toThrow('Error while deleting records')
    expect(await committedIn(purged)).toEqual(['b', 'c'])
    await count.write(gregor.bootstrap)
    await progress(clients)
    for (const [index, client] of clients.entries()) {
      const records = await finish(client, topics[index]!)
      const values = records.map((record) => record.split(' ')[2])
      expect(new Set(values).size).toBe(values.length)
      expect(linesOf(client, 'acked').length).toBeGreaterThan(records.length)
      for (const kind of ['own', 'group']) {
        const read = new Set(recordsIn(client, kind))
        expect({ topic: topics[index], kind, skipped: records.filter((record) => !read.has(record)) }).toMatchObject({
          skipped: []
        })
      }
    }
    await count.counted(gregor.bootstrap)
    await count.application.kill()
  })
})
