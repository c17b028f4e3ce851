import { aclInput, aclOf } from '@gregor/admin/acls'
import * as s from '@gregor/admin/schema'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import { clusterResourceName, normalHost } from '@gregor/metadata/acls'
import { bodyOf } from '../input.ts'
import type { AccessLoss, AccessLossesResponse } from './responses.ts'
import { lostBy, policyOf, permissionLabel } from './policy.ts'

const LOSSES_MAX = 100
const TIMEOUT_MS = 5000

const acls = s.optional(s.array(aclInput))
const change = s.object({ add: acls, remove: acls, user: s.optional(s.name()) })

/** Finds the permissions that a change to an ACL or a user would revoke. Each broker checks its recent clients. */
export async function lossesOf(request: HttpRequest): Promise<AccessLossesResponse> {
  request.caller.require(permissions.cluster.alter)
  const own = await lossesHere(request)
  if (request.isForwarded || own.sinceMs === null) return own
  const others = [...(await request.session.cluster.brokers()).keys()].filter((id) => id !== request.node.nodeId)
  const responses = await Promise.all(others.map((id) => lossesAt(request, id)))
  const reported = [own, ...responses.filter((response) => response !== undefined)]
  const { losses, hasMore } = newest(reported.flatMap((response) => response.losses))
  return {
    losses,
    hasMore: hasMore || reported.some((response) => response.hasMore),
    sinceMs: Math.max(...reported.map(({ sinceMs }) => sinceMs ?? 0)),
    missing: others.filter((_, index) => responses[index] === undefined),
    locksOut: own.locksOut
  }
}

async function lossesHere(request: HttpRequest): Promise<AccessLossesResponse> {
  const { node, caller } = request
  const { add = [], remove = [], user } = await bodyOf(request, change)
  const removedUser = user === undefined ? undefined : `User:${user}`
  const isLost = lostBy(policyOf(node), { add: add.map(aclOf), remove: remove.map(aclOf), removedUser })
  const { sinceMs = null, uses = [] } = node.authorizer?.recentUses.list(node.clock.wallMs()) ?? {}
  const losses = uses.filter(isLost).map(({ principal, host, permission, name, atMs }) => ({
    principal,
    host,
    permission: permissionLabel({ ...permission, resourceName: name }),
    usedAtMs: atMs
  }))
  const undoing = {
    principal: caller.principal,
    host: normalHost(caller.address),
    permission: permissions.cluster.alter,
    name: clusterResourceName
  }
  return { ...newest(losses), sinceMs, missing: [], locksOut: caller.principal === removedUser || isLost(undoing) }
}

async function lossesAt(
  { caller, method, url, body }: HttpRequest,
  broker: number
): Promise<AccessLossesResponse | undefined> {
  try {
    const headers = { 'content-type': 'application/json' }
    const response = await caller.askBroker(broker, { method, url, headers, body: await body(), timeoutMs: TIMEOUT_MS })
    return response.status === 200 ? (JSON.parse(response.body.toString()) as AccessLossesResponse) : undefined
  } catch (error) {
    if (error instanceof HttpError) return undefined
    throw error
  }
}

/** Removes duplicates, because a client may use the same permission on several brokers. */
function newest(all: readonly AccessLoss[]): Pick<AccessLossesResponse, 'losses' | 'hasMore'> {
  const distinct = new Map<string, AccessLoss>()
  for (const loss of all.toSorted((a, b) => b.usedAtMs - a.usedAtMs)) {
    const key = JSON.stringify([loss.principal, loss.host, loss.permission])
    if (!distinct.has(key)) distinct.set(key, loss)
  }
  return { losses: [...distinct.values()].slice(0, LOSSES_MAX), hasMore: distinct.size > LOSSES_MAX }
}
