import { describeRoundTrips } from '@gregor/admin/brokers'
import { describeInternalFacts } from '@gregor/admin/health'
import type { CallContext, Route } from '@gregor/http'
import { nodeCall } from '@gregor/runtime/calls'
import { route } from '../route.ts'
import { clusterVitals } from '../vitals/index.ts'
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
  route.get(
    'charts',
    'Returns the traffic, latency, lag and load of each broker for the last hour.',
    'Describe on the cluster',
    charts
  )
]

/** The command line shares the readings that the console's pages use. */
export const consoleCalls = [
  nodeCall({ ...describeInternalFacts, run: internalFacts }),
  nodeCall({
    ...describeRoundTrips,
    async run({ node }: CallContext) {
      const vitals = await node.part(clusterVitals).read()
      return { brokers: Object.fromEntries(vitals.map(({ id, roundTrips }) => [id, Object.fromEntries(roundTrips)])) }
    }
  })
]
