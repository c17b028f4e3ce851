import { expect, test } from '@jest/globals'
import { InvalidInputError, KafkaError, LoginError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { openSource, sourceProblem } from '../src/source.ts'
import { ScriptedSource } from './support/scripted-source.ts'

const link = { name: 'east', bootstrap: ['source:1', 'source:2'], client: 'cloud', sourceClusterId: 'source' }
const problemOf = (work: Promise<unknown>) => work.catch((error: unknown) => sourceProblem(error, link))

test.each<[code: string, nextStep: string, fault: Partial<ScriptedSource>]>([
  ['source-unreachable', 'advertised addresses', { dialError: new KafkaError('nothing listens') }],
  ['source-login-refused', '"cloud"', { dialError: new LoginError('the token was rejected') }],
  [
    'source-login-refused',
    '"cloud"',
    { dialError: new KafkaError('', { code: ErrorCode.SASL_AUTHENTICATION_FAILED }) }
  ],
  ['source-settings-invalid', '"cloud"', { dialError: new InvalidInputError('GSSAPI is not supported') }],
  ['source-too-old', 'Kafka 2.3', { fetchVersion: 10 }],
  ['source-other-cluster', 'gregor link failover east', { clusterId: 'other' }],
  ['source-is-this-cluster', 'original source', { clusterId: 'own' }]
])('reports %s with a next step, and leaves no connection open', async (code, nextStep, fault) => {
  const source = Object.assign(new ScriptedSource(), fault)
  const ports = { ...source.ports, image: { clusterId: 'own' } }
  expect(await problemOf(openSource(ports, link))).toMatchObject({
    code,
    nextStep: expect.stringContaining(nextStep)
  })
  expect(source.connections.filter(({ open }) => open)).toEqual([])
})

test('names the permission that is missing', () => {
  const error = new KafkaError('group shop', { code: ErrorCode.GROUP_AUTHORIZATION_FAILED })
  expect(sourceProblem(error, link)).toEqual({
    code: 'source-permission-missing',
    message: 'group shop',
    nextStep: "At the source, grant the link's user Describe on the groups."
  })
})

test('notices that an address has been switched to another cluster', async () => {
  const source = new ScriptedSource()
  const { cluster, clusterId } = await openSource(source.ports, { name: 'new', bootstrap: link.bootstrap })
  expect(clusterId).toBe('source')
  source.clusterId = 'other'
  expect(await problemOf(cluster.separate(2))).toMatchObject({
    message: "source:2 belongs to cluster other, but the link's source is cluster source"
  })
})

test('opens no connection after it was closed', async () => {
  const source = new ScriptedSource()
  const opened = await openSource(source.ports, link)
  await opened.cluster.refresh()
  const late = opened.cluster.broker(2)
  opened.close()
  await expect(late).rejects.toThrow('was closed')
  await expect(opened.cluster.any()).rejects.toThrow('was closed')
  expect(source.connections.filter(({ open }) => open)).toEqual([])
})
