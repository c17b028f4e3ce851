import type { HistoryResponse } from './group-history.ts'
import type { Readiness } from './node.ts'

export interface AdminResponse {
  readonly status: number
  readonly text: string
  readonly contentType?: string
}

export interface AdminSources {
  readonly scrape: () => Promise<{ readonly text: string; readonly contentType: string }>
  readonly readiness: () => Readiness
  readonly inSync: () => Readiness
  /** Whether this node has caught up since it last started or was last fenced. */
  readonly caughtUp: () => Readiness
  /** Returns the history of a consumer group, or undefined while there is no coordinator. */
  readonly groupHistory: (group: string) => Promise<HistoryResponse> | undefined
  /** Like `groupHistory`, but returns the offsets at which members started in partitions without a committed offset. */
  readonly groupStarts: (groups: readonly string[]) => Promise<HistoryResponse> | undefined
  /** Returns the balancer's current and planned moves, or undefined if this node is not the active controller. */
  readonly balance: () => Promise<object> | undefined
}

interface AdminRoute {
  readonly doc: string
  readonly answer: (sources: AdminSources, url: string) => AdminResponse | Promise<AdminResponse>
}

/** Limits the work for one request, because each group can cause requests to the partition leaders. */
const STARTS_GROUPS_MAX = 20

/** Every node serves these routes as soon as it starts. They require no authentication. */
export const adminRoutes = {
  '/metrics': {
    doc: 'Returns all metrics in Prometheus format.',
    answer: async ({ scrape }) => ({ status: 200, ...(await scrape()) })
  },
  '/healthz': {
    doc: 'Returns 200 as long as the process is responsive.',
    answer: (): AdminResponse => ({ status: 200, text: 'ok\n' })
  },
  '/readyz': {
    doc: 'Returns 503 and a reason until the broker is serving clients.',
    answer: ({ readiness }) => readinessResponse(readiness())
  },
  '/caught-up': {
    doc: 'Returns 503 until the node is ready and has caught up after startup. Use it for readiness probes.',
    answer: ({ caughtUp }) => readinessResponse(caughtUp())
  },
  '/in-sync': {
    doc: 'Returns 503 until all replicas on the broker are in sync.',
    answer: ({ inSync }) => readinessResponse(inSync())
  },
  '/balance': {
    doc: 'Returns the replicas that the balancer would move. Served by the active controller.',
    answer: balanceResponse
  },
  '/groups/history': {
    doc: "Returns the recent events of the group given by `?group=NAME`. Served by the group's coordinator.",
    answer: ({ groupHistory }, url) => groupResponse(([group]) => groupHistory(group!), url)
  },
  '/groups/starts': {
    doc: `For partitions without a committed offset, returns the offsets at which the members of \`?group=NAME\` started reading. The parameter may be repeated for up to ${STARTS_GROUPS_MAX} groups. Served by the groups' coordinator.`,
    answer: ({ groupStarts }, url) => groupResponse(groupStarts, url, STARTS_GROUPS_MAX)
  }
} satisfies Record<string, AdminRoute>

export const adminPaths = Object.keys(adminRoutes) as (keyof typeof adminRoutes)[]

function routeOf(url: string): AdminRoute | undefined {
  const path = adminPaths.find((known) => known === url.split('?', 1)[0])
  return path && adminRoutes[path]
}

export const isAdminUrl = (url: string): boolean => routeOf(url) !== undefined

export async function adminResponse(sources: AdminSources, url: string): Promise<AdminResponse> {
  return routeOf(url)?.answer(sources, url) ?? onlyAdminPaths('This node has no such path')
}

/** Formats an error so that schema registry clients can parse it. */
export function errorResponse(status: number, message: string): AdminResponse {
  return json(status, { error_code: status, message })
}

export function onlyAdminPaths(why: string): AdminResponse {
  return errorResponse(404, `${why}. It serves ${adminPaths.join(', ')}.`)
}

async function balanceResponse({ balance }: AdminSources): Promise<AdminResponse> {
  const report = await balance()
  return report === undefined ? json(503, { error: 'this node is not the active controller' }) : json(200, report)
}

function readinessResponse({ ready, detail }: Readiness): AdminResponse {
  return { status: ready ? 200 : 503, text: `${detail}\n` }
}

async function groupResponse(
  source: AdminSources['groupStarts'],
  url: string,
  groupsMax = Infinity
): Promise<AdminResponse> {
  const { pathname, searchParams } = new URL(url, 'http://localhost')
  const groups = [...new Set(searchParams.getAll('group'))]
  if (groups.length === 0) return { status: 400, text: `The group parameter is missing: ${pathname}?group=NAME\n` }
  if (groups.length > groupsMax) return json(400, { error: `a request may name at most ${groupsMax} groups` })
  const { status, body } = (await source(groups)) ?? { status: 503, body: { error: 'starting' } }
  return json(status, body)
}

const json = (status: number, body: unknown): AdminResponse => ({
  status,
  text: `${JSON.stringify(body)}\n`,
  contentType: 'application/json'
})
