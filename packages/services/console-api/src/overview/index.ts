import { internalFactsPath } from '@gregor/admin/health'
import { json, type Route } from '@gregor/http'
import { route } from '../route.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import { charts } from './charts.ts'
import { internalFacts } from './facts.ts'
import { overview } from './overview.ts'

export const overviewRoutes = (local: LocalNode): readonly Route[] => [
  route.get(
    'overview',
    'Returns the health findings for the cluster, worst first. Each finding includes a suggested action.',
    'Describe on each resource that is returned',
    (request) => overview(request, local)
  ),
  {
    method: 'GET',
    path: internalFactsPath,
    doc: 'Returns the broker metrics, group lags and open transactions that `gregor doctor` checks.',
    permission: 'Describe on each resource that is returned',
    handle: async (request) => json(await internalFacts(request))
  },
  route.get(
    'charts',
    'Returns the traffic, latency, lag and load of each broker for the last hour.',
    'Describe on the cluster',
    charts
  )
]
