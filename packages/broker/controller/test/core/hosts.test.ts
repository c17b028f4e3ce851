import { ConfigResourceType } from '@gregor/config'
import { describe, expect, test } from '@jest/globals'
import { alterConfigs, incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { createTopics } from '../../src/core/admin/create-topics.ts'
import { CoreHarness } from '../support/core-harness.ts'

/** Creates a cluster whose brokers 1, 2, 3 … run on the given hosts. */
function cluster(...hosts: readonly string[]): CoreHarness {
  const controller = new CoreHarness()
  for (const [index, host] of hosts.entries()) {
    const endpoints = [
      { name: 'CLIENTS', host, port: 9092 + index, securityProtocol: 'PLAINTEXT' },
      { name: 'OTHERS', host: 'balancer', port: 9092, securityProtocol: 'PLAINTEXT' }
    ]
    controller.register(index + 1, { endpoints })
    controller.beat(index + 1)
  }
  return controller
}

function create(controller: CoreHarness, name: string, partitions: number, replicas: number): void {
  const topic = { name, numPartitions: partitions, replicationFactor: replicas, assignments: [], configs: [] }
  controller.ask(createTopics({ topics: [topic], timeoutMs: 1000, validateOnly: false }))
}

describe('several brokers on a host', () => {
  test('new partitions have their replicas on different hosts', () => {
    const hosts = ['a', 'a', 'B', 'b', 'c', 'c', 'c']
    const controller = cluster(...hosts)
    create(controller, 't', 30, 3)
    for (let index = 0; index < 30; index++) {
      const used = controller.partition('t', index).replicas.map((id) => hosts[id - 1]!.toLowerCase())
      expect(used.toSorted()).toEqual(['a', 'b', 'c'])
    }
  })

  test.each([incrementalAlterConfigs, alterConfigs])(
    'gregor.drain: %p is rejected with a suggested fix if replicas would share a host',
    (alter) => {
      const controller = cluster('a', 'b', 'c', 'c')
      create(controller, 't', 1, 3)
      const configs = [{ name: 'gregor.drain', configOperation: 0, value: 'true' }]
      const resources = [{ resourceType: ConfigResourceType.broker, resourceName: '1', configs }]
      const { responses } = controller.ask(alter({ resources, validateOnly: false }))
      expect(responses[0]!.errorMessage).toBe(
        'Broker 1 cannot move 1 of its replicas to other brokers: t-0 (0 B) would be on fewer hosts: no other broker on host a can take it. First start a broker on another host'
      )
    }
  )
})
