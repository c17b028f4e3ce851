// Installs the published packages outside the repository, as a user would. The tests then use these packages.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { cp, mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { http } from '../support/clients/http.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { freePortRange, freePortWithPeerPort } from '../support/brokers/ports.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

const megabyte = 1_000_000
/** This timeout is meant only to detect hangs. An install from git compiles the whole project. */
const INSTALL_MS = 900_000
const here = join(repository, 'test/package')

interface Packed {
  readonly filename: string
  readonly size: number
  readonly unpackedSize: number
  readonly files: readonly { readonly path: string; readonly size: number }[]
}

let directory: string
let gregor: Packed
let raft: Packed
/** A directory in which both packages and a Kafka client are installed. */
let application: string

beforeAll(async () => {
  directory = await realpath(await mkdtemp(join(tmpdir(), 'gregor-package-')))
  gregor = await pack()
  raft = await pack('--workspace', 'raft-ts')
  application = await install(
    'application',
    join(directory, gregor.filename),
    join(directory, raft.filename),
    'kafkajs'
  )
  await cp(here, application, { recursive: true, filter: (path) => !path.endsWith('.test.ts') })
}, INSTALL_MS)
afterAll(() => rm(directory, { recursive: true, force: true }))

async function pack(...options: readonly string[]): Promise<Packed> {
  const { stdout } = await npm(repository, 'pack', '--json', '--pack-destination', directory, ...options)
  const [packed] = JSON.parse(stdout.slice(stdout.search(/^\[$/m))) as Packed[]
  return packed!
}

function npm(cwd: string, ...args: readonly string[]) {
  return runOk('npm', [...args, '--prefer-offline', '--no-audit', '--no-fund'], { cwd, timeoutMs: INSTALL_MS })
}

/** Installs packages into a new directory. */
async function install(name: string, ...packages: readonly string[]): Promise<string> {
  const into = join(directory, name)
  await mkdir(into)
  await writeFile(join(into, 'package.json'), '{ "private": true }')
  await npm(into, 'install', ...packages)
  return into
}

/** Starts a cluster with `gregor dev`, writes and reads a record, and stops the cluster as Ctrl-C would. */
async function useCluster(command: string, ...args: readonly string[]): Promise<void> {
  await withCluster(command, args, async (bootstrap, url) => {
    expect(await writeAndRead(bootstrap)).toBe('hello')
    await useHttp(url)
  })
}

async function withCluster(
  command: string,
  args: readonly string[],
  use: (bootstrap: string, url: string) => Promise<void>
): Promise<void> {
  const [kafka, rpc, other] = [await freePortRange(3), await freePortRange(3), await freePortRange(3)]
  const ports = ['--port', `${kafka}`, '--rpc-port', `${rpc}`, '--admin-port', `${other}`]
  const data = await mkdtemp(join(directory, 'data-'))
  const cluster = spawn(command, [...args, 'dev', '--data', data, ...ports], { stdio: ['ignore', 'pipe', 'inherit'] })
  const ended = once(cluster, 'exit')
  let output = ''
  cluster.stdout.setEncoding('utf8').on('data', (text: string) => (output += text))
  try {
    await until('the cluster is up', () => output.includes('Gregor is up') || cluster.exitCode !== null)
    expect(output).toMatch(/Gregor is up: 3 brokers after \d+ ms/)
    await use(`127.0.0.1:${kafka}`, `http://127.0.0.1:${other}`)
  } finally {
    cluster.kill('SIGINT')
  }
  expect(await ended).toEqual([0, null])
}

/** Checks that the installed package can find the console's files and the schema worker. */
async function useHttp(url: string): Promise<void> {
  expect((await http(`${url}/console/`)).text).toContain('<script')
  expect((await http(`${url}/subjects/a/versions`, { json: { schema: '"string"' } })).json).toMatchObject({ id: 1 })
}

async function writeAndRead(bootstrap: string): Promise<string | undefined> {
  const kafka = kafkaClient(bootstrap)
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: 'greetings', messages: [{ value: 'hello' }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'readers' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'greetings', fromBeginning: true })
  const values: (string | undefined)[] = []
  await consumer.run({ eachMessage: async ({ message }) => void values.push(message.value?.toString()) })
  await until('the record is read', () => values.length > 0)
  await consumer.disconnect()
  return values[0]
}

