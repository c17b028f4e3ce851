import { expect, test } from '@jest/globals'
import { ConfigResourceType, ConfigSource } from '@gregor/config'
import { supportedFeatures } from '@gregor/metadata'
import { incrementalAlterConfigs } from '../../../../../broker/controller/src/core/admin/alter-configs.ts'
import { configShortfalls } from '../../../src/state/settings/cluster-configs.ts'
import { TopicSettings } from '../../../src/state/settings/topic-settings.ts'
import { settingPorts } from '../../support/setting-ports.ts'
import { linkWith } from '../../support/state.ts'

type Values = Record<string, string>
const MIN_ISR = 'min.insync.replicas'
const UNCLEAN = 'unclean.leader.election.enable'
const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '1000' }
const bucket = { 'remote.log.storage.system.enable': 'true', 'gregor.tier.bucket': 'b' }

function mirrorOn(brokers: number[], defaults: Values = {}) {
  const { controller, ports, apply } = settingPorts(brokers, defaults)
  apply({ kind: 'add-mirror', link: 'dr', topic: { name: 't', sourceTopicId: undefined, partitions: 1, configs: {} } })
  const settings = new TopicSettings(ports)
  /** Returns the mirror's overrides and the differences. */
  async function copy(
    values: Values,
    { replicas = 3, configSource = ConfigSource.topic }: { replicas?: number; configSource?: number } = {}
  ) {
    const configs = Object.entries(values).map(([name, value]) => ({ name, value, configSource }))
    await settings.copy(linkWith(), { name: 't', configs, replicas, rejections: [] }, new Map(Object.entries(defaults)))
    const overrides = Object.fromEntries(controller.image.configOverrides(ConfigResourceType.topic, 't'))
    return [overrides, ...settings.differences().map(({ message }) => message)]
  }
  function set(name: string, value: string): void {
    const configs = [{ name, value, configOperation: 0 }]
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: 't', configs }]
    controller.ask(incrementalAlterConfigs({ resources, validateOnly: false }))
  }
  return { controller, copy, set }
}

const inherited = { configSource: ConfigSource.staticBroker }
const naming = (text: string) => expect.stringContaining(text)

test('min.insync.replicas follows the source until an operator sets it', async () => {
  const { copy, set } = mirrorOn([1, 2, 3])
  expect(await copy({ [MIN_ISR]: '2' }, inherited)).toEqual([{ [MIN_ISR]: '2' }])
  expect(await copy({ [MIN_ISR]: '1' }, inherited)).toEqual([{}])
  expect(await copy({ [MIN_ISR]: '3' })).toEqual([{ [MIN_ISR]: '3' }])
  set(MIN_ISR, '2')
  expect(await copy({ [MIN_ISR]: '3' })).toEqual([{ [MIN_ISR]: '2' }, naming('is 3 at the source, but 2 here')])
  expect(await copy({ [MIN_ISR]: '1' })).toEqual([{ [MIN_ISR]: '2' }])
})

test('too few replicas are a difference only if the source has enough', async () => {
  const { copy } = mirrorOn([1])
  expect(await copy({ [MIN_ISR]: '2' })).toEqual([{}, naming('only 1 replica here')])
  expect(await copy({ [MIN_ISR]: '2' }, { replicas: 1 })).toEqual([{}])
})

test("this cluster's safer defaults stay, and its less safe ones are overridden", async () => {
  const [weak, clean] = [{ [MIN_ISR]: '2', [UNCLEAN]: 'true' }, { [UNCLEAN]: 'false' }]
  expect(await mirrorOn([1, 2, 3], { [MIN_ISR]: '3' }).copy(weak, inherited)).toEqual([{}])
  expect(await mirrorOn([1], { [UNCLEAN]: 'true' }).copy(clean, inherited)).toEqual([clean])
})

test("what the topic's owner has set at the source is copied as it is, unless it is set here", async () => {
  const chosen = { [MIN_ISR]: '1', [UNCLEAN]: 'true' }
  const { copy, set } = mirrorOn([1, 2, 3], { [MIN_ISR]: '2' })
  expect(await copy(chosen)).toEqual([chosen])
  set(UNCLEAN, 'false')
  expect(await copy(chosen)).toEqual([{ ...chosen, [UNCLEAN]: 'false' }])
})

test('a topic that returns may have fewer replicas than the other cluster gave it', () => {
  const source = { configs: [{ name: MIN_ISR, value: '2', ...inherited }], replicas: 3 }
  const mirror = { link: linkWith(), replicas: 1, overrides: new Map(), brokerSettings: new Map() }
  expect(configShortfalls(source, mirror)).toEqual([naming('only 1 replica here')])
  expect(configShortfalls(source, { ...mirror, isReturning: true })).toEqual([])
})

test('tiering is copied into a bucket, and is never turned off', async () => {
  expect(await mirrorOn([1]).copy(tiered)).toEqual([{}, expect.stringMatching(/no bucket; local.retention.ms/)])
  const { copy } = mirrorOn([1], bucket)
  expect(await copy(tiered)).toEqual([tiered])
  expect(await copy({ 'remote.storage.enable': 'false' })).toEqual([{ 'remote.storage.enable': 'true' }])
})

test('tiering that this cluster refuses does not hold back the durability', async () => {
  const { copy } = mirrorOn([1, 2], { ...bucket, 'log.cleanup.policy': 'compact' })
  expect(await copy({ ...tiered, [MIN_ISR]: '2' })).toEqual([{ [MIN_ISR]: '2' }, naming('remote.storage.enable')])
})

test.each(['min.insync.racks', 'gregor.leader.racks', 'confluent.placement.constraints'])('%s is named', async (key) =>
  expect(await mirrorOn([1]).copy({ [key]: '2' })).toEqual([{}, naming(key)])
)

test('nothing is stored while a broker has the previous release', async () => {
  const { controller, copy } = mirrorOn([1, 2])
  controller.register(3, { features: supportedFeatures.replace(/gregor\.version=1-\d+/, 'gregor.version=1-6') })
  expect(await copy({ [MIN_ISR]: '2' })).toEqual([{}, naming(MIN_ISR)])
})
