import type { Report } from '@gregor/admin'
import {
  drainBroker,
  drainStatus,
  drainText,
  reasonsOfController,
  removeBroker,
  setDraining
} from '@gregor/admin/brokers'
import { type Answer, HttpError, type HttpRequest, json, noContent, type Right, rights, type Route } from '@gregor/http'
import type { LocalNode } from '../vitals/vitals.ts'
import type { BrokerActAnswer, BrokerAnswer, BrokersAnswer } from './answers.ts'
import { surveyCluster } from './survey.ts'

const path = '/console/api/brokers'

export const brokersRoutes = (local: LocalNode): readonly Route[] => [
  {
    method: 'GET',
    path,
    doc: 'Lists all registered brokers, also those that are down.',
    right: 'Describe on the cluster',
    handle: async (request) => json(await list(request, local))
  },
  {
    method: 'GET',
    path: `${path}/{id}`,
    doc: 'Describes a broker with its log dirs, memory and clock.',
    right: 'Describe on the cluster',
    handle: async (request) => json(await describe(request, local))
  },
  {
    method: 'DELETE',
    path: `${path}/{id}`,
    doc: 'Forgets a broker that is stopped and has no replicas.',
    right: 'Alter on the cluster',
    handle: remove
  },
  {
    method: 'GET',
    path: `${path}/{id}/drain`,
    doc: 'Tells how far the drain of a broker is.',
    right: 'Describe and DescribeConfigs on the cluster',
    handle: progress
  },
  {
    method: 'POST',
    path: `${path}/{id}/drain/preview`,
    doc: 'Checks whether other brokers have room for the replicas of a broker.',
    right: 'AlterConfigs on the cluster',
    isReadOnly: true,
    handle: preview
  },
  {
    method: 'PUT',
    path: `${path}/{id}/drain`,
    doc: 'Begins to move all replicas of a broker to others.',
    right: 'AlterConfigs on the cluster',
    handle: (request) => drain(request, true)
  },
  {
    method: 'DELETE',
    path: `${path}/{id}/drain`,
    doc: 'Ends the drain of a broker, which then takes replicas again.',
    right: 'AlterConfigs on the cluster',
    handle: (request) => drain(request, false)
  }
]

async function list({ node, caller }: HttpRequest, local: LocalNode): Promise<BrokersAnswer> {
  caller.require(rights.cluster.describe)
  const { brokers } = await surveyCluster(node, local)
  return { clusterId: node.metadata.image.clusterId ?? null, brokers }
}

async function describe(request: HttpRequest, local: LocalNode): Promise<BrokerAnswer> {
  const { caller } = request
  const { brokers } = await list(request, local)
  const denied = { drain: caller.lacks(rights.cluster.alterConfigs), remove: caller.lacks(rights.cluster.alter) }
  return { ...named(request, brokers), denied }
}

async function progress(request: HttpRequest): Promise<Answer> {
  const id = brokerId(request, rights.cluster.describe)
  // Without this right the drain would seem to have ended.
  request.caller.require(rights.cluster.describeConfigs)
  const status = await drainStatus(request.session, id, () => reasonsOfController(request.session, id))
  return told({ text: drainText(status), healthy: status.stuck.length === 0 })
}

async function preview(request: HttpRequest): Promise<Answer> {
  const id = brokerId(request, rights.cluster.alterConfigs)
  return told(await drainBroker(request.session, id, { dryRun: true, wait: false }))
}

async function drain(request: HttpRequest, draining: boolean): Promise<Answer> {
  const id = brokerId(request, rights.cluster.alterConfigs)
  await setDraining(request.session.cluster, id, { draining })
  request.caller.changed({ operation: draining ? 'DrainBroker' : 'UndrainBroker', resource: `broker ${id}` })
  return noContent
}

async function remove(request: HttpRequest): Promise<Answer> {
  const id = brokerId(request, rights.cluster.alter)
  const report = await removeBroker(request.session, id)
  request.caller.changed({ operation: 'UnregisterBroker', resource: `broker ${id}` })
  return told(report)
}

const told = ({ text, healthy }: Omit<Report, 'json'>): Answer =>
  json({ text, isStuck: healthy === false } satisfies BrokerActAnswer)

function brokerId(request: HttpRequest, right: Right): number {
  request.caller.require(right)
  return named(request, [...request.node.metadata.image.brokers.values()]).id
}

function named<Broker extends { readonly id: number }>({ param }: HttpRequest, brokers: readonly Broker[]): Broker {
  const broker = brokers.find(({ id }) => String(id) === param('id'))
  if (broker !== undefined) return broker
  throw new HttpError(
    404,
    `There is no broker ${param('id')}. The brokers are ${brokers.map(({ id }) => id).join(', ')}.`
  )
}
