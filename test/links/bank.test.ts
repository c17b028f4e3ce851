// A bank changes sides twice at random moments, with a queue, a view and a connector at work. LINK_SEED draws other
// moments.
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { LinkResults } from '@gregor/link'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { Bank, committedValues, type Entry, gregorAt } from '../support/clients/bank.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { until } from '../support/until.ts'

const seed = Number(process.env['LINK_SEED'] ?? 1)
const WAIT_MS = 90_000

let directory: string
let primary: TestCluster
let standby: TestCluster
let bank: Bank
let deposits: number
let receipts: number[]

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-bank-'))
  const start = () => startTestCluster({ brokers: 1, settings: { 'connect.file.roots': directory } })
  ;[primary, standby] = await Promise.all([start(), start()])
  ;[deposits, receipts] = [0, []]
}, 120_000)

afterEach(async () => {
  await bank?.close()
  await Promise.all([primary?.dispose(), standby?.dispose(), rm(directory, { recursive: true, force: true })])
}, 120_000)

const gregor = ({ bootstrap }: TestCluster, command: string, ...rest: string[]) => gregorAt(bootstrap, command, ...rest)

async function deposit(): Promise<void> {
  const path = join(directory, `${deposits}.jsonl`)
  await writeFile(`${path}.tmp`, `{"deposit":${deposits++}}\n`)
  await rename(`${path}.tmp`, path)
}

async function sendReceipts(limit: string): Promise<void> {
  const output = await gregor(primary, `queue work receipts --quiet ${limit}`, '--', 'sh', '-c', 'cat; echo')
  receipts.push(...output.split('\n').filter(Boolean).map(Number))
}

async function setUp(): Promise<void> {
  await bank.create(primary.bootstrap)
  await gregor(primary, 'queue setup receipts --partitions 1')
  await gregor(primary, 'topics create deposits')
  const file = join(directory, '.connector.json')
  const source = { 'connector.class': 'file-source', topic: 'deposits', format: 'jsonl', directory }
  const reading = { 'local.shared': 'true', 'after.read': 'leave', 'file.quiet.ms': '0', 'poll.interval.ms': '200' }
  await writeFile(file, JSON.stringify({ name: 'deposits', config: { ...source, ...reading } }))
  await gregor(primary, `connectors create --file ${file}`)
  await bank.open(primary.bootstrap)
  const query = 'SELECT account, sum(amount) AS balance FROM transfers GROUP BY account'
  await gregor(primary, 'sql', `CREATE MATERIALIZED VIEW balances AS ${query}`)
  await gregor(standby, `link create dr --source ${primary.bootstrap}`)
}

async function isReady(): Promise<boolean> {
  const [link] = ((await callOperation(standby, 'link status')).json as LinkResults['status']).links
  return link?.problems.length === 0 && link.offsetsAgeSeconds !== null
}

async function changeSides(kind: string): Promise<void> {
  const old = primary
  if (kind === 'failover') old.process(1).signal('SIGKILL')
  await bank.close()
  await gregor(standby, `link ${kind} dr`)
  ;[primary, standby] = [standby, old]
  await bank.open(primary.bootstrap)
  await bank.close()
  await checkView(await bank.checkBalances(primary.bootstrap))
  await checkDeposits()
  await bank.open(primary.bootstrap)
  if (kind === 'failover') await old.start(1).then(() => old.ready(WAIT_MS))
  await gregor(standby, `link reverse dr --source ${primary.bootstrap}`)
}

async function checkView(entries: readonly Entry[]): Promise<void> {
  const right: Record<number, number> = {}
  for (const { account, amount } of entries) right[account] = (right[account] ?? 0) + amount
  const view = async () => {
    const rows = await committedValues<{ account: number; balance: number }>(primary.bootstrap, 'balances')
    return Object.fromEntries(rows.map(({ account, balance }) => [account, balance]))
  }
  const isRight = async (): Promise<boolean> => JSON.stringify(await view()) === JSON.stringify(right)
  await until('the view is up to date', isRight, WAIT_MS).catch(() => {})
  expect(await view()).toEqual(right)
}

async function checkDeposits(): Promise<void> {
  await deposit()
  const imported = async () =>
    (await committedValues<{ deposit: number }>(primary.bootstrap, 'deposits')).map((row) => row.deposit)
  await until('the last file is imported', async () => (await imported()).includes(deposits - 1), WAIT_MS)
  expect((await imported()).sort((a, b) => a - b)).toEqual(Array.from({ length: deposits }, (_, index) => index))
}

test.each([
  ['promote', 'promote'],
  ['failover', 'promote'],
  ['promote', 'failover'],
  ['failover', 'failover']
])(
  'the balances add up and nothing is skipped after %s and, on the way back, %s',
  async (...kinds) => {
    const random = seededRandom(seed)
    bank = new Bank('transfers', random, 'receipts')
    await setUp()
    for (const kind of kinds) {
      await until('the link has caught up', isReady, WAIT_MS)
      await sendReceipts('--count 2')
      for (let left = 2 + random.int(8); left > 0; left--) await deposit().then(() => pause(random.int(400)))
      await changeSides(kind)
    }
    await bank.close()

    const entries = await bank.checkBalances(primary.bootstrap)
    const transfers = new Set(entries.map(({ transfer }) => transfer))
    const repeated = await bank.checkAudit(primary.bootstrap, entries)
    await checkView(entries)
    await checkDeposits()
    await sendReceipts('--until-idle 3s')
    expect([...transfers].filter((id) => Bank.hasReceipt(id) && !receipts.includes(id))).toEqual([])
    expect(receipts.filter((id) => bank.aborted.has(id))).toEqual([])
    // A failover may lose the last transfers, and repeat the last work.
    if (kinds.includes('failover')) return
    expect([...bank.confirmed].filter((id) => !transfers.has(id))).toEqual([])
    expect(repeated).toEqual([])
    expect(receipts).toEqual([...new Set(receipts)])
  },
  420_000
)
