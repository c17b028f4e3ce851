import { expect, test } from '@jest/globals'
import { withProperties } from '../../src/commands/sql/flink.ts'
import { GatewayRejection, handOver } from '../../src/commands/sql/hand-over.ts'
import { CommandError } from '../../src/errors.ts'

interface Script {
  /** The statement that starts with this text fails. */
  readonly fails?: readonly [string, Error]
  readonly jobsBefore?: readonly string[][]
  readonly jobsAfter?: readonly string[][]
  readonly hasCheckpoint?: boolean
}

async function run({ fails, jobsBefore = [], jobsAfter = [], hasCheckpoint = true }: Script) {
  const steps: string[] = []
  const step = (name: string) => Promise.resolve(steps.push(name))
  const send = async (statement: string) => {
    if (statement === 'SHOW JOBS') return steps.includes('INSERT final') ? [...jobsAfter] : [...jobsBefore]
    await step(statement)
    if (fails && statement.startsWith(fails[0])) throw fails[1]
    return [['new']]
  }
  const outcome = await handOver({
    name: 'totals',
    gateway: { withSession: (use) => use(send) },
    translate: () => Promise.resolve(steps.includes('pause') ? ['CREATE final', 'INSERT final'] : ['INSERT draft']),
    query: { pause: () => step('pause'), resume: () => step('resume') },
    hasCheckpoint: () => Promise.resolve(hasCheckpoint),
    pause: () => Promise.resolve(),
    status: () => {}
  }).catch((error: unknown) => (error as Error).message)
  return { steps, outcome }
}

const rejection = new GatewayRejection('rejected')

test('the job is checked before the query pauses, and is submitted with the final offsets', async () => {
  expect(await run({})).toEqual({
    steps: ['EXPLAIN INSERT draft', 'pause', 'CREATE final', 'INSERT final'],
    outcome: 'new'
  })
})

test.each<[string, Script, string, string]>([
  ['a job that Flink cannot plan', { fails: ['EXPLAIN', rejection] }, 'EXPLAIN INSERT draft', 'rejected'],
  [
    'a connection lost before the submission',
    { fails: ['CREATE', new CommandError('lost')] },
    'resume',
    'runs on Gregor again'
  ],
  ['a rejected submission', { fails: ['INSERT', rejection] }, 'resume', 'runs on Gregor again'],
  [
    'a rejection although the job exists',
    { fails: ['INSERT', rejection], jobsAfter: [['new', 'totals', 'RUNNING']] },
    'INSERT final',
    'stays paused'
  ],
  [
    'a connection lost during the submission',
    { fails: ['INSERT', new CommandError('lost')] },
    'INSERT final',
    'stays paused'
  ],
  [
    'a job that restarts',
    { hasCheckpoint: false, jobsAfter: [['new', 'totals', 'RESTARTING']] },
    'INSERT final',
    'RESTARTING'
  ],
  [
    'a job without a checkpoint',
    { hasCheckpoint: false },
    'INSERT final',
    'has not completed a checkpoint within 2 minutes'
  ]
])('%s is reported, and Gregor and Flink never both write to the topic', async (_, script, lastStep, message) => {
  const { steps, outcome } = await run(script)
  expect([steps.at(-1), outcome]).toEqual([lastStep, expect.stringContaining(message)])
})

test('a second job with the same name is refused', async () => {
  expect(await run({ jobsBefore: [['old', 'totals', 'RUNNING']] })).toEqual({
    steps: [],
    outcome: expect.stringContaining('the id old')
  })
})

test('Kafka properties replace or extend the options of a table', () => {
  const table = (...options: string[]): string =>
    `CREATE TEMPORARY TABLE t (\n  a INT\n) WITH (\n  ${options.join(',\n  ')}\n)`
  const given = table("'topic' = 't'", "'properties.bootstrap.servers' = 'a:1'")
  expect(withProperties(given, { 'bootstrap.servers': 'b:2', 'ssl.key.password': "it's" })).toBe(
    table("'topic' = 't'", "'properties.bootstrap.servers' = 'b:2'", "'properties.ssl.key.password' = 'it''s'")
  )
})
