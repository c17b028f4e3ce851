import { HttpError, type HttpRequest } from '@gregor/http'
import { jobsOf, type StoredJob } from '@gregor/jobs'
import { CONNECTOR_JOB_KIND, type ConnectorJob } from '../config/index.ts'

export type Connector = StoredJob<ConnectorJob> & { readonly connector: NonNullable<StoredJob['connector']> }

export const isConnector = (job: StoredJob | undefined): job is Connector => job?.kind === CONNECTOR_JOB_KIND

/** Returns the connectors that the caller may see, sorted by name. */
export async function allConnectors({ node, caller }: HttpRequest): Promise<Connector[]> {
  return (await jobsOf(node).definitions(caller)).filter(isConnector).sort((a, b) => (a.name < b.name ? -1 : 1))
}

export async function findConnector({ node, caller }: HttpRequest, name: string): Promise<Connector | undefined> {
  const job = await jobsOf(node).get(caller, name)
  return isConnector(job) ? job : undefined
}

/** Returns the connector that is named in the request path. */
export async function connectorOf(request: HttpRequest): Promise<Connector> {
  const name = request.param('connector')
  const connector = await findConnector(request, name)
  if (connector === undefined) throw new HttpError(404, `Connector ${name} not found`)
  return connector
}
