import { count } from '@gregor/base/format'
import { answerText, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { quorumState } from './quorum-state.ts'
import { drainBroker } from './drain.ts'
import { isDraining, setDraining } from './draining.ts'
import { type KnownBroker, knownBroker } from './known.ts'
import { giveUpRecords, lossText, lostRecords, type LostRecords } from './lost-records.ts'

export interface RemoveOptions {
  readonly acceptLoss?: boolean
  readonly dryRun?: boolean
}

/** `gregor brokers remove ID`: forgets a broker that is stopped and has no replicas, and its vote on metadata. */
export async function removeBroker(session: Session, id: number, options: RemoveOptions = {}): Promise<Report> {
  const { cluster } = session
  const broker = await knownBroker(cluster, id)
  const lost = broker.fenced ? await lostRecords(cluster, id) : []
  if (options.dryRun === true) return preview(broker, lost)
  if (options.acceptLoss !== true) {
    if (lost.length > 0) throw new KafkaError(refusal(id, lost))
    return forget(session, id)
  }
  if (!broker.fenced) {
    throw new KafkaError(
      `broker ${id} runs, so nothing needs to be lost: \`gregor brokers drain ${id}\` moves all it has`
    )
  }
  // Refuses if other replicas have no place: then nothing is lost in vain.
  if (!(await isDraining(cluster, broker))) await setDraining(cluster, id, { draining: true })
  if (lost.length > 0) await giveUpRecords(cluster, id, lost)
  const drained = await drainBroker(session, id, { wait: true })
  const given = lost.length === 0 ? [] : [`Given up in ${count(lost.length, 'partition')}:`, ...lost.map(listed)]
  if (drained.healthy !== true) return { ...drained, text: [...given, drained.text].join('\n') }
  const { json, text } = await forget(session, id)
  return { json: { ...json, lost }, text: [...given, text].join('\n') }
}

const listed = (lost: LostRecords): string => `- ${lossText(lost)}`

function preview({ id, fenced }: KnownBroker, lost: readonly LostRecords[]): Report {
  const json = { broker: id, up: !fenced, lost }
  if (!fenced)
    return { json, text: `Broker ${id} runs: \`gregor brokers drain ${id}\` moves all it has, and loses nothing.` }
  if (lost.length === 0) return { json, text: `Nothing would be lost without broker ${id}. Nothing was changed.` }
  const partitions = count(lost.length, 'partition')
  const text = [`Without broker ${id}, ${partitions} would lose records. Nothing was changed.`, ...lost.map(listed)]
  return { json, text: text.join('\n') }
}

const EXAMPLES_MAX = 3

function refusal(id: number, lost: readonly LostRecords[]): string {
  const more = lost.length > EXAMPLES_MAX ? `; and ${lost.length - EXAMPLES_MAX} more` : ''
  const examples = lost.slice(0, EXAMPLES_MAX).map(lossText).join('; ')
  const way = `Start it again, or give them up with --accept-loss (--dry-run lists them)`
  return `without broker ${id}, ${count(lost.length, 'partition')} would lose records: ${examples}${more}. ${way}`
}

async function forget(session: Session, id: number): Promise<Report & { readonly json: object }> {
  const { cluster } = session
  const { members } = await quorumState(cluster)
  const voters = members.filter(({ role }) => role !== 'observer')
  const voter = members.find((member) => member.id === id)
  const connection = await cluster.any()
  const { errorCode, errorMessage } = await connection.request(UnregisterBrokerApi, { brokerId: id })
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorMessage ?? answerText(errorCode))
  const wasNoVoter = { json: { removed: id, wasVoter: false }, text: `Broker ${id} is removed.` }
  if (voter === undefined) return wasNoVoter
  // An observer may be recorded as a voter that has not caught up, as after `gregor recover-quorum`.
  const answer = await connection.request(
    RemoveRaftVoterApi,
    { clusterId: null, voterId: id, voterDirectoryId: voter.directoryId ?? noDirectory },
    { extraMs: VOTE_MS }
  )
  if (voter.role === 'observer' && answer.errorCode === ErrorCode.VOTER_NOT_FOUND) return wasNoVoter
  if (answer.errorCode !== ErrorCode.NONE) {
    const command = `kafka-metadata-quorum.sh remove-controller --controller-id ${id} --controller-directory-id ${voter.directoryId}`
    const why = answerText(answer.errorCode, answer.errorMessage)
    throw new KafkaError(
      `broker ${id} is removed, but still counts as a voter on metadata: ${why}. Later, run ${command}`
    )
  }
  const left = await votersAfterReplacement(session, id, voters.filter((member) => member.id !== id).length)
  return {
    json: { removed: id, wasVoter: true, voters: left },
    text: `Broker ${id} is removed. It was a voter on metadata, too: the voters are now ${left.join(', ')}.${fewVotersText(left)}`
  }
}

/** How long to wait for an observer to take the place of the removed voter. An observer without the controller role never does. */
const REPLACEMENT_MS = 5_000

/** The voters after `removed` has gone and left `remaining` of them. */
async function votersAfterReplacement(
  { cluster, clock, pause, stopping }: Session,
  removed: number,
  remaining: number
): Promise<number[]> {
  const deadlineMs = clock.monotonicMs() + REPLACEMENT_MS
  for (;;) {
    const members = (await quorumState(cluster)).members.filter(({ id }) => id !== removed)
    const voters = members.filter(({ role }) => role !== 'observer').map(({ id }) => id)
    const isFinal =
      voters.length > remaining || voters.length === members.length || (remaining >= 3 && remaining % 2 === 1)
    if (isFinal || stopping.aborted || clock.monotonicMs() >= deadlineMs) return voters
    await pause(100)
  }
}

/** With fewer than three voters, the cluster stops when one of them is down. */
const fewVotersText = (voters: readonly number[]): string =>
  voters.length >= 3
    ? ''
    : '\nThe cluster does not survive the loss of a voter until there are three again. Start another node with process.roles=broker,controller: it becomes a voter by itself.'

/** Stands for an unknown directory id. */
const noDirectory = 'AAAAAAAAAAAAAAAAAAAAAA'
/** The change of voters has to be committed first. */
const VOTE_MS = 30_000
