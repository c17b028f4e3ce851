import { count } from '@gregor/base/format'
import { responseText, KafkaError, unlessFailed } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { ConflictError } from '../errors.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { ADMIN_API } from '../route.ts'
import type { Session } from '../session.ts'
import { awaitDraining, isDraining, setDraining } from './draining.ts'
import { brokerInput, knownBroker } from './known.ts'
import { giveUpRecords, lossText, lostRecords, type LostRecords, lostRecordsSchema } from './lost-records.ts'
import { poll } from './poll.ts'
import { requestVoterRemoval } from './quorum.ts'
import { quorumState } from './quorum-state.ts'

/** Longer than the default of `broker.session.timeout.ms`. */
const FENCING_WAIT_MS = 10_000

export const removeBroker = operation({
  name: 'brokers remove',
  summary: 'Unregisters a broker that is stopped and has no replicas, and removes it from the metadata quorum.',
  route: 'DELETE /brokers/{id}',
  permission: { cluster: 'Alter' },
  input: brokerInput,
  result: s.object({
    removed: s.integer(),
    wasVoter: s.boolean(),
    voters: s.optional(s.array(s.integer(), 'The remaining voters, if the broker was a voter.'))
  }),
  async run(session, { id }) {
    const { cluster, audit } = session
    const { lost } = await previewRemoval.run(session, { id })
    if (lost.length > 0) throw new ConflictError(lossMessage(session, id, lost))
    const { members } = await quorumState(cluster)
    const { errorCode, errorMessage } = await cluster.request(UnregisterBrokerApi, { brokerId: id })
    if (errorCode === ErrorCode.INVALID_REQUEST) throw new ConflictError(errorMessage ?? responseText(errorCode))
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorMessage ?? responseText(errorCode), { code: errorCode })
    audit?.({ operation: 'UnregisterBroker', resource: `broker ${id}` })
    const member = members.find((candidate) => candidate.id === id)
    if (member === undefined) return { removed: id, wasVoter: false }
    // An observer may in fact be a voter that has not caught up yet, for example after `gregor recover-quorum`.
    const response = await requestVoterRemoval(cluster, member)
    if (member.role === 'observer' && response.errorCode === ErrorCode.VOTER_NOT_FOUND)
      return { removed: id, wasVoter: false }
    if (response.errorCode !== ErrorCode.NONE) {
      const command = `kafka-metadata-quorum.sh remove-controller --controller-id ${id} --controller-directory-id ${member.directoryId}`
      const reason = responseText(response.errorCode, response.errorMessage)
      throw new KafkaError(
        `broker ${id} was removed, but is still a voter of the metadata quorum: ${reason}. Later, run ${command}`
      )
    }
    const remaining = members.filter((other) => other.role !== 'observer' && other.id !== id).length
    return { removed: id, wasVoter: true, voters: await votersAfterReplacement(session, id, remaining) }
  }
})

export const previewRemoval = operation({
  name: 'brokers remove preview',
  summary: 'Lists the partitions that would lose records if a stopped broker never came back.',
  route: 'GET /brokers/{id}/lost-records',
  permission: { cluster: 'Describe', topic: 'Describe' },
  input: brokerInput,
  result: s.object({ broker: s.integer(), up: s.boolean(), lost: s.array(lostRecordsSchema) }),
  async run(session, { id }) {
    const { cluster } = session
    const fenced = (await knownBroker(cluster, id)).fenced || (await awaitFencing(session, id))
    return { broker: id, up: !fenced, lost: fenced ? await lostRecords(cluster, id) : [] }
  }
})

export const acceptLoss = operation({
  name: 'brokers remove accept-loss',
  summary:
    'Starts draining a stopped broker. Unclean leader elections permanently discard the records that exist only on that broker.',
  route: 'POST /brokers/{id}/accept-loss',
  permission: { cluster: ['Alter', 'AlterConfigs'], topic: 'Describe' },
  input: brokerInput,
  result: s.object({ lost: s.array(lostRecordsSchema) }),
  async run(session, { id }) {
    const { cluster } = session
    const { up, lost } = await previewRemoval.run(session, { id })
    if (up)
      throw new ConflictError(
        `broker ${id} is running, so no records need to be lost: \`gregor brokers drain ${id}\` moves all its replicas`
      )
    const broker = await knownBroker(cluster, id)
    // Start the drain first, so that no records are discarded if the broker's other replicas cannot be placed.
    if (!(await isDraining(cluster, broker))) await setDraining(cluster, id, { draining: true })
    if (lost.length > 0) await giveUpRecords(cluster, id, lost)
    await awaitDraining(session, id, true)
    return { lost }
  }
})

const EXAMPLES_MAX = 3

function lossMessage({ nodeId }: Session, id: number, lost: readonly LostRecords[]): string {
  const more = lost.length > EXAMPLES_MAX ? `; and ${lost.length - EXAMPLES_MAX} more` : ''
  const examples = lost.slice(0, EXAMPLES_MAX).map(lossText).join('; ')
  const how =
    nodeId === undefined
      ? `\`gregor brokers remove ${id} --accept-loss\` (--dry-run lists them)`
      : `POST ${ADMIN_API}/brokers/${id}/accept-loss`
  const advice = `Restart the broker, or discard the records with ${how}`
  return `without broker ${id}, ${count(lost.length, 'partition')} would lose records: ${examples}${more}. ${advice}`
}

/** How long to wait for an observer with the controller role to replace the removed voter. */
const REPLACEMENT_MS = 5_000

/** Waits briefly for a replacement voter. `remaining` is the number of voters that will be left if none joins. */
async function votersAfterReplacement(session: Session, removed: number, remaining: number): Promise<number[]> {
  const needsNoReplacement = remaining >= 3 && remaining % 2 === 1
  const quorum = await poll(session, {
    timeoutMs: REPLACEMENT_MS,
    async read() {
      const members = (await quorumState(session.cluster)).members.filter(({ id }) => id !== removed)
      return { members, voters: members.filter(({ role }) => role !== 'observer') }
    },
    isDone: ({ members, voters }) => needsNoReplacement || voters.length > remaining || voters.length === members.length
  })
  return quorum.voters.map(({ id }) => id)
}

/**
 * A broker that has just stopped counts as running until the controller fences it. This function waits for the fencing,
 * unless the broker still accepts connections. Returns whether the broker is fenced.
 */
async function awaitFencing(session: Session, id: number): Promise<boolean> {
  const { cluster } = session
  if ((await unlessFailed(cluster.broker(id))) !== undefined) return false
  const broker = await poll(session, {
    timeoutMs: FENCING_WAIT_MS,
    read: () => knownBroker(cluster, id),
    isDone: ({ fenced }) => fenced
  })
  return broker.fenced
}
