import { spawnSync } from 'node:child_process'
import { isAscii } from 'node:buffer'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'

const repository = fileURLToPath(new URL('../../../../..', import.meta.url))
const bin = join(repository, 'packages', 'apps', 'server', 'bin', 'gregor.cjs')
const { version } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8')) as { version: string }
const directory = mkdtempSync(join(tmpdir(), 'gregor-bin-'))
const probe = join(directory, 'probe.cjs')

/** This script is preloaded. On exit, it writes the path of every file loaded with `require` to descriptor 3. */
const probeText = `process.on('exit', () => require('node:fs').writeSync(3, JSON.stringify(Object.keys(require.cache))))`

interface Run {
  readonly code: number | null
  readonly output: string
  /** The files that belong to this repository, as paths relative to its root. */
  readonly own: readonly string[]
  /** Third-party files, relative to the last `node_modules/`. */
  readonly others: readonly string[]
}

function gregor(args: readonly string[], environment: Readonly<Record<string, string>> = {}): Run {
  const { status, output } = spawnSync(process.execPath, ['--require', probe, bin, ...args], {
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    encoding: 'utf8',
    env: { ...process.env, ...environment }
  })
  const files = (JSON.parse(output[3] ?? '[]') as string[]).filter((file) => file !== probe)
  const isOwn = (file: string): boolean => !file.includes('/node_modules/')
  return {
    code: status,
    output: `${output[1]}${output[2]}`,
    own: files.filter(isOwn).map((file) => relative(repository, file)),
    others: files.filter((file) => !isOwn(file)).map((file) => file.replace(/^.*\/node_modules\//, ''))
  }
}

const packagesOf = ({ others }: Run): string[] =>
  [...new Set(others.map((file) => /^(?:@[^/]+\/)?[^/]+/.exec(file)![0]))].sort()

const inClone = [
  'packages/apps/server/bin/gregor.cjs',
  'bin/check-node.cjs',
  'packages/apps/server/bin/fresh-bundle.cjs',
  'bin/compile-cache.cjs',
  // Node versions other than 20 and 26 use Node's built-in compile cache.
  ...(/^v2[06]\./.test(process.version) ? ['bin/script-cache.cjs'] : [])
]
/** The expected files from the published package. */
const published = (...names: readonly string[]): string[] =>
  [...inClone, 'bin/gregor.cjs', ...names.map((name) => `dist/${name}.cjs`)].toSorted()

beforeAll(() => {
  writeFileSync(probe, probeText)
  const { status, stderr } = spawnSync(process.execPath, [join(repository, 'scripts', 'bundle.mjs')], {
    encoding: 'utf8'
  })
  if (status !== 0) throw new Error(`scripts/bundle.mjs failed; is everything built? ${stderr}`)
}, 60_000)

afterAll(() => rmSync(directory, { recursive: true, force: true }))

describe('lazy loading in the gregor command', () => {
  /** In this config, the log directory is a regular file, so the broker loads all its code and then fails. */
  let unusable: string
  beforeAll(() => {
    unusable = join(directory, 'server.properties')
    const settings = [
      'process.roles=broker,controller',
      'node.id=1',
      'controller.quorum.voters=1@127.0.0.1:19092',
      'controller.listener.names=CONTROLLER',
      'listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:19092',
      `log.dirs=${unusable}`
    ]
    writeFileSync(unusable, settings.join('\n'))
  })

  test.each(['--version', '--help'])('%s loads the CLI but no broker code', (option) => {
    const run = gregor([option])
    expect(run.code).toBe(0)
    expect(run.own.toSorted()).toEqual(published('basics', 'cli', 'rolldown-runtime'))
    expect(run.others).toEqual([])
  })

  test('--version prints the version of the package, which is the newest release in the changelog', () => {
    expect(gregor(['--version']).output).toBe(`${version}\n`)
    expect(/^## (\S+)/m.exec(readFileSync(join(repository, 'CHANGELOG.md'), 'utf8'))?.[1]).toBe(version)
  })

  test('--version loads no broker code even without the bundle', () => {
    const run = gregor(['--version'], { GREGOR_BUNDLE: 'off' })
    expect(run.output).toBe(`${version}\n`)
    expect(run.own).toEqual(inClone)
    expect(packagesOf(run)).toEqual(['commander'])
  })

  test('a cluster command loads no broker-only code', () => {
    const run = gregor(['brokers', '--bootstrap', '127.0.0.1:1'])
    expect(run.code).toBe(1)
    expect(run.output).toContain('nothing listens at 127.0.0.1:1')
    const files = ['basics', 'cli', 'core', 'operator', 're2js', 'rolldown-runtime']
    expect(run.own.toSorted()).toEqual(published(...files))
  })

  test("every loaded file is pure ASCII, because a single non-ASCII character would double the file's size in memory", () => {
    const merged = join(repository, 'dist')
    const files = readdirSync(merged).filter((name) => name.endsWith('.cjs'))
    expect(files.filter((name) => !isAscii(readFileSync(join(merged, name))))).toEqual([])
    expect(files).toContain('broker.cjs')
  })

  test('a server loads only a few files, with no CLI commands and no third-party code except native modules', () => {
    const run = gregor(['server', unusable])
    expect(run.code).toBe(1)
    expect(run.output).toContain('cannot start')
    expect(run.own).toContain('dist/broker.cjs')
    expect(run.own).not.toContain('dist/operator.cjs')
    expect(run.own.filter((file) => file.startsWith('dist/')).length).toBeLessThan(10)
    expect(packagesOf(run).filter((name) => !/snappy|lz4|crc32/.test(name))).toEqual([])
  })

  test.each(['testing', 'schema-worker'])('%s loads neither gRPC nor other server-only code', (entry) => {
    const loaded = new Set([entry])
    for (const name of loaded) {
      const text = readFileSync(join(repository, 'dist', `${name}.cjs`), 'utf8')
      // A `require` in an arrow function is lazy.
      for (const [, other] of text.matchAll(/(?<!=> ?)require\("\.\/([\w.-]+)\.cjs"\)/g)) loaded.add(other!)
    }
    expect([...loaded].filter((name) => ['core', 'broker', 'host', 'operator'].includes(name))).toEqual(['core'])
  })

  test('an unbundled server loads only the protobufjs reader and does not load the code for colored logs', () => {
    const run = gregor(['server', unusable], { GREGOR_BUNDLE: 'off' })
    expect(run.output).toContain('cannot start')
    expect(packagesOf(run)).toEqual(expect.arrayContaining(['@grpc/grpc-js', 'level', 'pino', 'protobufjs']))
    expect(packagesOf(run)).not.toContain('pino-pretty')
    const reflection = /^protobufjs\/src\/(?:parse|root|namespace|type|reflect\w*|tokenize)\.js$/
    expect(run.others.filter((file) => reflection.test(file))).toEqual([])
  })
})

// The bundle includes only part of the key store library, so verify that this part is sufficient.
test.each([
  ['rsa.p12', "require('./dist/pkcs12-store.cjs').readPkcs12Store(bytes, { store: 'changeit' })"],
  ['ec.p12', "require('./dist/pkcs12-store.cjs').readPkcs12Store(bytes, { store: 'changeit' })"],
  ['old.p12', "require('./dist/pkcs12-store.cjs').readPkcs12Store(bytes, { store: 'changeit' })"],
  ['rsa.jks', "require('./dist/jks-store.cjs').readJksStore(bytes, { store: 'changeit', key: 'keypass' })"]
])('the bundle can open the key store %s', (name, read) => {
  const script = `const bytes = fs.readFileSync('packages/shared/tls/test/stores/${name}')
    const [{ key, chain }] = ${read}.identities()
    chain[0].checkPrivateKey(key)`
  const { stdout, stderr } = spawnSync(process.execPath, ['--print', script], { cwd: repository, encoding: 'utf8' })
  expect({ stdout, stderr }).toEqual({ stdout: 'true\n', stderr: '' })
})
