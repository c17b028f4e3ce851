import { describe, expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { Stage } from '../support/stage.ts'

const hour = 3_600_000

/**
 * Tests settings that topics inherit from the broker. Each test runs three times: with a topic config, with a setting
 * in the config file, and with a dynamic broker config. Each row gives the location, key and value.
 */
type Setting = readonly [where: 'topic' | 'file' | 'running', key: string, value: string]

/** Starts a node that has this setting and a topic `t`. The node checks retention every second. */
async function stageWith([where, key, value]: Setting, more: Readonly<Record<string, string>> = {}): Promise<Stage> {
  const file = where === 'file' ? { [key]: value } : {}
  const stage = await Stage.start({ 'log.retention.check.interval.ms': 1000, ...more, ...file })
  await stage.createTopic('t', where === 'topic' ? { [key]: value } : {})
  if (where === 'running') {
    await stage.configure('', { [key]: value })
    await stage.pass(100)
  }
  return stage
}

describe('old records', () => {
  const places: Setting[] = [
    ['topic', 'retention.ms', String(hour)],
    ['file', 'log.retention.ms', String(hour)],
    ['running', 'log.retention.ms', String(hour)],
    ['file', 'log.retention.minutes', '60'],
    ['file', 'log.retention.hours', '1']
  ]
  test.each(places)(
    'retention.ms, log.retention.ms, log.retention.minutes, log.retention.hours: records are deleted after the retention time (%s: %s=%s)',
    async (...place) => {
      const stage = await stageWith(place)
      await stage.produce('t', { ageMs: 2 * hour })
      await stage.pass(2000)
      expect(stage.log('t').logStartOffset).toBe(1)
      await stage.produce('t', { ageMs: hour / 2 })
      await stage.pass(2000)
      expect(stage.log('t').logStartOffset).toBe(1)
    }
  )

  test('log.retention.check.interval.ms: records are deleted only when the retention check runs', async () => {
    const stage = await Stage.start({ 'log.retention.check.interval.ms': 20_000, 'log.retention.ms': hour })
    await stage.createTopic('t')
    await stage.produce('t', { ageMs: 2 * hour })
    await stage.pass(10_000)
    expect(stage.log('t').logStartOffset).toBe(0)
    await stage.pass(15_000)
    expect(stage.log('t').logStartOffset).toBe(1)
  })

  const policies: Setting[] = [
    ['topic', 'cleanup.policy', 'compact'],
    ['file', 'log.cleanup.policy', 'compact'],
    ['running', 'log.cleanup.policy', 'compact']
  ]
  test.each(policies)(
    'cleanup.policy, log.cleanup.policy: records are kept if the policy is compact instead of delete (%s: %s=%s)',
    async (...place) => {
      const stage = await stageWith(place, { 'log.retention.ms': String(hour) })
      await stage.produce('t', { ageMs: 2 * hour })
      await stage.pass(2000)
      expect(stage.log('t').logStartOffset).toBe(0)
      await stage.configure('t', { 'cleanup.policy': 'delete' }, ConfigResourceType.topic)
      await stage.pass(2000)
      expect(stage.log('t').logStartOffset).toBe(1)
    }
  )
})

const sizes: Setting[] = [
  ['topic', 'retention.bytes', '3000'],
  ['file', 'log.retention.bytes', '3000'],
  ['running', 'log.retention.bytes', '3000']
]
test.each(sizes)(
  'retention.bytes, log.retention.bytes: records are deleted when the log exceeds the retention size (%s: %s=%s)',
  async (...place) => {
    const stage = await stageWith(place, { 'log.segment.bytes': '1000' })
    for (let record = 0; record < 10; record++) await stage.produce('t', { bytes: 900 })
    await stage.pass(2000)
    const { sizeBytes, logStartOffset } = stage.log('t')
    expect([sizeBytes >= 3000 && sizeBytes < 4500, logStartOffset > 0]).toEqual([true, true])
  }
)

const segments: Setting[] = [
  ['topic', 'segment.bytes', '1000'],
  ['file', 'log.segment.bytes', '1000'],
  ['running', 'log.segment.bytes', '1000']
]
test.each(segments)(
  'segment.bytes, log.segment.bytes: a segment rolls at the configured size (%s: %s=%s)',
  async (...place) => {
    const stage = await stageWith(place)
    for (let record = 0; record < 4; record++) await stage.produce('t', { bytes: 900 })
    expect(await stage.segmentCount('t')).toBe(4)
  }
)

const times: Setting[] = [
  ['topic', 'segment.ms', String(hour)],
  ['file', 'log.roll.ms', String(hour)],
  ['running', 'log.roll.ms', String(hour)],
  ['file', 'log.roll.hours', '1']
]
test.each(times)(
  'segment.ms, log.roll.ms, log.roll.hours: a segment rolls when its records span the configured time (%s: %s=%s)',
  async (...place) => {
    const stage = await stageWith(place)
    for (const ageMs of [2 * hour, 1.5 * hour, 0]) await stage.produce('t', { ageMs })
    expect(await stage.segmentCount('t')).toBe(2)
  }
)

const indexSizes: Setting[] = [
  ['topic', 'segment.index.bytes', '60'],
  ['file', 'log.index.size.max.bytes', '60'],
  ['running', 'log.index.size.max.bytes', '60']
]
test.each(indexSizes)(
  'segment.index.bytes, log.index.size.max.bytes: a segment rolls when its index is full (%s: %s=%s)',
  async (...place) => {
    const stage = await stageWith(place, { 'log.index.interval.bytes': '1' })
    for (let record = 0; record < 9; record++) await stage.produce('t')
    expect(await stage.segmentCount('t')).toBeGreaterThan(1)
  }
)

const intervals: Setting[] = [
  ['topic', 'index.interval.bytes', '1'],
  ['file', 'log.index.interval.bytes', '1'],
  ['running', 'log.index.interval.bytes', '1']
]
test.each(intervals)(
  'index.interval.bytes, log.index.interval.bytes: the index gets one entry per interval (%s: %s=%s)',
  async (...place) => {
    // A few entries are enough to fill this index, which causes the segment to roll.
    const stage = await stageWith(place, { 'log.index.size.max.bytes': '60' })
    for (let record = 0; record < 9; record++) await stage.produce('t')
    expect(await stage.segmentCount('t')).toBeGreaterThan(1)
    const usual = await stageWith(['file', 'log.index.size.max.bytes', '60'])
    for (let record = 0; record < 9; record++) await usual.produce('t')
    expect(await usual.segmentCount('t')).toBe(1)
  }
)

const delays: Setting[] = [
  ['topic', 'file.delete.delay.ms', '10000'],
  ['file', 'log.segment.delete.delay.ms', '10000'],
  ['running', 'log.segment.delete.delay.ms', '10000']
]
test.each(delays)(
  'file.delete.delay.ms, log.segment.delete.delay.ms: the files of deleted segments are kept for the configured delay (%s: %s=%s)',
  async (...place) => {
    const stage = await stageWith(place, { 'log.retention.ms': String(hour) })
    await stage.produce('t', { ageMs: 2 * hour })
    await stage.pass(5000)
    const setAside = async (): Promise<number> =>
      (await stage.files('t')).filter((name) => name.endsWith('.deleted')).length
    expect(await setAside()).toBeGreaterThan(0)
    await stage.pass(15_000)
    expect(await setAside()).toBe(0)
  }
)

describe('validation of produced records', () => {
  const { MESSAGE_TOO_LARGE, INVALID_TIMESTAMP, NONE } = ErrorCode
  const places = ['file', 'running'] as const

  test.each(places)('message.max.bytes: a batch above the limit is rejected (%s)', async (where) => {
    const stage = await stageWith([where, 'message.max.bytes', '1000'])
    const codes = [await stage.produce('t', { bytes: 500 }), await stage.produce('t', { bytes: 1000 })]
    expect(codes).toEqual([NONE, MESSAGE_TOO_LARGE])
  })

  test.each(places)('log.message.timestamp.before.max.ms: a record that is too old is rejected (%s)', async (where) => {
    const stage = await stageWith([where, 'log.message.timestamp.before.max.ms', String(hour)])
    const codes = [await stage.produce('t', { ageMs: hour / 2 }), await stage.produce('t', { ageMs: 2 * hour })]
    expect(codes).toEqual([NONE, INVALID_TIMESTAMP])
  })

  test.each(places)(
    'log.message.timestamp.after.max.ms: a record that is too far in the future is rejected (%s)',
    async (where) => {
      const stage = await stageWith([where, 'log.message.timestamp.after.max.ms', String(3 * hour)])
      const codes = [await stage.produce('t', { ageMs: -2 * hour }), await stage.produce('t', { ageMs: -4 * hour })]
      expect(codes).toEqual([NONE, INVALID_TIMESTAMP])
    }
  )

  test.each(places)(
    "log.message.timestamp.type: with LogAppendTime, a record's age is measured from the time it was appended (%s)",
    async (where) => {
      const stage = await stageWith([where, 'log.message.timestamp.type', 'LogAppendTime'], {
        'log.retention.hours': '1'
      })
      await stage.produce('t', { ageMs: 2 * hour })
      await stage.pass(2000)
      expect(stage.log('t').logStartOffset).toBe(0)
    }
  )
})