describe('the tarball', () => {
  /** The pages, and the files that they link to. */
  const manual =
    /^(?:docs|examples|proto|deploy\/(?:grafana|prometheus))\/|^[A-Z]+\.md$|(?:README\.md|docker-compose\.yml|iceberg\.xml)$/

  test('is small and contains only the necessary files', () => {
    // The manual accounts for 0.6 MB, and the connectors and their libraries for 0.7 MB.
    expect(gregor.size).toBeLessThan(4.5 * megabyte)
    const program = gregor.files.filter(({ path }) => !manual.test(path))
    expect(program.reduce((sum, { size }) => sum + size, 0)).toBeLessThan(12 * megabyte)
    const names = program.map(({ path }) => path)
    expect(names).toEqual(expect.arrayContaining(['LICENSE', 'package.json', 'dist/licenses.txt']))
    expect(names.filter((name) => !/^(?:LICENSE|package\.json|bin\/.*|dist\/.*)$/.test(name))).toEqual([])
  })

  test('contains every file that its README and its other pages link to', async () => {
    const installed = join(application, 'node_modules/gregor')
    const pages = gregor.files.map(({ path }) => path).filter((path) => path.endsWith('.md'))
    expect(pages).toEqual(expect.arrayContaining(['README.md', 'docs/README.md']))
    const targets: string[] = []
    for (const page of pages) {
      const links = (await readFile(join(installed, page), 'utf8')).match(/(?<=\]\()(?!\w+:|#)[^)#\s]+/g) ?? []
      targets.push(...links.map((link) => join(dirname(page), link)))
    }
    expect(targets.filter((target) => !existsSync(join(installed, target)))).toEqual([])
  })

  test('installs only a few packages, none of which has an install script', async () => {
    const lock = JSON.parse(await readFile(join(application, 'package-lock.json'), 'utf8')) as {
      readonly packages: Readonly<Record<string, { readonly hasInstallScript?: boolean; readonly optional?: boolean }>>
    }
    const all = Object.entries(lock.packages)
    expect(all.filter(([, { hasInstallScript }]) => hasInstallScript === true)).toEqual([])
    expect(all.filter(([name, { optional }]) => name !== '' && optional !== true).length).toBeLessThan(8)
  })
})

describe('SQL', () => {
  test.each([
    ['local', '--save-exact', 'node_modules/.bin/gregor'],
    ['global', '--global', 'bin/gregor']
  ])(
    'after a %s install, the first query prints the command that installs DuckDB',
    async (kind, flag, command) => {
      const prefix = join(directory, `sql-${kind}`)
      await npm(directory, 'install', flag, '--prefix', prefix, join(directory, gregor.filename))
      await withCluster(join(prefix, command), [], async (_, url) => {
        const query = async () => (await http(`${url}/v1/sql`, { body: 'SELECT 6 * 7' })).text
        const args = /: npm (install [^"]*)"/.exec(await query())?.[1]?.split(' ')
        expect(args).toEqual(['install', flag, '--prefix', prefix, expect.stringMatching(/^@duckdb\/node-api@\d/)])
        await npm(directory, ...args!)
        expect(await query()).toContain('{"row":[42]}')
      })
    },
    INSTALL_MS
  )
})

describe('gregor dev', () => {
  test('works after a local install', () => useCluster(join(application, 'node_modules/.bin/gregor')), 60_000)

  test('works after a global install', async () => {
    await npm(directory, 'install', '--global', '--prefix', join(directory, 'global'), join(directory, gregor.filename))
    await useCluster(join(directory, 'global/bin/gregor'))
  }, 90_000)

  test(
    'works after an install from a git URL',
    async () => {
      // The copy includes uncommitted changes.
      const git = join(directory, 'git')
      const commit = [
        '-c',
        'user.name=test',
        '-c',
        'user.email=test@localhost',
        'commit',
        '--quiet',
        '--message',
        'all'
      ]
      await runOk('git', ['init', '--quiet', git])
      for (const args of [['add', '--all'], commit]) {
        await runOk('git', ['--git-dir', join(git, '.git'), '--work-tree', repository, ...args])
      }
      const cloned = await install('from-git', `git+file://${git}`)
      await useCluster(join(cloned, 'node_modules/.bin/gregor'))
    },
    INSTALL_MS
  )
})

/** The current Node version and the versions that are available as npm packages for Linux. */
const versions = process.platform === 'linux' ? ['', '22', '24', '26'] : ['']

describe('an embedded broker', () => {
  test.each(versions)(
    'serves clients and leaks no resources on Node %s',
    async (version) => {
      const node = await nodeOf(version)
      const port = await freePortWithPeerPort()
      const args = ['application.mjs', join(directory, `node-${version}`), `${port}`]
      const { stdout } = await runOk(node, args, { cwd: application })
      expect(JSON.parse(stdout)).toEqual({ read: 'hello', left: [] })
    },
    120_000
  )
})

test.each(versions)(
  'Node %s accepts the compiler flags, and versions 20 and 24 to 26 optimize a function early only during the warm-up',
  async (version) => {
    const module = pathToFileURL(join(repository, 'packages/apps/server/dist/tuning/io/optimize-early.js'))
    const major = Number.parseInt(version || process.versions.node, 10)
    // By default, V8 optimizes these functions after more than 5,000 calls on Node 20, and after 500 on Node 24 to 26.
    const calls = major === 20 ? 3500 : 300
    // The version tag includes a hash of the V8 flags, so it shows whether every flag has its default value again.
    const program = `import { cachedDataVersionTag } from 'node:v8'
      import { optimizeEarly } from '${module.href}'
      const tag = cachedDataVersionTag()
      function early(request) { return request.size + request.offset }
      function late(request) { return request.size + request.offset }
      optimizeEarly(1)
      for (let offset = 0; offset < ${calls}; offset++) early({ size: 1, offset })
      await new Promise((resolve) => setTimeout(resolve, 10))
      for (let offset = 0; offset < ${calls}; offset++) late({ size: 1, offset })
      if (cachedDataVersionTag() !== tag) console.error('the flags differ from their defaults')`
    const { stdout, stderr } = await runOk(await nodeOf(version), ['--trace-opt', '--input-type=module', '-e', program])
    expect(stderr).toBe('')
    expect(/marking .*JSFunction early .*MAGLEV/.test(stdout)).toBe(major >= 24 && major <= 26)
    expect(/marking .*JSFunction early .*TURBOFAN/.test(stdout)).toBe(major === 20)
    expect(stdout).not.toMatch(/marking .*JSFunction late /)
  },
  120_000
)

test.each(versions)(
  "V8's memory reducer is delayed only on version 26 and with few partitions: Node %s",
  async (version) => {
    const module = pathToFileURL(join(repository, 'packages/apps/server/dist/tuning/io/memory-reducer.js'))
    const isDelayed = Number.parseInt(version || process.versions.node, 10) === 26
    // The collection of a grown heap starts the reducer's timer. The flags below make that timer fire quickly.
    const program = `import { cachedDataVersionTag } from 'node:v8'
      import { delayMemoryReducer } from '${module.href}'
      const tag = cachedDataVersionTag()
      globalThis.live = Array.from({ length: 500_000 }, (_, index) => ({ index }))
      gc()
      delayMemoryReducer(100_000)
      if (cachedDataVersionTag() !== tag) console.error('delayed with many partitions')
      delayMemoryReducer(1)
      gc()
      if (cachedDataVersionTag() === tag) console.log('the flags are unchanged')
      setImmediate(() => setTimeout(() => {}, 1000))`
    const flags = ['--trace-memory-reducer', '--memory-reducer-delay-ms=100', '--gc-memory-reducer-start-delay-ms=100']
    const args = [...(isDelayed ? flags : []), '--expose-gc', '--input-type=module', '-e', program]
    const { stdout, stderr } = await runOk(await nodeOf(version), args)
    expect(stderr).toBe('')
    expect(stdout).toMatch(isDelayed ? /Memory reducer: waiting for \d{6,} ms/ : /^the flags are unchanged\n$/)
  },
  120_000
)

const nodes = new Map([['', process.execPath]])

async function nodeOf(version: string): Promise<string> {
  if (!nodes.has(version)) nodes.set(version, await installNode(version))
  return nodes.get(version)!
}

async function installNode(version: string): Promise<string> {
  const name = `node-linux-${process.arch}`
  return join(await install(`node-${version}`, `${name}@${version}`), 'node_modules', name, 'bin/node')
}

describe('the type declarations', () => {
  // The file extension makes the compiler treat one file as an ES module and the other as CommonJS.
  test.each(['types.mts', 'types.cts'])('compile in %s', async (file) => {
    const options = [
      '--noEmit',
      '--strict',
      '--exactOptionalPropertyTypes',
      '--module',
      'nodenext',
      '--target',
      'es2023'
    ]
    const ofNode = ['--types', 'node', '--typeRoots', join(repository, 'node_modules/@types')]
    await runOk(join(repository, 'node_modules/.bin/tsc'), [...options, ...ofNode, file], { cwd: application })
  })
})

describe('raft-ts', () => {
  test('is small and has no dependencies', async () => {
    expect(raft.unpackedSize).toBeLessThan(megabyte)
    const { dependencies } = JSON.parse(await readFile(join(application, 'node_modules/raft-ts/package.json'), 'utf8'))
    expect(dependencies).toBeUndefined()
  })

  test.each([
    ['an ES module', "import { RaftNode, MemoryLog, votersOnly } from 'raft-ts'", '.mjs'],
    ['CommonJS', "const { RaftNode, MemoryLog, votersOnly } = require('raft-ts')", '.cjs']
  ])('elects a leader in a single-node cluster when imported as %s', async (_, importing, ending) => {
    const use = `
      const log = new MemoryLog({ confState: votersOnly([1]) })
      const node = new RaftNode({ id: 1, log, random: () => 0 })
      while (node.status().role !== 'leader') {
        node.tick()
        while (node.hasReady()) {
          const ready = node.takeReady()
          log.persist(ready)
          node.persisted({ ready: ready.number })
        }
      }
      console.log(node.status().role)`
    const file = join(application, `raft${ending}`)
    await writeFile(file, `${importing}\n${use}`)
    expect((await runOk(process.execPath, [file], { timeoutMs: 10_000 })).stdout).toBe('leader\n')
  })
})
