// A failed startup must not change the log directories, no matter why it fails. The tests compare the directories byte
// for byte.
import { cp, mkdir, mkdtemp, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { spawnSync } from 'node:child_process'
import { createServer } from 'node:net'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { brokerReady } from '@gregor/server'
import { kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { loneNode, writeProperties } from '../../support/brokers/lone-node.ts'
import { type Program, startProgram } from '../../support/program.ts'
import { run, type RunResult } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'

type Settings = Readonly<Record<string, string>>

const gregor = join(repository, 'node_modules/.bin/gregor')
/** This prefix runs a command as if it were in a separate container that mounts the same directories. */
const inContainer = ['unshare', '--pid', '--mount', '--fork', '--kill-child', '--mount-proc']
/** Like `inContainer`, but mounts one directory as read-only. */
const readOnly = (directory: string): string[] => {
  const mounted = 'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0" && exec "$@"'
  return ['unshare', '--mount', 'sh', '-c', mounted, directory]
}
/** Requires root and Linux namespaces. */
const hasContainers = spawnSync(inContainer[0]!, [...inContainer.slice(1), 'true']).status === 0

let root: string
let settings: Settings
let broker: Program

const portOf = (listener: string): number =>
  Number(new RegExp(`${listener}://127.0.0.1:(\\d+)`).exec(settings['listeners']!)![1])

/** Starts a broker with two log directories and writes to both. */
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'gregor-starts-'))
  const [data, more] = [join(root, 'data'), join(root, 'more')]
  // A test freezes this process, so the watchdog must not kill it.
  settings = { ...(await loneNode(root)), 'log.dirs': `${data},${more}`, 'stopped.process.kill.ms': '0' }
  broker = startProgram(gregor, ['server', await writeProperties(root, settings)])
  const adminPort = Number(settings['admin.port'])
  const isRunning = (): boolean => broker.running
  await brokerReady({ id: 1, adminPort }, { host: '127.0.0.1', timeoutMs: 60_000, isRunning })
  const kafka = kafkaClient(`127.0.0.1:${portOf('PLAINTEXT')}`)
  const topic = 'orders'
  await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic, numPartitions: 8 }] }))
  const producer = kafka.producer()
  await producer.connect()
  const messages = Array.from({ length: 8 }, (_, partition) => ({ partition, value: 'one' }))
  for (let round = 0; round < 5; round++) await producer.send({ topic, messages })
  await producer.disconnect()
}, 90_000)
afterAll(async () => {
  await broker?.kill()
  await rm(root, { recursive: true, force: true })
}, 60_000)

