import { describe, expect, test } from '@jest/globals'
import { checkDynamicBrokerConfigs, checkGroupConfigs, type ConfigCheck, parseBrokerConfig } from '../src/index.ts'

const mapOf = (configs: Record<string, string | number>) =>
  new Map(Object.entries(configs).map(([name, value]) => [name, String(value)]))
const codeOf = (checked: ConfigCheck) => (checked.ok ? 'NONE' : checked.error.code)

describe.each(['consumer', 'share', 'streams'])('the assignment interval of %s groups', (kind) => {
  const name = `${kind}.assignment.interval.ms`
  const limits = {
    [`group.${kind}.min.assignment.interval.ms`]: 100,
    [`group.${kind}.max.assignment.interval.ms`]: 20_000
  }

  test.each([
    [0, {}, true],
    [15_000, {}, true],
    [15_001, {}, false],
    [99, limits, false],
    [100, limits, true],
    [20_000, limits, true],
    [20_001, limits, false]
  ])('is checked against the limits of the broker: %i with %j', (value, file, isValid) => {
    const { values } = parseBrokerConfig(mapOf(file)).config
    expect([
      codeOf(checkGroupConfigs(mapOf({ [name]: value }), values)),
      codeOf(checkDynamicBrokerConfigs(mapOf({ [`group.${name}`]: value }), values))
    ]).toEqual(isValid ? ['NONE', 'NONE'] : ['INVALID_CONFIG', 'INVALID_REQUEST'])
  })
})

describe.each(['consumer', 'share'])('a stored config of a %s group that an earlier release accepted', (kind) => {
  const { values } = parseBrokerConfig(mapOf({ [`group.${kind}.min.session.timeout.ms`]: 1000 })).config

  test.each([
    ['assignment.interval.ms', 20_000],
    ['session.timeout.ms', 4000]
  ])('is checked only when it changes: %s=%i', (name, value) => {
    const stored = { [`${kind}.${name}`]: value }
    const change = (changed: Record<string, string | number>) =>
      codeOf(checkGroupConfigs(mapOf({ ...stored, ...changed }), values, mapOf(stored)))
    expect(change({ 'share.auto.offset.reset': 'earliest' })).toBe('NONE')
    expect(change({ [`${kind}.${name}`]: value + 1 })).toBe('INVALID_CONFIG')
  })
})

test('a group cannot list a rack-aware tag twice', () => {
  const { values } = parseBrokerConfig(new Map()).config
  const check = (tags: string) => checkGroupConfigs(mapOf({ 'streams.rack.aware.assignment.tags': tags }), values)
  expect(['', 'zone,rack', 'zone, rack, zone'].map(check).map(codeOf)).toEqual(['NONE', 'NONE', 'INVALID_CONFIG'])
})

describe('a group default outside its limits', () => {
  const problemsOf = (file: Record<string, string | number>) =>
    parseBrokerConfig(mapOf(file)).problems.map(({ key, value, allowed }) => `${key}=${value}: ${allowed}`)

  test.each([
    [{ 'group.streams.num.warmup.replicas': 20, 'group.streams.task.offset.interval.ms': 15_000 }, []],
    [
      { 'group.streams.num.warmup.replicas': 21 },
      ['group.streams.num.warmup.replicas=21: at most group.streams.max.warmup.replicas (20)']
    ],
    [
      { 'group.streams.max.warmup.replicas': 1 },
      ['group.streams.num.warmup.replicas=2: at most group.streams.max.warmup.replicas (1)']
    ],
    [
      { 'group.streams.task.offset.interval.ms': 14_999 },
      ['group.streams.task.offset.interval.ms=14999: at least group.streams.min.task.offset.interval.ms (15000)']
    ]
  ])('prevents startup if it is a warm-up or task offset config: %j', (file, problems) => {
    expect(problemsOf(file)).toEqual(problems)
  })

  test.each(['consumer', 'share', 'streams'])('is accepted for the %s keys that earlier releases accept', (kind) => {
    const file = { [`group.${kind}.session.timeout.ms`]: 6000, [`group.${kind}.assignment.interval.ms`]: 20_000 }
    expect(problemsOf(file)).toEqual([])
  })
})
