import { afterEach, expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { ErrorCode, recordsOf } from '@gregor/protocol'
import { AuditTopic } from '../../src/audit/audit-topic.ts'
import { Harness } from '../support/harness.ts'

let topic: AuditTopic
afterEach(() => topic.close())

function start(created: readonly string[] = []) {
  const harness = new Harness()
  const { ports, time, logger } = harness
  topic = new AuditTopic({
    ...ports,
    name: 'audit',
    nodeId: BrokerId(1),
    topicCreator: {
      create: (names) => {
        for (const name of names) harness.cluster.addTopic({ name, leaders: [1] })
        return Promise.resolve(new Map())
      }
    }
  })
  for (const name of created) harness.cluster.addTopic({ name, leaders: [2, 1] })
  /** Advances the clock and waits until all resulting work has finished. */
  const pass = async (ms: number): Promise<void> => {
    time.advance(ms)
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate)
  }
  const written = () =>
    harness.replicas.appends.flatMap(({ entries }) =>
      entries.map(({ partition, records }) => ({
        partition,
        lines: [...recordsOf(records, { decompressedBytesMax: 1 << 20 })].map(
          ({ value }) => (JSON.parse(value!.toString()) as { msg: string }).msg
        )
      }))
    )
  return { harness, logger, pass, written }
}

test('gregor.audit.topic: lines are batched and written to a partition that this broker leads', async () => {
  const { pass, written } = start(['audit'])
  topic.add({ principal: 'User:alice' }, 'first')
  topic.add({ principal: 'User:alice' }, 'second')
  expect(written()).toEqual([])
  await pass(200)
  expect(written()).toEqual([{ partition: 1, lines: ['first', 'second'] }])
})

test('creates the topic if it does not exist', async () => {
  const { pass, written } = start()
  topic.add({}, 'first')
  await pass(200)
  expect(written()).toEqual([{ partition: 0, lines: ['first'] }])
})

test('queues lines while the topic is not writable, and logs the problem once', async () => {
  const { harness, logger, pass, written } = start(['audit'])
  const { id } = harness.cluster.image.topicByName('audit')!
  harness.replicas.refusals.set(`${id}-1`, { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS })
  topic.add({}, 'first')
  await pass(200)
  topic.add({}, 'second')
  await pass(1000)
  expect(logger.lines.filter((line) => line.includes('cannot be written to audit'))).toHaveLength(1)
  harness.replicas.refusals.clear()
  await pass(1000)
  expect(written().at(-1)).toEqual({ partition: 1, lines: ['first', 'second'] })
})

test('writes the queued lines when it closes', async () => {
  const { written } = start(['audit'])
  topic.add({}, 'last')
  await topic.close()
  expect(written()).toEqual([{ partition: 1, lines: ['last'] }])
})
