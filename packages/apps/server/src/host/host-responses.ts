import { type AdminAnswer, adminPaths, onlyAdminPaths } from '../node/admin-answers.ts'
import type { HostedBroker } from './hosted-broker.ts'
import { mergeMetrics } from './merge-metrics.ts'

type BrokerResponse = Pick<HostedBroker, 'id' | 'ask'>

/**
 * What the admin server of a host answers: the paths of a broker, for all of them together. With `?node=ID` one of them answers,
 * as it does on a port of its own.
 */
export async function hostResponse(brokers: readonly BrokerResponse[], url: string): Promise<AdminAnswer> {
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
  // They serve while this process restarts one.
  if (path === '/healthz') return { status: 200, text: 'ok\n' }
  const responses = await Promise.all(brokers.map(async (broker) => ({ id: broker.id, ...(await broker.ask(url)) })))
  switch (path) {
    case '/metrics':
      return metricsOf(responses)
    case '/readyz':
    case '/caught-up':
    case '/in-sync':
      return readinessOf(responses)
    case '/balance':
    case '/groups/history':
      return bestOf(responses)
  }
}

type BrokerResponses = readonly (AdminAnswer & { readonly id: number })[]

/** A broker that does not answer has no series, as when its own port does not answer. */
function metricsOf(responses: BrokerResponses): AdminAnswer {
  const served = responses.filter(({ status }) => status === 200)
  const contentType = served[0]?.contentType
  return {
    status: 200,
    text: mergeMetrics(served.map(({ id: node, text }) => ({ node, text }))),
    ...(contentType === undefined ? {} : { contentType })
  }
}

function readinessOf(responses: BrokerResponses): AdminAnswer {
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

/** One broker knows. Of the others, "there is no such group" says more than "ask somebody else". */
function bestOf(responses: BrokerResponses): AdminAnswer {
  return responses.toSorted((a, b) => a.status - b.status)[0]!
}
