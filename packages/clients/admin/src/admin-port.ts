import { addressText, parseAddress } from '@gregor/base'
import { type Address, type Cluster, InvalidInputError, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { brokerValues } from './brokers/broker-values.ts'
import { ConflictError } from './errors.ts'
import type { AdminRequest, AdminServer, Session } from './session.ts'

/** Any broker serves a request, and gets the state from the nodes that hold it. A group's coordinator is asked first. */
type Target = { readonly runsOn: 'coordinator'; readonly group: string } | { readonly runsOn: 'leaders' | 'any broker' }

type Call = Target & Omit<AdminRequest, 'needsLogin'>

/** A node responds with this HTTP status if the request was meant for another cluster. */
const MISDIRECTED = 421
const UNAUTHORIZED = 401
const LOGIN_ADVICE = 'in the file that --command-config names.'

/** Calls a JSON route on a broker's admin port. Resolves with the body and the server that responded. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller states the type of the route's body
export async function callAdminPort<Body>(session: Session, call: Call): Promise<{ body: Body; server: AdminServer }> {
  let rejection: KafkaError | undefined
  let failure: string | undefined
  for await (const server of serversFor(session, call)) {
    const where = session.nodeId === undefined ? `the admin server at ${addressText(server)}` : `node ${server.id}`
    const response = await session.http(server, { ...call, needsLogin: true }).catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      failure ??= `${where} cannot be reached: ${error.message}`
    })
    if (response === undefined) continue
    const { status, text } = response
    const body = parsed(text)
    if (status === 200 && body !== undefined) return { body: body as Body, server }
    const message = body?.message ?? body?.error
    if (message === undefined || status === MISDIRECTED) {
      failure ??= `${where} responded: ${message?.replace(/\.$/, '') ?? `HTTP status ${status}`}`
      continue
    }
    // Replace the server's login advice, which is meant for curl users.
    rejection ??= errorOf(
      status,
      status === UNAUTHORIZED ? message.replace(/for example with curl.*/, LOGIN_ADVICE) : message
    )
    // If one broker rejects a change, do not retry the change on another broker.
    if (call.method === 'POST') break
  }
  if (rejection !== undefined) throw rejection
  failure ??=
    'the admin port is unknown, because the brokers have no admin server or the user may not read broker configs'
  const advice = 'Run this on the host of a broker, or specify an admin server with --admin'
  throw new KafkaError(session.nodeId === undefined ? `${failure}. ${advice}` : failure)
}

async function* serversFor(session: Session, target: Target): AsyncGenerator<AdminServer> {
  const { cluster, nodeId, adminAddress, pause } = session
  // Inside a broker, requests are relayed by node id.
  if (nodeId !== undefined) yield { id: nodeId, host: '', port: 0 }
  else if (adminAddress !== undefined) yield { ...adminAddress, id: -1 }
  else {
    const coordinator = target.runsOn === 'coordinator' ? await cluster.coordinatorOf(target.group, pause) : undefined
    // Most admin servers accept only local connections, so try the host that the user specified first. On that host,
    // prefer the broker that has already responded.
    const named = (await cluster.any()).address
    const rank = ({ id, host, port }: AdminServer): number =>
      id === coordinator?.id ? 3 : host === named.host ? 1 + Number(port === named.port) : 0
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

export function urlWith(path: string, query: Readonly<Record<string, string | number | undefined>>): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined)
  return `${path}?${new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)])).toString()}`
}

const codeByStatus = new Map<number, number>([
  [400, ErrorCode.INVALID_REQUEST],
  [403, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  [404, ErrorCode.RESOURCE_NOT_FOUND]
])

const errorOf = (status: number, message: string): KafkaError =>
  status === 409 ? new ConflictError(message) : new KafkaError(message, { code: codeByStatus.get(status) })

function parsed(text: string): { readonly message?: string; readonly error?: string } | undefined {
  try {
    return (JSON.parse(text) as object | null) ?? undefined
  } catch {
    return undefined
  }
}
