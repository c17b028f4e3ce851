import { count } from '@gregor/base/format'
import { some } from '../health/finding.ts'
import type { GroupState } from './state.ts'
import type { Streams } from './streams.ts'

export interface StreamsFinding {
  readonly condition: 'streams-not-ready' | 'streams-without-standbys'
  readonly title: string
  readonly detail: string
  readonly todo: string
}

/** Returns what an operator should know about a streams group. Other kinds of groups have no findings. */
export function streamsFindings({
  id,
  state,
  streams
}: Pick<GroupState, 'id' | 'state' | 'streams'>): StreamsFinding[] {
  if (streams === undefined) return []
  if (state === 'NotReady')
    return [{ condition: 'streams-not-ready', title: `streams group ${id} is not ready`, ...whyNotReady(streams) }]
  // Standby tasks are briefly unassigned while tasks move.
  return state === 'Stable' ? withoutStandbys(id, streams) : []
}

function whyNotReady({ missingSourceTopics, notReadyReason }: Streams): Pick<StreamsFinding, 'detail' | 'todo'> {
  if (missingSourceTopics.length > 0) {
    return {
      detail: `source topics are missing (${some(missingSourceTopics)})`,
      todo: 'create them with `gregor topics create`, and restart the application if it has stopped'
    }
  }
  return {
    detail: notReadyReason?.replace(/\.$/, '') ?? "the application's log has the reason",
    todo: 'fix the underlying problem, and restart the application if it has stopped'
  }
}

function withoutStandbys(id: string, { subtopologies, processes }: Streams): StreamsFinding[] {
  const stateful = subtopologies.flatMap(({ changelogTopics, tasks }) => (changelogTopics.length > 0 ? tasks : []))
  const exposed = stateful.filter(({ standbys }) => standbys.length === 0)
  if (exposed.length === 0) return []
  const command = `\`gregor configs set group ${/^\w[\w.-]*$/.test(id) ? id : 'GROUP'} streams.num.standby.replicas=1\``
  const steps =
    processes.length > 1
      ? `run ${command}`
      : `start a second instance, and run ${command} unless that config is already set`
  return [
    {
      condition: 'streams-without-standbys',
      title: `streams group ${id} has ${count(exposed.length, 'stateful task')} without a standby`,
      detail: 'if an instance fails, its tasks stop until their state has been restored from the changelog',
      todo: `${steps}. The application's own \`num.standby.replicas\` is ignored`
    }
  ]
}
