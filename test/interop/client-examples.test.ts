// Runs the examples in docs/develop/clients.md. The JavaScript example is run by test/docs.
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { blocksOf } from '../docs/blocks.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'

const TIMEOUT_MS = 300_000
const goModule = join(repository, '.tmp/franz-go')

let cluster: TestCluster
let directory: string

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-client-examples-'))
  cluster = await startTestCluster({ settings: { 'group.initial.rebalance.delay.ms': '100' } })
}, 90_000)

afterAll(async () => {
  await cluster?.dispose()
  await rm(directory, { recursive: true, force: true })
})

/** Saves the example in `language` as `file`, passes the file to `command`, and returns the standard output. */
async function runExample(language: string, file: string, command: string, ...args: string[]): Promise<string> {
  const blocks = blocksOf(await readFile(join(repository, 'docs/develop/clients.md'), 'utf8'))
  const { text } = blocks.find((block) => block.language === language)!
  const path = join(directory, file)
  await writeFile(path, text.replaceAll('127.0.0.1:9092', cluster.bootstrap.split(',')[0]!))
  return (await runOk(command, [...args, path], { timeoutMs: TIMEOUT_MS })).stdout
}

describe('the client examples in the docs', () => {
  const examples: [language: string, file: string, command: string, args: string[]][] = [
    ['java', 'Hello.java', 'java', ['-cp', join(repository, '.tmp/java/libs/*')]],
    ['python', 'hello.py', process.env['GREGOR_PYTHON'] ?? 'python3', []],
    ['sh', 'hello.sh', 'bash', ['-e']]
  ]
  // scripts/install/interop.sh creates the Go module only if Go is installed.
  if (existsSync(join(goModule, 'go.mod'))) examples.push(['go', 'hello.go', 'go', ['-C', goModule, 'run']])

  test.each(examples)(
    'the %s example writes a record and reads it back',
    async (language, file, command, args) => {
      expect(await runExample(language, file, command, ...args)).toBe('hello\n')
    },
    TIMEOUT_MS
  )
})
