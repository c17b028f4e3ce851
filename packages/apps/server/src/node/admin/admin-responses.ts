import type { Readiness } from '../node.ts'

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
}

interface AdminRoute {
  readonly doc: string
  readonly answer: (sources: AdminSources) => AdminResponse | Promise<AdminResponse>
}

/**
 * Every node serves these routes as soon as it starts. They require no login, so a health check must not name a topic,
 * a group or a user.
 */
export const adminRoutes = {
  '/metrics': {
    doc: 'Returns all metrics in Prometheus format. Served only on the admin port.',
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
  }
} satisfies Record<string, AdminRoute>

export const adminPaths = Object.keys(adminRoutes) as (keyof typeof adminRoutes)[]

function routeOf(url: string): AdminRoute | undefined {
  const path = adminPaths.find((known) => known === url.split('?', 1)[0])
  return path && adminRoutes[path]
}

export const isAdminUrl = (url: string): boolean => routeOf(url) !== undefined

export const isMetricsUrl = (url: string): boolean => routeOf(url) === adminRoutes['/metrics']

export async function adminResponse(sources: AdminSources, url: string): Promise<AdminResponse> {
  return routeOf(url)?.answer(sources) ?? onlyAdminPaths('This node has no such path')
}

/** Formats an error so that schema registry clients can parse it. */
export function errorResponse(status: number, message: string): AdminResponse {
  return { status, text: `${JSON.stringify({ error_code: status, message })}\n`, contentType: 'application/json' }
}

export function onlyAdminPaths(why: string): AdminResponse {
  return errorResponse(404, `${why}. It serves ${adminPaths.join(', ')}.`)
}

function readinessResponse({ ready, detail }: Readiness): AdminResponse {
  return { status: ready ? 200 : 503, text: `${detail}\n` }
}
