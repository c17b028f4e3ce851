// Runs `gregor sql` as a child process against a cluster that requires a login.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { run, runOk } from '../support/run.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { repository } from '../support/sources.ts'
import { until, WAIT_MS } from './support/patience.ts'

const gregor = join(repository, 'node_modules/.bin/gregor')
let cluster: TestCluster
let directory: string
let environment: Record<string, string>

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: settingsFor([]) })
  directory = await mkdtemp(join(tmpdir(), 'gregor-sql-command-'))
  environment = { GREGOR_BOOTSTRAP: cluster.bootstrap, GREGOR_COMMAND_CONFIG: join(directory, 'client.properties') }
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret";'
  const properties = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n`
  await writeFile(environment['GREGOR_COMMAND_CONFIG']!, properties)
  await runOk(gregor, ['topics', 'create', 'bids', '--partitions', '1'], { environment })
  await runOk(gregor, ['produce', 'bids'], { environment, input: '{"price":9007199254740993}\n{broken\n' })
})
afterAll(() => Promise.all([cluster?.dispose(), rm(directory, { recursive: true, force: true })]))

test('runs a script from standard input until a statement fails', async () => {
  const input = "SELECT max(price) AS top, ';' AS s FROM bids;\nSELECT prize FROM bids;\nSELECT 1;\n"
  expect(await run(gregor, ['sql', '--json'], { environment, input, timeoutMs: WAIT_MS })).toEqual({
    code: 1,
    stdout: '{"top":9007199254740993,"s":";"}\n',
    stderr: expect.stringMatching(
      /^warning: .*bad record.*\ngregor: line 2: .*price.*\n {2}SELECT prize .*\n {9}\^\n1 later/
    )
  })
})

test.each(['-- the total\nSELECT 1 AS n', '--n=1\nSELECT 1 AS n'])('runs the argument %j', async (script) => {
  const outcome = await run(gregor, ['sql', script, '--csv'], { environment, timeoutMs: WAIT_MS })
  expect(outcome).toEqual({ code: 0, stdout: 'n\n1\n', stderr: '' })
})

test('exits silently when its output is closed', async () => {
  const pipeline = `set -o pipefail; '${gregor}' sql --csv 'FROM range(1000000000)' | head -2`
  const outcome = await run('bash', ['-c', pipeline], { environment, timeoutMs: WAIT_MS })
  expect(outcome).toEqual({ code: 0, stdout: 'range\n0\n', stderr: '' })
})

test('follows a result until Ctrl-C', async () => {
  const args = ['sql', '--follow', '--csv', 'SELECT sum(price) AS total FROM bids']
  const child = spawn(gregor, args, { env: { ...process.env, ...environment } })
  const closed = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes: Buffer) => (output += bytes.toString()))
  try {
    await until('the first total and the warning', () => /740993,false/.test(output) && /1 late or bad/.test(output))
    await runOk(gregor, ['produce', 'bids'], { environment, input: '{"price":2}\n' })
    await until('the second total', () => output.includes('9007199254740995,false\n'))
  } finally {
    child.kill('SIGINT')
  }
  expect(await closed).toEqual([0, null])
})
