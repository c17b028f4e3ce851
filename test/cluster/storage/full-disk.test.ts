// Fills the disk of a real broker. The disk is a tmpfs of a few MB in a separate mount namespace.
import { spawnSync } from 'node:child_process'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { Kafka, Producer } from 'kafkajs'
import { layOutCluster, type LocalClusterLayout } from '@gregor/server'
import { kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { loneNode, writeProperties } from '../../support/brokers/lone-node.ts'
import { type Program, startProgram } from '../../support/program.ts'
import { readAll } from '../../support/clients/reader.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const gregor = join(repository, 'node_modules/.bin/gregor')
const diskMiB = 40
const mayMount = spawnSync('unshare', ['-m', 'mount', '-t', 'tmpfs', 'gregor-test', '/mnt']).status === 0
const onSmallDisk = mayMount ? test : test.skip

let folder: string
let broker: Program
let layout: LocalClusterLayout
let kafka: Kafka

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'gregor-full-disk-'))
  const small = join(folder, 'small')
  await mkdir(small)
  const node = await loneNode(folder)
  const kafkaPort = Number(/PLAINTEXT:.*?:(\d+)/.exec(node['listeners']!)![1])
  const ports = { kafka: kafkaPort, rpc: 0, admin: Number(node['admin.port']) }
  layout = layOutCluster({ host: '127.0.0.1', folder, count: 1, ports })
  const settings = {
    ...node,
    'log.dirs': small,
    'metadata.log.dir': join(folder, 'metadata'),
    'log.dir.reserved.bytes': '0',
    'log.segment.bytes': '1048576',
    'offsets.topic.replication.factor': '1'
  }
  const file = await writeProperties(folder, settings)
  const mount = `mount -t tmpfs -o size=${diskMiB}m gregor-test "$1" && shift && exec "$@"`
  broker = startProgram('unshare', ['-m', 'sh', '-c', mount, 'sh', small, gregor, 'server', file])
  kafka = kafkaClient(`127.0.0.1:${kafkaPort}`)
})

afterEach(async () => {
  await broker.kill()
  await rm(folder, { recursive: true, force: true })
})

const readiness = async (): Promise<string> => {
  const response = await fetch(`http://127.0.0.1:${layout.brokers[0]!.adminPort}/readyz`).catch(() => undefined)
  return response === undefined ? '' : `${response.status} ${await response.text()}`
}

function why(partition: string): object {
  const options = ['--bootstrap', `127.0.0.1:${layout.brokers[0]!.kafkaPort}`, '--json']
  const { status, stdout } = spawnSync(gregor, ['why', partition, ...options], { encoding: 'utf8' })
  return { exitCode: status, ...(JSON.parse(stdout) as object) }
}

/** Sends 256 KiB and returns whether the broker acknowledged it. */
async function send(producer: Producer, topic: string): Promise<boolean> {
  const messages = [{ value: Buffer.alloc(256 * 1024, 'x') }]
  return producer.send({ topic, messages, timeout: 2000 }).then(
    () => true,
    () => false
  )
}

onSmallDisk(
  'a partition survives a full disk, and accepts records again after another topic is deleted',
  async () => {
    await until('the broker is ready', async () => (await readiness()).startsWith('200'))
    await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic: 'kept' }, { topic: 'deleted' }] }))
    const producer = kafka.producer({ retry: { retries: 0 } })
    await producer.connect()
    let kept = 0
    for (let sent = true; sent;) {
      sent = (await send(producer, 'deleted')) && (await send(producer, 'kept'))
      if (sent) kept++
    }
    expect(kept).toBeGreaterThan(diskMiB)
    await until('the broker says what is short', async () => /503 .*the disk is full/s.test(await readiness()))
    expect(why('kept-0')).toMatchObject({ exitCode: 1, troubles: ['low on disk space'], acksAll: { accepted: false } })
    await withAdmin(kafka, (admin) => admin.deleteTopics({ topics: ['deleted'] }))
    await until('there is free space', () => send(producer, 'kept'))
    await until('the broker is ready again', async () => (await readiness()).startsWith('200'))
    expect(why('kept-0')).toMatchObject({ exitCode: 0, troubles: [], acksAll: { accepted: true } })
    await producer.disconnect()
    expect((await readAll(layout, 'kept', { partitions: 1 })).length).toBeGreaterThan(kept)
  },
  120_000
)

onSmallDisk(
  'a broker that is stopped while its disk is full logs why the shutdown was not clean',
  async () => {
    await until('the broker is ready', async () => (await readiness()).startsWith('200'))
    await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic: 'kept' }] }))
    const producer = kafka.producer({ retry: { retries: 0 } })
    await producer.connect()
    expect(await send(producer, 'kept')).toBe(true)
    await producer.disconnect()
    // The disk is mounted only in the broker's mount namespace.
    const filler = join(`/proc/${broker.pid}/root`, folder, 'small', 'filler')
    await expect(writeFile(filler, Buffer.alloc(diskMiB * 1024 * 1024))).rejects.toMatchObject({ code: 'ENOSPC' })
    broker.signal('SIGTERM')
    expect(await broker.ended).toBe(1)
    expect([...broker.lines, ...broker.errors].at(-1)).toMatch(/the shutdown did not complete.*ENOSPC/)
  },
  120_000
)
