import { sizeText } from '@gregor/base'
import { durationText, listText, plural } from '@gregor/base/format'
import { partitionText, type TopicPartition } from '@gregor/client'
import type { LinkProblem } from '@gregor/metadata'

/** The fields of a mirror partition that appear in messages. */
interface Subject extends TopicPartition {
  readonly linkName: string
}

const copyFromScratch = ({ linkName, topic }: Subject): string =>
  `To copy the topic from its start, run \`gregor link failover ${linkName} ${topic}\`, save the records that you need, and delete the topic here.`

export const logDiffers = (subject: Subject): LinkProblem => ({
  code: 'source-log-differs',
  message: `the source's log of ${partitionText(subject)} is not the one that was copied, although the topic id is the same`,
  nextStep: `Check whether either cluster was restored from a backup. If the source was restored and has had no writes since, you can recover its lost records by failing over and then running \`gregor link reverse ${subject.linkName}\` against the source. ${copyFromScratch(subject)}`
})

export const oldFormat = (subject: Subject, offset: number, usableOffset: number): LinkProblem => ({
  code: 'source-old-format',
  message: `${partitionText(subject)} has records at offset ${offset} in a format older than Kafka 0.11; copying can only begin at offset ${usableOffset}`,
  nextStep: `At the source, set message.format.version to 0.11 or later, and delete the records below offset ${usableOffset} with kafka-delete-records.sh or wait until they expire. Copying then continues.`
})

export const noSourceLeader = (subject: Subject): LinkProblem => ({
  code: 'source-no-leader',
  message: `${partitionText(subject)} has no leader at the source`,
  nextStep: "Start the source's brokers that have this partition. The link keeps trying."
})

export const notWritable = (subject: Subject): LinkProblem => ({
  code: 'mirror-not-writable',
  message: `${partitionText(subject)} cannot commit records in this cluster: too few replicas are in sync, or its disk is full`,
  nextStep: `Run \`gregor why ${partitionText(subject)}\`. Copying continues once the cause is fixed.`
})

export const localFailure = (what: string, reason: string): LinkProblem => ({
  code: 'mirror-failed',
  message: `${what}: ${reason}`,
  nextStep: 'Run `gregor doctor` for this cluster. The link keeps trying.'
})

export const batchRejected = (subject: Subject, offset: number, reason: string): LinkProblem => ({
  code: 'source-batch-rejected',
  message: `the batches of ${partitionText(subject)} from offset ${offset} cannot be appended: ${reason}`,
  nextStep:
    'Check the log at the source with kafka-dump-log.sh. If it is damaged, move the leadership to another replica. If every replica has the invalid batch, save the records before it, and delete it with kafka-delete-records.sh. The link keeps trying.'
})

export const redirected = (subject: Subject): LinkProblem => ({
  code: 'source-redirects-reads',
  message: `the source's leader of ${partitionText(subject)} redirects the link to a follower, but a link reads only from leaders`,
  nextStep: "Configure the source's replica.selector.class to select the leader for clients without a rack."
})

export const throttled = (broker: number): LinkProblem => ({
  code: 'source-throttled',
  message: `a quota on source broker ${broker} slows down the link`,
  nextStep: "At the source, raise consumer_byte_rate and request_percentage for the link's user."
})

export const smallSendBuffer = (broker: number, windowBytes: number, roundTripMs: number): LinkProblem => ({
  code: 'source-send-buffer',
  message: `each connection to source broker ${broker} carries only about ${sizeText(Math.round(windowBytes))} per round trip of ${Math.round(roundTripMs)} ms`,
  nextStep:
    "Unless the network itself is that slow, set socket.send.buffer.bytes to -1 on the source's brokers, so that the operating system sizes the buffer."
})

/** Unlike the other problems, these two do not keep a partition from fetching. */
export const isBottleneck = ({ code }: LinkProblem): boolean =>
  code === 'source-throttled' || code === 'source-send-buffer'

const offsetsText = (from: number, to: number): string =>
  to - from === 1 ? `offset ${from}` : `offsets ${from} to ${to - 1}`

export const expired = (subject: Subject, from: number, to: number): LinkProblem => ({
  code: 'records-expired',
  message: `the source deleted up to ${plural(to - from, 'record')} of ${partitionText(subject)} (${offsetsText(from, to)}) before the link could copy them`,
  nextStep: "Raise the topic's retention at the source, or fix the cause of the link's delay. Copying has continued."
})

export const stillInBucket = (subject: Subject, offset: number): LinkProblem => ({
  code: 'truncated-in-bucket',
  message: `${partitionText(subject)} is tiered, and was truncated at offset ${offset}. If the removed records were uploaded, \`gregor restore\` and \`gregor topics undelete\` bring them back until the partition uploads again, and a transaction that spans that offset may keep its former outcome in the bucket`,
  nextStep: `If a transaction spans that offset, or you need a clean bucket now, copy the topic again. ${copyFromScratch(subject)}`
})

export const diverged = (
  subject: Subject,
  cut: { from: number; to: number; saved: number; savedIn: string; isCopiedAgain: boolean }
): LinkProblem => ({
  code: 'records-diverged',
  message: `the source does not have ${offsetsText(cut.from, cut.to)} of ${partitionText(subject)}, so they were removed from the mirror${cut.saved === 0 ? '; there were no records to save' : ` after saving ${plural(cut.saved, 'record')} in topic ${cut.savedIn}`}${cut.isCopiedAgain ? '; the partition is compacted, so it is copied again from its start' : ''}`,
  nextStep:
    cut.saved === 0
      ? 'No action is needed. Copying has continued.'
      : `Read the records with \`gregor consume ${cut.savedIn}\`, and write those that you need to the source. Two records with the same gregor.partition and gregor.offset headers may be copies of one record. Copying has continued.`
})

export const outcomeUnknown = (
  subject: Subject,
  { producerIds, saved, savedIn }: { producerIds: readonly number[]; saved: number; savedIn: string }
): LinkProblem => ({
  code: 'transaction-outcome-unknown',
  message: `the source removed offsets of ${partitionText(subject)} that may have held the end of ${plural(producerIds.length, 'open transaction')} (producer ${listText(producerIds)}); the outcome is unknown, so the mirror treats the copied part as aborted, after saving ${plural(saved, 'record')} in topic ${savedIn}`,
  nextStep: `Read the records with \`gregor consume ${savedIn}\`, and check in your application whether they were committed. Copying has continued.`
})

const overtaken = (subject: Subject, deleteRetentionMs: number): string =>
  `${partitionText(subject)} was behind for longer than its delete.retention.ms (${durationText(deleteRetentionMs)}), and compaction may have removed tombstones that were not yet copied`

export const copiedAgain = (subject: Subject, deleteRetentionMs: number): LinkProblem => ({
  code: 'copied-again',
  message: `${overtaken(subject, deleteRetentionMs)}, so the partition is copied again from its start`,
  nextStep: 'Do not fail over until the partition has caught up. Rebuild any state that was read from the mirror.'
})

export const tombstonesMissed = (subject: Subject, deleteRetentionMs: number): LinkProblem => ({
  code: 'tombstones-missed',
  message: `${overtaken(subject, deleteRetentionMs)}, so the mirror may still contain keys that were deleted at the source`,
  nextStep: `Raise delete.retention.ms at the source. ${copyFromScratch(subject)}`
})
