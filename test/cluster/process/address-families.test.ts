// Tests brokers on IPv4-only and IPv6-only networks. As in deploy/kubernetes, the configs contain no IP address.
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { writeProperties } from '../../support/brokers/lone-node.ts'
import { type Network, networkPossible, startNetwork } from '../../support/brokers/network.ts'
import { type Program, startProgram } from '../../support/program.ts'
import { run, runOk, type RunResult } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const gregor = join(repository, 'node_modules/.bin/gregor')
const inNetworks = networkPossible('whether brokers work where there is only IPv6') ? describe : describe.skip
const nodes = [1, 2, 3]

inNetworks.each([
  ['IPv6', '[::1]', ''],
  ['IPv6', '[::1]', '0.0.0.0'],
  ['IPv4', '127.0.0.1', '']
] as const)('on an %s-only network at %s, with the listener host set to "%s"', (family, loopback, anywhere) => {
  let directory: string
  let network: Network
  const brokers: Program[] = []
  const ask = (...args: string[]): readonly [string, string[]] => {
    const [enter, ...more] = [...network.inside, gregor, ...args, '--bootstrap', `${loopback}:9091`]
    return [enter, more]
  }

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'gregor-families-'))
    network = await startNetwork(family)
    for (const id of nodes) {
      const settings = {
        'process.roles': 'broker,controller',
        'node.id': String(id),
        'controller.quorum.voters': nodes.map((voter) => `${voter}@${loopback}:1909${voter}`).join(','),
        listeners: `PLAINTEXT://${anywhere}:909${id},CONTROLLER://${anywhere}:1909${id}`,
        'advertised.listeners': `PLAINTEXT://${loopback}:909${id}`,
        'controller.listener.names': 'CONTROLLER',
        'log.dirs': join(directory, `node-${id}`, 'data'),
        'admin.listener': anywhere,
        'admin.port': `964${id}`
      }
      await mkdir(join(directory, `node-${id}`))
      const [enter, ...args] = [
        ...network.inside,
        gregor,
        'server',
        await writeProperties(join(directory, `node-${id}`), settings)
      ]
      brokers.push(startProgram(enter, args))
    }
  })
  afterAll(async () => {
    await Promise.all(brokers.map((broker) => broker.kill()))
    await network?.stop()
    await rm(directory, { recursive: true, force: true })
  })

  test('three brokers form a cluster and respond on every port', async () => {
    const healthy = async (): Promise<RunResult | undefined> => {
      const result = await run(...ask('doctor'))
      // Until the third broker has registered, it looks like a controller-only node, so the cluster appears to be
      // healthy.
      return result.code === 0 && result.stdout.includes('3 brokers reachable') ? result : undefined
    }
    const { stdout } = await until('the doctor finds three brokers and no problems', healthy, 60_000)
    expect(stdout).toContain('3 clocks')
  }, 90_000)

  test('produced records can be consumed', async () => {
    await runOk(...ask('topics', 'create', 'greetings', '--replication-factor', '3'))
    await runOk(...ask('produce', 'greetings'), { input: 'hello\n' })
    const { stdout } = await runOk(...ask('consume', 'greetings'))
    expect(stdout).toContain('hello')
  }, 60_000)
})
