import { expect, test } from '@jest/globals'
import {
  checkGroupConfigs,
  configBeyondKafkaLimits,
  defaultBrokerConfig,
  resolveShareGroupConfig
} from '../src/index.ts'

const problemOf = (name: string, value: string | number, broker = defaultBrokerConfig): string | undefined => {
  const checked = checkGroupConfigs(new Map([[name, String(value)]]), broker)
  return checked.ok ? undefined : checked.error.message
}

test.each([
  ['record.lock.duration.ms', 20_000, 40_000],
  ['delivery.count.limit', 4, 6],
  ['partition.max.record.locks', 1000, 3000]
] as const)(
  'group.share.min.record.lock.duration.ms, group.share.max.record.lock.duration.ms, group.share.min.delivery.count.limit, group.share.max.delivery.count.limit, group.share.min.partition.max.record.locks, group.share.max.partition.max.record.locks: the bounds apply to %s even if it was set before the bounds were configured',
  (name, least, most) => {
    const key = `share.${name}` as const
    const broker = { ...defaultBrokerConfig, [`group.share.min.${name}`]: least, [`group.share.max.${name}`]: most }
    expect([least - 1, least, most, most + 1].map((value) => problemOf(key, value, broker))).toEqual([
      `${key} must not be below group.share.min.${name} (${least})`,
      undefined,
      undefined,
      `${key} must not be above group.share.max.${name} (${most})`
    ])
    const inForce = (value: number): number => resolveShareGroupConfig(new Map([[key, String(value)]]), broker)[key]
    expect([inForce(least - 1), inForce(most + 1)]).toEqual([least, most])
  }
)

test.each(['consumer', 'share', 'streams'])(
  'the heartbeat interval of a %s group must be below its session timeout',
  (kind) => {
    const broker = { ...defaultBrokerConfig, [`group.${kind}.min.session.timeout.ms`]: 1000 }
    expect([5000, 5001].map((value) => problemOf(`${kind}.session.timeout.ms`, value, broker))).toEqual([
      `${kind}.heartbeat.interval.ms (5000) must be below ${kind}.session.timeout.ms (5000)`,
      undefined
    ])
  }
)

test.each([
  'none',
  'EARLIEST',
  'by_duration:',
  'by_duration:P',
  'by_duration:PT',
  'by_duration:-PT1H',
  'by_duration:1h',
  'by_duration:P1Y'
])('share.auto.offset.reset rejects %s', (reset) => {
  expect(problemOf('share.auto.offset.reset', reset)).toContain('earliest, latest, or by_duration:')
})

test.each([
  ['group.share.delivery.count.limit', 'share.delivery.count.limit'],
  ['group.share.record.lock.duration.ms', 'share.record.lock.duration.ms'],
  ['share.max.record.lock.duration.ms', 'share.record.lock.duration.ms'],
  ['group.share.delivery.attempt.limit', 'share.delivery.count.limit'],
  ['auto.offset.reset', 'share.auto.offset.reset'],
  ['isolation.level', 'share.isolation.level']
])('spring-kafka#4195: the error for setting %s on a group suggests the correct key', (name, right) => {
  expect(problemOf(name, 5)).toContain(`did you mean ${right}?`)
})

test.each([
  ['share.delivery.count.limit', 1, {}, true],
  ['share.delivery.count.limit', 10, {}, false],
  ['share.delivery.count.limit', 11, {}, true],
  ['share.delivery.count.limit', 25, { 'group.share.max.delivery.count.limit': 25 }, false],
  ['share.record.lock.duration.ms', 60_000, {}, false],
  ['share.record.lock.duration.ms', 43_200_000, {}, true],
  ['share.record.lock.duration.ms', 600_000, { 'group.share.max.record.lock.duration.ms': 600_000 }, false]
] as const)("accepts %s=%d with the broker configs %j (exceeds Kafka's limits: %s)", (key, value, set, isBeyond) => {
  const broker = { ...defaultBrokerConfig, ...set }
  const overrides = new Map([[key, String(value)]])
  expect([problemOf(key, value, broker), resolveShareGroupConfig(overrides, broker)[key]]).toEqual([undefined, value])
  expect(configBeyondKafkaLimits(overrides, broker)).toBe(isBeyond ? key : undefined)
})
