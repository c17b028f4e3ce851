import { HttpError, type HttpRequest, permissions, type Route } from '@gregor/http'
import { route } from '../route.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { BrokerResponse, BrokersResponse } from './responses.ts'
import { surveyBrokers } from './survey.ts'

const permission = 'Describe on the cluster'

export const brokersRoutes = (local: LocalNode): readonly Route[] => [
  route.get('brokers', 'Lists all registered brokers, including those that are down.', permission, (request) =>
    list(request, local)
  ),
  route.get('brokers/{id}', 'Describes a broker with its log directories, memory and clock.', permission, (request) =>
    describe(request, local)
  )
]

async function list({ node, caller }: HttpRequest, local: LocalNode): Promise<BrokersResponse> {
  caller.require(permissions.cluster.describe)
  const brokers = await surveyBrokers(node, local)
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
