import { expect, test } from '@jest/globals'
import { hostResponse } from '../../src/host/host-responses.ts'
import type { AdminResponse } from '../../src/node/admin/admin-responses.ts'

type BrokerResponses = Readonly<Record<string, AdminResponse>>

/** Queries a host that has brokers 1 and 2. `responses` holds each broker's responses, keyed by path. */
const ask = (url: string, ...responses: readonly BrokerResponses[]) =>
  hostResponse(
    responses.map((own, index) => ({ id: index + 1, ask: (asked) => Promise.resolve(own[asked.split('?')[0]!]!) })),
    url
  )
const ok = (text: string): AdminResponse => ({ status: 200, text })
const no = (status: number, text: string): AdminResponse => ({ status, text })

test('a host is ready only when all its brokers are ready, and lists any unready brokers', async () => {
  expect(await ask('/readyz', { '/readyz': ok('ready\n') }, { '/readyz': ok('ready\n') })).toMatchObject(ok('ready\n'))
  const short = { '/readyz': no(503, 'records wait: free space\nclients wait: more\n') }
  expect(await ask('/readyz', { '/readyz': ok('ready\n') }, short)).toEqual(
    no(503, 'broker 2: records wait: free space\nbroker 2: clients wait: more\n')
  )
})

test('the "node" parameter selects one broker, and the response is the same as if that broker had been queried directly', async () => {
  const text = '# HELP a A.\n# TYPE a gauge\na 1\n'
  const metrics = { '/metrics': ok(text) }
  expect(await ask('/metrics?node=2', {}, metrics)).toEqual(ok(text))
  expect(await ask('/metrics?node=3', {}, metrics)).toEqual(
    no(404, 'Broker 3 is not on this host. This host runs 1, 2.\n')
  )
})

test('a broker that does not respond contributes no series, and is reported as down', async () => {
  const metrics = { '/metrics': ok('# HELP a A.\n# TYPE a gauge\na 1\n') }
  const { status, text } = await ask('/metrics', { '/metrics': no(503, 'down') }, metrics)
  expect(status).toBe(200)
  expect(text.trimEnd().split('\n')).toEqual([
    '# HELP a A.',
    '# TYPE a gauge',
    'a{node="2"} 1',
    expect.stringMatching(/^# HELP gregor_host_broker_up /),
    '# TYPE gregor_host_broker_up gauge',
    'gregor_host_broker_up{node="1"} 0',
    'gregor_host_broker_up{node="2"} 1'
  ])
})

test('an unknown path or broker returns an explanatory error', async () => {
  expect(await ask('/healthz', {})).toEqual(ok('ok\n'))
  expect(await ask('/', {})).toMatchObject({ status: 404 })
})
