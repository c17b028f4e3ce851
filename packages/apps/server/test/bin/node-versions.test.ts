import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from '@jest/globals'

const repository = fileURLToPath(new URL('../../../../..', import.meta.url))
const bin = join(repository, 'packages/apps/server/bin/gregor.cjs')
const directory = mkdtempSync(join(tmpdir(), 'gregor-node-versions-'))
afterAll(() => rmSync(directory, { recursive: true, force: true }))

/** Fakes another Node version, and exits as soon as the process sets the flag that prevents the abort. */
const preload = join(directory, 'preload.cjs')
writeFileSync(
  preload,
  `Object.defineProperty(process.versions, 'node', { value: process.env.PRETENDED_NODE })
  const v8 = require('node:v8')
  const { setFlagsFromString } = v8
  v8.setFlagsFromString = (flag) => (flag === '--no-turbo-fast-api-calls' ? process.exit(42) : setFlagsFromString(flag))`
)

function runOn(version: string, args: readonly string[]) {
  const env = { ...process.env, PRETENDED_NODE: version }
  return spawnSync(process.execPath, ['--require', preload, ...args], { cwd: repository, env, encoding: 'utf8' })
}

test.each(['18.20.4', '20.18.3', '21.7.3', '22.1.0', '22.8.0'])(
  'the command rejects Node %s and lists the supported versions',
  (version) => {
    expect(runOn(version, [bin, '--version'])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(`22.9 or newer. This is Node ${version}.`)
    })
  }
)

test.each(['20.19.0', '22.9.0', '24.0.0'])('the command accepts Node %s', (version) => {
  expect(runOn(version, [bin, '--version']).status).toBe(0)
})

// The broker always exits here, whether or not the flag gets set, because its log directory is a regular file.
const properties = join(directory, 'server.properties')
writeFileSync(
  properties,
  `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:19092
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:19092
log.dirs=${preload}`
)

test.each([
  ['gregor server', [bin, 'server', properties]],
  ['an embedded broker', ['-e', "require('./dist/index.cjs').startBroker({ 'log.dirs': process.argv[1] })", preload]],
  ['a test cluster', ['-e', "require('./dist/testing.cjs').createCluster({ brokers: -1 })"]],
  [
    'the simulator',
    [
      '-e',
      "import('./packages/testing/simulator/dist/io/microtasks.js').then(({ inCallback }) => inCallback(() => {}))"
    ]
  ]
])('%s disables fast API calls on Node 26', (_, args) => {
  expect(runOn('26.15.1', args).status).toBe(42)
})