/** Returns the files in the log directories under `at`, keyed by path. Lock files are omitted. */
async function contentOf(at: string): Promise<ReadonlyMap<string, string>> {
  const content = new Map<string, string>()
  for (const dir of ['data', 'more']) {
    for (const entry of await readdir(join(at, dir), { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name)
      if (entry.name.startsWith('.lock')) continue
      content.set(path.slice(at.length), entry.isFile() ? await readFile(path, 'latin1') : 'a directory')
    }
  }
  return content
}

async function start(at: string, changed: Settings, before: readonly string[] = []): Promise<RunResult> {
  const file = await writeProperties(at, { ...settings, ...changed })
  const [command, ...args] = [...before, gregor, 'server', file]
  return run(command, args, { timeoutMs: 30_000 })
}

describe('while a broker is running', () => {
  let pid: number
  beforeAll(async () => {
    pid = Number((await readFile(join(root, 'data', '.lock'), 'utf8')).split('\n')[0])
    process.kill(pid, 'SIGSTOP')
  })
  afterAll(() => {
    process.kill(pid, 'SIGCONT')
  })

  test.each([
    ['a second broker on the same directories', []],
    ...(hasContainers ? [['one in another container', inContainer] as const] : [])
  ])('%s changes nothing and reports which process owns the directory', async (_, before) => {
    const found = await contentOf(root)
    const second = await mkdtemp(join(root, 'second-'))
    const ports = await loneNode(root)
    const { code, stdout } = await start(second, { ...ports, 'log.dirs': settings['log.dirs']! }, before)
    expect(code).toBe(1)
    expect(stdout).toMatch(new RegExp(`in use by process ${pid} on host ${hostname()}, since 20.*Stop that process`))
    expect(await contentOf(root)).toEqual(found)
  })
})

describe('on the directories of a killed broker', () => {
  beforeAll(() => broker.kill())

  /** A change that makes startup fail. The change affects either the settings or the directories. */
  interface Trouble {
    readonly says: RegExp
    readonly settings?: (at: string) => Settings
    readonly prepare?: (at: string) => Promise<unknown>
    readonly before?: (at: string) => string[]
  }
  /** Edits meta.properties and removes its checksum, as an operator would. */
  const edit = async (directory: string, from: RegExp, to: string): Promise<void> => {
    const path = join(directory, 'meta.properties')
    const text = await readFile(path, 'utf8')
    await writeFile(path, text.replace(/^gregor\.checksum=.*\n/, '').replace(from, to))
  }

  const troubles: Readonly<Record<string, Trouble>> = {
    "another node's directory": {
      says: /belongs to node 1 .*but node\.id is 2/,
      settings: () => ({ 'node.id': '2', 'controller.quorum.voters': `2@127.0.0.1:${portOf('CONTROLLER')}` })
    },
    'log dirs from two clusters': {
      says: /belong to different clusters/,
      prepare: (at) => edit(join(at, 'more'), /cluster\.id=.*/, 'cluster.id=AnotherClusterOfSomebody')
    },
    'a log dir without an identity': {
      says: /has no directory\.id/,
      prepare: async (at) => {
        await rm(join(at, 'more', 'meta.properties.copy'))
        await edit(join(at, 'more'), /directory\.id=.*/, '')
      }
    },
    'a damaged metadata log that no other voter has': {
      says: /only voter: restore .*metadata from a backup, or remove .*metadata\.end to continue with what is left/,
      prepare: async (at) => {
        const path = join(at, 'data', 'metadata')
        const name = (await readdir(path)).find((file) => file.endsWith('.log'))!
        await truncate(join(path, name), (await stat(join(path, name))).size >> 1)
      }
    },
    'a metadata log from another directory': {
      says: /belongs to directory .*, but meta\.properties specifies another: restore/,
      prepare: (at) => edit(join(at, 'data'), /directory\.id=.*/, 'directory.id=another')
    },
    'an Apache Kafka directory': {
      says: /contains Apache Kafka data .*Nothing was changed/,
      prepare: async (at) => {
        await rm(join(at, 'data', 'metadata'), { recursive: true })
        await mkdir(join(at, 'data', '__cluster_metadata-0'))
      }
    },
    'a metadata log dir that is a file': {
      says: /repair the disk, or correct log\.dirs/,
      settings: (at) => ({ 'metadata.log.dir': join(at, 'file') }),
      prepare: (at) => writeFile(join(at, 'file'), '')
    },
    ...(hasContainers && {
      'a read-only metadata log dir': {
        says: /data is offline: .*repair the disk, or correct log\.dirs/,
        before: (at) => readOnly(join(at, 'data'))
      }
    })
  }

  test.each(Object.entries(troubles))('%s', async (_, { says, settings: changed, prepare, before }) => {
    const at = await mkdtemp(join(root, 'copy-'))
    for (const dir of ['data', 'more']) await cp(join(root, dir), join(at, dir), { recursive: true })
    await prepare?.(at)
    const found = await contentOf(at)
    const { code, stdout } = await start(at, { 'log.dirs': `${at}/data,${at}/more`, ...changed?.(at) }, before?.(at))
    expect(stdout).toMatch(says)
    expect(code).toBe(1)
    expect(await contentOf(at)).toEqual(found)
  })

  test.each(['PLAINTEXT', 'CONTROLLER', 'admin'])(
    'if startup fails because a port is in use, nothing is changed: %s',
    async (listener) => {
      const port = listener === 'admin' ? Number(settings['admin.port']) : portOf(listener)
      const other = createServer()
      await new Promise<void>((resolve) => other.listen(port, '127.0.0.1', resolve))
      const found = await contentOf(root)
      const at = await mkdtemp(join(root, 'port-'))
      const { code, stdout } = await start(at, {})
      other.close()
      expect(stdout).toMatch(new RegExp(`listen .*127\\.0\\.0\\.1:${port}.*another process is using that port`))
      expect(code).toBe(1)
      expect(await contentOf(root)).toEqual(found)
    }
  )
})
