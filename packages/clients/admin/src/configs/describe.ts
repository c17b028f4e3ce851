import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { configEntry, configsOfOne, resourceFields } from './resources.ts'

export const describeConfigs = operation({
  name: 'configs describe',
  summary: 'Returns the configs of a topic, a broker or a group, with the source of each value.',
  route: 'GET /configs/{kind}/{name}',
  permission: { topic: 'DescribeConfigs', group: 'DescribeConfigs', broker: 'DescribeConfigs' },
  input: s.object({
    ...resourceFields,
    all: s.optional(s.boolean('Include the configs that have their default value.'))
  }),
  result: s.object({ ...resourceFields, configs: s.array(configEntry) }),
  async run({ cluster }, { kind, name, all = false }) {
    // For a topic that does not exist, the broker would return the defaults.
    if (kind === 'topic') await cluster.topic(name)
    const found = await configsOfOne(cluster, { kind, name })
    return { kind, name, configs: all ? found : found.filter(({ source }) => source !== 'default') }
  }
})
