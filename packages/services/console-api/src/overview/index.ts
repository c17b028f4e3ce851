import { internalFactsPath } from '@gregor/admin/health'
import { json, permissions, type Route } from '@gregor/http'
import { clusterVitals } from '../vitals/index.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import { chartsOf } from './charts.ts'
import { internalFacts } from './facts.ts'
import { overview } from './overview.ts'

export const overviewRoutes = (local: LocalNode): readonly Route[] => [
  {
    method: 'GET',
    path: '/console/api/overview',
    doc: 'Returns the health findings of the cluster, worst first, each with its next step.',
    permission: 'Describe on each resource that is returned',
    handle: async (request) => json(await overview(request, local))
  },
  {
    method: 'GET',
    path: internalFactsPath,
    doc: 'Returns the broker metrics, group lags and open transactions that `gregor doctor` checks.',
    permission: 'Describe on each resource that is returned',
    handle: async (request) => json(await internalFacts(request))
  },
  {
    method: 'GET',
    path: '/console/api/charts',
    doc: 'Returns the traffic, latency, lag and load of each broker for the last hour.',
    permission: 'Describe on the cluster',
    async handle({ node, caller }) {
      caller.require(permissions.cluster.describe)
      await node.part(clusterVitals).read()
      return json(chartsOf(node))
    }
  }
]
