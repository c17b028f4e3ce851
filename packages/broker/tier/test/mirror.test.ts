import { LeaderEpoch, Offset, ProducerId } from '@gregor/base'
import { batchesOf, buildEndTransactionBatch, buildRecordBatch, ControlRecordType } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { TieredLeader } from './support/tiered-leader.ts'

async function copy(leader: TieredLeader, leaderEpoch: number, ...offsets: number[]): Promise<void> {
  const records = [{ key: null, value: Buffer.alloc(80), timestamp: leader.time.nowMs }]
  const batches = offsets.map((baseOffset) => buildRecordBatch({ baseOffset, leaderEpoch, records }))
  expect(leader.log.mirror.append(Buffer.concat(batches), LeaderEpoch(100)).ok).toBe(true)
  await leader.commit()
  await leader.round()
}

async function startMirror(): Promise<TieredLeader> {
  const leader = await TieredLeader.start({ config: { 'retention.ms': -1 } })
  await leader.log.mirror.saveHistory({ terms: [], isCopying: true, promotions: [] })
  return leader
}

const readAll = async (leader: TieredLeader): Promise<string[]> =>
  Array.from(batchesOf(await leader.readAll()), ({ baseOffset, leaderEpoch }) => `${baseOffset}:${leaderEpoch}`)

test.each([0, 2 ** 32])(
  'a mirror with offset gaps (base offset %d) is tiered, and objects below its log start offset are deleted',
  async (base) => {
    const leader = await startMirror()
    const offsets = [3, 4, 9, 20].map((offset) => base + offset)
    await copy(leader, 1, ...offsets)
    expect(leader.log.localStartOffset).toBe(base + 20)
    expect(await readAll(leader)).toEqual(offsets.map((offset) => `${offset}:1`))
    await leader.log.setLogStartOffset(Offset(base + 9))
    await leader.round()
    expect([leader.objects, leader.report.problems]).toEqual([[`${base + 9}-${base + 19}`], []])
  }
)

test('a mirror that was truncated to its log start offset does not serve the removed records from the bucket', async () => {
  const leader = await startMirror()
  await leader.log.resetTo(Offset(10))
  await copy(leader, 1, 10, 11, 12)
  await leader.log.resetTo(Offset(10))
  leader.manager.becomeLeader(leader.log, 10)
  await leader.round()
  await copy(leader, 2, 10, 11, 12)
  expect([leader.log.localStartOffset, await readAll(leader)]).toEqual([12, ['10:2', '11:2', '12:2']])
})

test('a transaction whose commit marker was truncated is listed as aborted, exactly once, in reads from the bucket', async () => {
  const leader = await TieredLeader.start()
  const write = async (producerId: number, type: ControlRecordType): Promise<void> => {
    const producer = { producerId, producerEpoch: 0 }
    await leader.write(1, { ...producer, baseSequence: 0, transactional: true })
    const marker = buildEndTransactionBatch({ ...producer, type, coordinatorEpoch: 0, timestamp: leader.time.nowMs })
    leader.log.appendAsLeader(marker, { leaderEpoch: LeaderEpoch(0), origin: 'coordinator' })
  }
  await leader.write(1)
  await write(7, ControlRecordType.COMMIT)
  await write(8, ControlRecordType.ABORT)
  await leader.write(2)
  await leader.round()
  const cutTransactions = [
    { producerId: ProducerId(7), firstOffset: Offset(1), cutOffset: Offset(2) },
    { producerId: ProducerId(8), firstOffset: Offset(3), cutOffset: Offset(4) }
  ]
  await leader.log.mirror.saveHistory({ terms: [], isCopying: false, promotions: [], cutTransactions })
  const listed = []
  for (const offset of [0, 1, 2, 3])
    listed.push((await leader.read(offset, { withAborted: true })).aborted!.map(({ producerId }) => producerId))
  expect(listed).toEqual([[], [7], [], [8]])
})
