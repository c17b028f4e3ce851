import { hostMetrics } from '../metrics/host-metrics.ts'
import { type AdminResponse, adminPaths, onlyAdminPaths } from '../node/admin/admin-responses.ts'
import type { HostedBroker } from './hosted-broker.ts'
import { mergeMetrics } from './merge-metrics.ts'

type BrokerResponse = Pick<HostedBroker, 'id' | 'ask'>

/**
 * Computes the response of a host's admin server. That server has the same paths as a broker's admin server, but
 * aggregates all brokers on the host. With `?node=ID`, only the given broker responds, as it would on its own port.
 */
export async function hostResponse(brokers: readonly BrokerResponse[], url: string): Promise<AdminResponse> {
  const { pathname, searchParams } = new URL(url, 'http://localhost')
  const path = adminPaths.find((known) => known === pathname)
  if (path === undefined) return onlyAdminPaths('This host has no such path')
  const node = searchParams.get('node')
  if (node !== null) {
    const named = brokers.find(({ id }) => String(id) === node)
    if (named !== undefined) return named.ask(url)
    return {
      status: 404,
      text: `Broker ${node} is not on this host. This host runs ${brokers.map(({ id }) => id).join(', ')}.\n`
    }
  }
  // The host counts as healthy even while this process is restarting one of the host's brokers.
  if (path === '/healthz') return { status: 200, text: 'ok\n' }
  const responses = await Promise.all(brokers.map(async (broker) => ({ id: broker.id, ...(await broker.ask(url)) })))
  switch (path) {
    case '/metrics':
      return metricsOf(responses)
    case '/readyz':
    case '/caught-up':
    case '/in-sync':
      return readinessOf(responses)
  }
}

type BrokerResponses = readonly (AdminResponse & { readonly id: number })[]

/**
 * Prometheus's `up` metric covers only the host as a whole, so the host adds one series per broker that shows whether
 * the broker responded.
 */
function metricsOf(responses: BrokerResponses): AdminResponse {
  const served = responses.filter(({ status }) => status === 200)
  const contentType = served[0]?.contentType
  const { name, type, help } = hostMetrics.brokerUp
  const upSeries = responses.map(({ id: node, status }) => ({
    node,
    text: `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${Number(status === 200)}\n`
  }))
  return {
    status: 200,
    text: mergeMetrics([...served.map(({ id: node, text }) => ({ node, text })), ...upSeries]),
    ...(contentType === undefined ? {} : { contentType })
  }
}

function readinessOf(responses: BrokerResponses): AdminResponse {
  const waiting = responses.filter(({ status }) => status !== 200)
  const [first] = responses
  if (first === undefined) return { status: 503, text: 'starting\n' }
  if (waiting.length === 0) return first
  const lines = waiting.flatMap(({ id, text }) =>
    text
      .trim()
      .split('\n')
      .map((line) => `broker ${id}: ${line}\n`)
  )
  return { status: 503, text: lines.join('') }
}
