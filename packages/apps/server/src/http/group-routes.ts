import type { GroupCoordinator } from '@gregor/coordinator'
import { type Caller, HttpError, type HttpRequest, json, permissions, type Route } from '@gregor/http'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { askKeeper, isFromBroker } from './ask-keeper.ts'
import type { Wiring } from './wiring.ts'

/** Limits the work for one request, because each group can cause requests to the partition leaders. */
const STARTS_GROUPS_MAX = 20

type History = Awaited<ReturnType<typeof historyOf>>
type Starts = Awaited<ReturnType<typeof startsOf>>

const row = { method: 'GET', permission: 'Describe on the group, and on each topic that is returned' } as const

/** The state that a group's coordinator keeps only in memory. Any broker serves these routes. */
export const routes = ({ running }: Wiring): readonly Route[] => [
  {
    ...row,
    path: '/groups/history',
    doc: 'Returns the recent events of the group given by `?group=NAME`.',
    async handle(request) {
      const group = groupsIn(request, 1)[0]!
      if (isFromBroker(request)) return json(await historyOf(running().groups, group))
      const history = await askCoordinator<History>(request, group)
      const events = history.events.map(({ topics = [], ...event }) => ({
        ...event,
        // Kafka likewise describes a streams group only to those who may describe all of its topics.
        detail: topics.every((topic) => request.caller.may(permissions.topic.describe, topic))
          ? event.detail
          : `${event.detail.split(':')[0]} (the cause is hidden without Describe on all topics of the group)`,
        partitions: event.partitions && visibleTo(request.caller, event.partitions)
      }))
      return json({ ...history, events })
    }
  },
  {
    ...row,
    path: '/groups/starts',
    doc: `For partitions without a committed offset, returns the offsets at which the members of \`?group=NAME\` started reading. The parameter may be repeated for up to ${STARTS_GROUPS_MAX} groups that have the same coordinator.`,
    async handle(request) {
      const ids = groupsIn(request, STARTS_GROUPS_MAX)
      if (isFromBroker(request)) return json(await startsOf(running().groups, ids))
      const { groups } = await askCoordinator<Starts>(request, ids[0]!)
      return json({ groups: groups.map(({ group, starts }) => ({ group, starts: visibleTo(request.caller, starts) })) })
    }
  }
]

/** Fails unless the caller may describe every group in the query. */
function groupsIn({ query, caller }: HttpRequest, groupsMax: number): string[] {
  const groups = [...new Set(query.getAll('group'))]
  if (groups.length === 0) throw new HttpError(400, 'The group parameter is missing. Add ?group=NAME.')
  if (groups.length > groupsMax)
    throw new HttpError(400, `This request names too many groups. The limit is ${groupsMax}.`)
  for (const group of groups) caller.require(permissions.group.describe, group)
  return groups
}

async function askCoordinator<Body>(request: HttpRequest, group: string): Promise<Body> {
  const { cluster, pause } = request.session
  return askKeeper<Body>(request, (await cluster.coordinatorOf(group, pause)).id)
}

function visibleTo<Place extends { readonly topic: string }>(caller: Caller, places: readonly Place[]): Place[] {
  return places.filter(({ topic }) => caller.may(permissions.topic.describe, topic))
}

async function historyOf(coordinator: GroupCoordinator, group: string) {
  const { errorCode, sinceMs, events, members } = await coordinator.history(group)
  if (errorCode !== ErrorCode.NONE) throw failure(group, errorCode)
  return { group, sinceMs, events, members }
}

/** Omits groups that other brokers coordinate. */
async function startsOf(coordinator: GroupCoordinator, ids: readonly string[]) {
  const all = await Promise.all(ids.map(async (group) => ({ group, ...(await coordinator.starts(group)) })))
  const groups = all.flatMap(({ errorCode, ...found }) => (errorCode === ErrorCode.NONE ? found : []))
  if (groups.length === 0) throw failure(all[0]!.group, all[0]!.errorCode)
  return { groups }
}

function failure(group: string, errorCode: number): HttpError {
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return new HttpError(404, `group ${group} does not exist`)
  const { name, message } = errorInfo(errorCode)
  return new HttpError(503, `${name}: ${message}`)
}
