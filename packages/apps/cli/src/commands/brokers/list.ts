import type { ResultOf, Session } from '@gregor/admin'
import { listBrokers } from '@gregor/admin/brokers'
import { addressText } from '@gregor/base'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

export async function list(session: Session): Promise<Report> {
  const json = await listBrokers.run(session, {})
  const rows = json.brokers.map((broker) => [
    broker.id,
    addressText(broker),
    broker.rack,
    stateText(broker),
    broker.controller ? 'controller' : '',
    broker.leaders,
    broker.replicas,
    broker.inSync,
    Object.entries(broker.features ?? {})
      .map(([name, level]) => `${name}=${level}`)
      .join(' ')
  ])
  const heads = ['id', 'address', 'rack', 'state', 'role', 'leaders', 'replicas', 'in sync', 'features']
  return { json, text: `cluster ${json.clusterId}\n${table(heads, rows)}${roundTripsText(json.brokers)}` }
}

function roundTripsText(brokers: ResultOf<typeof listBrokers>['brokers']): string {
  const lines = brokers.flatMap(({ id, roundTripsMs }) => {
    const trips = Object.entries(roundTripsMs ?? {}).map(([peer, ms]) => `${ms} ms to ${peer}`)
    return trips.length === 0 ? [] : `\nround trips from ${id}: ${trips.join(', ')}`
  })
  return lines.length === 0 ? '' : `\n${lines.join('')}`
}

function stateText({ fenced, reachable, draining, replicas }: ResultOf<typeof listBrokers>['brokers'][number]): string {
  const state = fenced ? 'fenced' : reachable ? 'up' : 'unreachable from here'
  if (draining !== true) return state
  const drain = replicas === 0 ? 'drained' : 'draining'
  return state === 'up' ? drain : `${state}, ${drain}`
}
