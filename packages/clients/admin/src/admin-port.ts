import { addressText, parseAddress } from '@gregor/base'
import { type Address, type Cluster, InvalidInputError, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { brokerValues } from './brokers/broker-values.ts'
import { knownBrokers } from './brokers/known.ts'
import { ConflictError } from './errors.ts'
import { quorumState } from './brokers/quorum-state.ts'
import type { AdminRequest, AdminServer, Session } from './session.ts'

/**
 * Identifies the node that holds the requested state. If the target is `leaders`, the request can go to any broker, and
 * that broker gathers the state from the partition leaders.
 */
type Target =
  | { readonly runsOn: 'controller' }
  | { readonly runsOn: 'coordinator'; readonly group: string }
  | { readonly runsOn: 'leaders' | 'any broker' }

type Call = Target & Omit<AdminRequest, 'needsLogin'>

/** A node responds with this HTTP status if the request was meant for another cluster. */
const MISDIRECTED = 421
const UNAUTHORIZED = 401
const LOGIN_ADVICE = 'in the file that --command-config names.'

/** Calls a JSON route on the target's admin port. Resolves with the body and the node that responded. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller states the type of the route's body
export async function callAdminPort<Body>(
  session: Session,
  call: Call
): Promise<{ body: Body; nodeId: number; server: AdminServer }> {
  const needsLogin = call.runsOn === 'leaders' || call.runsOn === 'any broker'
  let rejection: KafkaError | undefined
  let failure: string | undefined
  for await (const server of serversFor(session, call)) {
    const where = session.nodeId === undefined ? `the admin server at ${addressText(server)}` : `node ${server.id}`
    const response = await session.http(server, { ...call, needsLogin }).catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      failure ??= `${where} cannot be reached: ${error.message}`
    })
    if (response === undefined) continue
    const { status, text } = response
    const body = parsed(text)
    if (status === 200 && body !== undefined) return { body: body as Body, nodeId: server.id, server }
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
  const advice = needsLogin
    ? 'Run this on the host of a broker, or specify an admin server with --admin'
    : 'Check admin.listener and admin.port'
  throw new KafkaError(session.nodeId === undefined ? `${failure}. ${advice}` : failure)
}

async function* serversFor(session: Session, target: Target): AsyncGenerator<AdminServer> {
  const { cluster, nodeId, adminAddress, pause } = session
  // Inside a broker, requests are relayed by node id.
  const portOf = async (id: number): Promise<number | undefined> => (nodeId === undefined ? adminPort(cluster, id) : 0)
  if (target.runsOn === 'controller') yield* await controllerServer(cluster, portOf)
  else if (target.runsOn === 'coordinator') {
    const { id, host } = await cluster.coordinatorOf(target.group, pause)
    const port = await portOf(id)
    if (port !== undefined) yield { id, host, port }
  } else if (nodeId !== undefined) yield { id: nodeId, host: '', port: 0 }
  else if (adminAddress !== undefined) yield { ...adminAddress, id: -1 }
  else {
    // Most admin servers accept only local connections, so try the host that the user specified first. On that host,
    // prefer the broker that has already responded.
    const named = (await cluster.any()).address
    const rank = ({ host, port }: Address): number => (host === named.host ? 1 + Number(port === named.port) : 0)
    const brokers = [...(await cluster.brokers()).values()]
    for (const { id, host } of brokers.toSorted((a, b) => rank(b) - rank(a))) {
      const port = await portOf(id)
      if (port !== undefined) yield { id, host, port }
    }
  }
}

async function controllerServer(
  cluster: Cluster,
  portOf: (id: number) => Promise<number | undefined>
): Promise<AdminServer[]> {
  const { leader, members } = await quorumState(cluster)
  const { brokers } = await knownBrokers(cluster)
  const broker = brokers.find(({ id }) => id === leader)
  const member = members.find(({ id }) => id === leader)
  const host = broker?.host ?? member?.host
  if (leader < 0 || host == null) throw new KafkaError('there is no active controller; `gregor quorum` shows why')
  // A dedicated controller serves no configs, so it reports its admin port with the quorum.
  const port = member?.adminPort ?? (await portOf(leader))
  return port === undefined ? [] : [{ id: leader, host, port }]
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
