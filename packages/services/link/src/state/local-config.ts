import { checked } from '@gregor/client'
import { ConfigResourceType, ConfigSource } from '@gregor/config'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import type { LinkPorts } from '../ports.ts'
import { locally } from './task.ts'

/** Returns the configs that are set for this broker, in its file or dynamically. */
export const readBrokerSettings = (ports: Pick<LinkPorts, 'local' | 'nodeId'>): Promise<Map<string, string>> =>
  locally('read its own configs', describeBroker(ports))

async function describeBroker({ local, nodeId }: Pick<LinkPorts, 'local' | 'nodeId'>): Promise<Map<string, string>> {
  const resources = [{ resourceType: ConfigResourceType.broker, resourceName: `${nodeId}`, configurationKeys: null }]
  const { results } = await (await local.cluster.broker(nodeId)).request(DescribeConfigsApi, { resources })
  const { errorCode, errorMessage, configs } = results[0]!
  checked(errorCode, `broker ${nodeId}`, errorMessage)
  return new Map(
    configs.flatMap(({ name, value, configSource }) =>
      value === null || configSource === ConfigSource.default ? [] : [[name, value]]
    )
  )
}
