import { addressText, parseAddress, tryParseJson } from '@gregor/base'
import { type Address, type Cluster, InvalidInputError, KafkaError } from '@gregor/client'
import { brokerValues } from './brokers/broker-values.ts'
import { errorOf, type Failure } from './errors.ts'
import type { AdminRequest, AdminResponse, AdminServer, Session } from './session.ts'

/** A node responds with this HTTP status if the request was meant for another cluster. */
const MISDIRECTED = 421
const UNAUTHORIZED = 401

/**
 * Sends a request from the command line to the admin port of any broker. Resolves with the JSON body and the server
 * that responded. With `clusterId`, a server is skipped if it says that it belongs to another cluster.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller states the type of the route's body
export async function callAdminPort<Body>(
  session: Session,
  request: Omit<AdminRequest, 'needsLogin'>,
  clusterId?: string
): Promise<{ body: Body; server: AdminServer }> {
  let rejection: KafkaError | undefined
  let failure: string | undefined
  for await (const server of adminServers(session)) {
    const where = `the admin server at ${addressText(server)}`
    const response = await send(session, server, request, clusterId).catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      failure ??= `${where} cannot be reached: ${error.message}`
    })
    if (response === undefined) continue
    const { status, text } = response
    const body: Partial<Failure> | undefined = tryParseJson(text) ?? undefined
    if (status === 200 && body !== undefined) return { body: body as Body, server }
    const message = body?.message
    if (message === undefined || status === MISDIRECTED) {
      failure ??= `${where} responded: ${message?.replace(/\.$/, '') ?? `HTTP status ${status}`}`
      continue
    }
    // The server's advice on logging in is meant for curl users.
    rejection ??=
      status === UNAUTHORIZED
        ? new KafkaError(`${where} needs a valid login. Put one into the file that --command-config names.`)
        : errorOf({ ...body, status, message })
    // If one broker rejects a change, do not retry the change on another broker.
    if ((request.method ?? 'GET') !== 'GET') break
  }
  if (rejection !== undefined) throw rejection
  failure ??=
    'the admin port is unknown, because the brokers have no admin server or the user may not read broker configs'
  throw new KafkaError(`${failure}. Run this on the host of a broker, or specify an admin server with --admin`)
}

async function send(
  session: Session,
  server: AdminServer,
  request: AdminRequest,
  clusterId: string | undefined
): Promise<AdminResponse> {
  if (clusterId !== undefined) {
    const identity = await session.http(server, { url: '/v1/metadata/id', needsLogin: true })
    if (identity.status === UNAUTHORIZED) return identity
    if ((clusterIdIn(tryParseJson(identity.text)) ?? clusterId) !== clusterId)
      return { ...identity, status: MISDIRECTED, text: '{"message":"This broker belongs to another cluster."}' }
  }
  return session.http(server, { ...request, needsLogin: true })
}

/** Reads the response of `/v1/metadata/id`. */
export const clusterIdIn = (body: unknown): string | undefined =>
  (body as { scope?: { clusters?: Record<string, string> } } | undefined)?.scope?.clusters?.['kafka-cluster']

async function* adminServers({ cluster, adminAddress }: Session): AsyncGenerator<AdminServer> {
  if (adminAddress !== undefined) yield { ...adminAddress, id: -1 }
  else {
    // Most admin servers accept only local connections, so try the host that the user specified first. On that host,
    // prefer the broker that has already responded.
    const named = (await cluster.any()).address
    const rank = ({ host, port }: AdminServer): number => (host === named.host ? 1 + Number(port === named.port) : 0)
    const brokers = [...(await cluster.brokers()).values()]
    for (const { id, host } of brokers.toSorted((a, b) => rank(b) - rank(a))) {
      const port = await adminPort(cluster, id)
      if (port !== undefined) yield { id, host, port }
    }
  }
}

/** Returns the admin.port of a broker, or undefined if it cannot be read. */
export async function adminPort(cluster: Cluster, id: number): Promise<number | undefined> {
  const port = Number((await brokerValues(cluster, id, ['admin.port'])).get('admin.port') ?? Number.NaN)
  return port > 0 ? port : undefined
}

export function adminIn({ admin }: { readonly admin?: string }): Address | undefined {
  if (admin === undefined) return undefined
  const address = parseAddress(admin)
  if (address !== undefined && address.host !== '') return address
  throw new InvalidInputError(`--admin ${admin}: expected host:port, as in 127.0.0.1:9644`)
}

type QueryValue = string | number | boolean | readonly string[] | undefined

/** A list becomes a repeated parameter. */
export function urlWith(path: string, query: Readonly<Record<string, QueryValue>>): string {
  const given = Object.entries(query).flatMap(([name, values]) =>
    [values ?? []].flat().map((value): [string, string] => [name, String(value)])
  )
  return given.length === 0 ? path : `${path}?${new URLSearchParams(given).toString()}`
}
