import { within } from '@gregor/base'
import { type HttpNode, type HttpRequest, type HttpResponse, json } from '@gregor/http'
import { hasJobs } from '@gregor/metadata'

/** Kafka Connect's limit for this request. */
const TIMEOUT_MS = 10_000

const statusCodes = { healthy: 200, starting: 503, unhealthy: 500 } as const

type Health = readonly [status: keyof typeof statusCodes, message: string]

/** Says whether this broker can handle requests about connectors (KIP-1017). It needs no login, so it names nothing. */
export async function readHealth({ node }: HttpRequest): Promise<HttpResponse> {
  const [status, message] = await healthOf(node)
  return json({ status, message }, { status: statusCodes[status] })
}

async function healthOf(node: HttpNode): Promise<Health> {
  const { image } = node.metadata
  if (image.brokers.get(node.nodeId)?.fenced !== false) return ['starting', 'Worker is still starting up.']
  const state = hasJobs(image)
    ? await within(node.scheduler, TIMEOUT_MS, (await import('@gregor/jobs')).checkRunner(node))
    : 'ready'
  if (state === 'ready') return ['healthy', 'Worker has completed startup and is ready to handle requests.']
  if (state === 'starting') return ['starting', 'Worker is still starting up.']
  return ['unhealthy', 'Worker cannot read the definitions of the connectors. Run `gregor doctor`.']
}
