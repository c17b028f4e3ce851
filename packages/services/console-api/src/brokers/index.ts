import { HttpError, type HttpRequest, json, permissions, type Route } from '@gregor/http'
import type { LocalNode } from '../vitals/vitals.ts'
import type { BrokerResponse, BrokersResponse } from './responses.ts'
import { surveyCluster } from './survey.ts'

const path = '/console/api/brokers'

export const brokersRoutes = (local: LocalNode): readonly Route[] => [
  {
    method: 'GET',
    path,
    doc: 'Lists all registered brokers, including those that are down.',
    permission: 'Describe on the cluster',
    handle: async (request) => json(await list(request, local))
  },
  {
    method: 'GET',
    path: `${path}/{id}`,
    doc: 'Describes a broker with its log directories, memory and clock.',
    permission: 'Describe on the cluster',
    handle: async (request) => json(await describe(request, local))
  }
]

async function list({ node, caller }: HttpRequest, local: LocalNode): Promise<BrokersResponse> {
  caller.require(permissions.cluster.describe)
  const { brokers } = await surveyCluster(node, local)
  return { clusterId: node.metadata.image.clusterId ?? null, brokers }
}

async function describe(request: HttpRequest, local: LocalNode): Promise<BrokerResponse> {
  const { caller, param } = request
  const { brokers } = await list(request, local)
  const broker = brokers.find(({ id }) => String(id) === param('id'))
  if (broker === undefined)
    throw new HttpError(
      404,
      `There is no broker ${param('id')}. The brokers are ${brokers.map(({ id }) => id).join(', ')}.`
    )
  const denied = {
    drain: caller.lacks(permissions.cluster.alterConfigs),
    remove: caller.lacks(permissions.cluster.alter)
  }
  return { ...broker, denied }
}
