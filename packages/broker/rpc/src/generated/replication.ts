// Generated from proto/replication.proto by `npm run -w @gregor/rpc generate`. Do not edit.
import type { Reader } from 'protobufjs/minimal.js'
import { codec, type Codec } from '../wire/codec.ts'
import { checkEnd, noBytes, readBytes, readEnd, readSint64 } from '../wire/wire-reader.ts'
import { sizeBytes, sizeInt32, sizeNested, sizePacked, sizeSint32, sizeSint64, sizeString, sizeUint32, type WireWriter } from '../wire/wire-writer.ts'

export interface FollowerMessage {
  readonly follow: readonly FollowPartition[]
  readonly acknowledge: readonly Acknowledge[]
  /** Handles of partitions that the follower no longer follows. */
  readonly unfollow: readonly number[]
  /**
   * The follower's broker epoch. A leader accepts only the incarnation that is registered in the metadata. Sent in the
   * first message and whenever the epoch changes.
   */
  readonly brokerEpoch: number
  /** The message only shows that the follower is alive. */
  readonly heartbeat: boolean
  /** Always true when the broker epoch is sent. Without it, a 0.3.0 leader does not send records in parts. */
  readonly takesParts: boolean
  /** Consumers may read from the follower (KIP-392). Sent with the broker epoch. */
  readonly servesConsumers: boolean
  /** Always true when the broker epoch is sent. Without it, a 0.3.0 leader does not send `sent_micros`. */
  readonly echoes: boolean
  /**
   * The latest `sent_micros` plus the time since it arrived, or 0 if none has arrived since the last message. It gives
   * the leader the round-trip time, and shows that the leader's messages arrive.
   */
  readonly echoMicros: number
}
export interface FollowerMessageInput {
  readonly follow?: readonly FollowPartitionInput[] | undefined
  readonly acknowledge?: readonly AcknowledgeInput[] | undefined
  readonly unfollow?: readonly number[] | undefined
  readonly brokerEpoch?: number | undefined
  readonly heartbeat?: boolean | undefined
  readonly takesParts?: boolean | undefined
  readonly servesConsumers?: boolean | undefined
  readonly echoes?: boolean | undefined
  readonly echoMicros?: number | undefined
}
function sizeFollowerMessage(message: FollowerMessageInput): number {
  let size = 0
  for (const one of message.follow ?? []) size += 1 + sizeNested(sizeFollowPartition(one))
  for (const one of message.acknowledge ?? []) size += 1 + sizeNested(sizeAcknowledge(one))
  if (message.unfollow !== undefined && message.unfollow.length > 0) size += 1 + sizeNested(sizePacked(message.unfollow, sizeUint32))
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) size += 1 + sizeSint64(message.brokerEpoch)
  if (message.heartbeat !== undefined && message.heartbeat !== false) size += 1 + 1
  if (message.takesParts !== undefined && message.takesParts !== false) size += 2 + 1
  if (message.servesConsumers !== undefined && message.servesConsumers !== false) size += 2 + 1
  if (message.echoes !== undefined && message.echoes !== false) size += 2 + 1
  if (message.echoMicros !== undefined && message.echoMicros !== 0) size += 2 + sizeSint64(message.echoMicros)
  return size
}
function writeFollowerMessage(message: FollowerMessageInput, writer: WireWriter): void {
  for (const one of message.follow ?? []) {
    writer.uint32(10).uint32(sizeFollowPartition(one))
    writeFollowPartition(one, writer)
  }
  for (const one of message.acknowledge ?? []) {
    writer.uint32(18).uint32(sizeAcknowledge(one))
    writeAcknowledge(one, writer)
  }
  if (message.unfollow !== undefined && message.unfollow.length > 0) {
    writer.uint32(26).uint32(sizePacked(message.unfollow, sizeUint32))
    for (const one of message.unfollow) writer.uint32(one)
  }
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) {
    writer.uint32(32).sint64(message.brokerEpoch)
  }
  if (message.heartbeat !== undefined && message.heartbeat !== false) {
    writer.uint32(40).bool(message.heartbeat)
  }
  if (message.takesParts !== undefined && message.takesParts !== false) {
    writer.uint32(160).bool(message.takesParts)
  }
  if (message.servesConsumers !== undefined && message.servesConsumers !== false) {
    writer.uint32(168).bool(message.servesConsumers)
  }
  if (message.echoes !== undefined && message.echoes !== false) {
    writer.uint32(176).bool(message.echoes)
  }
  if (message.echoMicros !== undefined && message.echoMicros !== 0) {
    writer.uint32(184).sint64(message.echoMicros)
  }
}
function readFollowerMessage(reader: Reader, end: number): FollowerMessage {
  const follow: FollowPartition[] = []
  const acknowledge: Acknowledge[] = []
  const unfollow: number[] = []
  let brokerEpoch = 0
  let heartbeat = false
  let takesParts = false
  let servesConsumers = false
  let echoes = false
  let echoMicros = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        follow.push(readFollowPartition(reader, readEnd(reader)))
        break
      case 18:
        acknowledge.push(readAcknowledge(reader, readEnd(reader)))
        break
      case 24:
        unfollow.push(reader.uint32())
        break
      case 26:
        for (const stop = readEnd(reader); reader.pos < stop; ) unfollow.push(reader.uint32())
        break
      case 32:
        brokerEpoch = readSint64(reader)
        break
      case 40:
        heartbeat = reader.bool()
        break
      case 160:
        takesParts = reader.bool()
        break
      case 168:
        servesConsumers = reader.bool()
        break
      case 176:
        echoes = reader.bool()
        break
      case 184:
        echoMicros = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { follow, acknowledge, unfollow, brokerEpoch, heartbeat, takesParts, servesConsumers, echoes, echoMicros }
}
export const FollowerMessage: Codec<FollowerMessage, FollowerMessageInput> = codec({ size: sizeFollowerMessage, write: writeFollowerMessage, read: readFollowerMessage })

/** Starts or restarts a partition on the stream. Pushes for an earlier `session` of the handle must be ignored. */
export interface FollowPartition {
  readonly handle: number
  readonly session: number
  readonly topicId: string
  readonly partition: number
  /** The follower's current leader epoch. */
  readonly leaderEpoch: number
  readonly logEndOffset: number
  /** The latest epoch in the follower's log, including an epoch without records, or -1 if there is none. */
  readonly lastEpoch: number
  /** The durable log start offset. */
  readonly logStartOffset: number
  readonly flushedOffset: number
  /** Always true. Without it, a 0.3.0 leader does not wait for the follower's log start offset. */
  readonly acknowledgesLogStart: boolean
  /** The follower's log dir has no space for records. If the follower stayed in the ISR, it would block writes. */
  readonly lacksRoom: boolean
  /** The id of the last term in the follower's mirror history, or 0 if the log has never been a mirror. */
  readonly mirrorTerm: number
}
export interface FollowPartitionInput {
  readonly handle?: number | undefined
  readonly session?: number | undefined
  readonly topicId?: string | undefined
  readonly partition?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly logEndOffset?: number | undefined
  readonly lastEpoch?: number | undefined
  readonly logStartOffset?: number | undefined
  readonly flushedOffset?: number | undefined
  readonly acknowledgesLogStart?: boolean | undefined
  readonly lacksRoom?: boolean | undefined
  readonly mirrorTerm?: number | undefined
}
function sizeFollowPartition(message: FollowPartitionInput): number {
  let size = 0
  if (message.handle !== undefined && message.handle !== 0) size += 1 + sizeUint32(message.handle)
  if (message.session !== undefined && message.session !== 0) size += 1 + sizeUint32(message.session)
  if (message.topicId !== undefined && message.topicId !== '') size += 1 + sizeString(message.topicId)
  if (message.partition !== undefined && message.partition !== 0) size += 1 + sizeInt32(message.partition)
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) size += 1 + sizeSint32(message.leaderEpoch)
  if (message.logEndOffset !== undefined && message.logEndOffset !== 0) size += 1 + sizeSint64(message.logEndOffset)
  if (message.lastEpoch !== undefined && message.lastEpoch !== 0) size += 1 + sizeSint32(message.lastEpoch)
  if (message.logStartOffset !== undefined && message.logStartOffset !== 0) size += 1 + sizeSint64(message.logStartOffset)
  if (message.flushedOffset !== undefined && message.flushedOffset !== 0) size += 1 + sizeSint64(message.flushedOffset)
  if (message.acknowledgesLogStart !== undefined && message.acknowledgesLogStart !== false) size += 1 + 1
  if (message.lacksRoom !== undefined && message.lacksRoom !== false) size += 1 + 1
  if (message.mirrorTerm !== undefined && message.mirrorTerm !== 0) size += 2 + sizeSint64(message.mirrorTerm)
  return size
}
function writeFollowPartition(message: FollowPartitionInput, writer: WireWriter): void {
  if (message.handle !== undefined && message.handle !== 0) {
    writer.uint32(8).uint32(message.handle)
  }
  if (message.session !== undefined && message.session !== 0) {
    writer.uint32(16).uint32(message.session)
  }
  if (message.topicId !== undefined && message.topicId !== '') {
    writer.uint32(26).string(message.topicId)
  }
  if (message.partition !== undefined && message.partition !== 0) {
    writer.uint32(32).int32(message.partition)
  }
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) {
    writer.uint32(40).sint32(message.leaderEpoch)
  }
  if (message.logEndOffset !== undefined && message.logEndOffset !== 0) {
    writer.uint32(48).sint64(message.logEndOffset)
  }
  if (message.lastEpoch !== undefined && message.lastEpoch !== 0) {
    writer.uint32(56).sint32(message.lastEpoch)
  }
  if (message.logStartOffset !== undefined && message.logStartOffset !== 0) {
    writer.uint32(64).sint64(message.logStartOffset)
  }
  if (message.flushedOffset !== undefined && message.flushedOffset !== 0) {
    writer.uint32(72).sint64(message.flushedOffset)
  }
  if (message.acknowledgesLogStart !== undefined && message.acknowledgesLogStart !== false) {
    writer.uint32(80).bool(message.acknowledgesLogStart)
  }
  if (message.lacksRoom !== undefined && message.lacksRoom !== false) {
    writer.uint32(88).bool(message.lacksRoom)
  }
  if (message.mirrorTerm !== undefined && message.mirrorTerm !== 0) {
    writer.uint32(240).sint64(message.mirrorTerm)
  }
}
function readFollowPartition(reader: Reader, end: number): FollowPartition {
  let handle = 0
  let session = 0
  let topicId = ''
  let partition = 0
  let leaderEpoch = 0
  let logEndOffset = 0
  let lastEpoch = 0
  let logStartOffset = 0
  let flushedOffset = 0
  let acknowledgesLogStart = false
  let lacksRoom = false
  let mirrorTerm = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        handle = reader.uint32()
        break
      case 16:
        session = reader.uint32()
        break
      case 26:
        topicId = reader.string()
        break
      case 32:
        partition = reader.int32()
        break
      case 40:
        leaderEpoch = reader.sint32()
        break
      case 48:
        logEndOffset = readSint64(reader)
        break
      case 56:
        lastEpoch = reader.sint32()
        break
      case 64:
        logStartOffset = readSint64(reader)
        break
      case 72:
        flushedOffset = readSint64(reader)
        break
      case 80:
        acknowledgesLogStart = reader.bool()
        break
      case 88:
        lacksRoom = reader.bool()
        break
      case 240:
        mirrorTerm = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { handle, session, topicId, partition, leaderEpoch, logEndOffset, lastEpoch, logStartOffset, flushedOffset, acknowledgesLogStart, lacksRoom, mirrorTerm }
}
export const FollowPartition: Codec<FollowPartition, FollowPartitionInput> = codec({ size: sizeFollowPartition, write: writeFollowPartition, read: readFollowPartition })

export interface Acknowledge {
  readonly handle: number
  readonly session: number
  /**
   * Everything below this offset is durable on the follower, or written if the topic does not flush before
   * acknowledging.
   */
  readonly flushedOffset: number
  /** The durable log start offset. */
  readonly logStartOffset: number
  /** As in FollowPartition. */
  readonly lacksRoom: boolean
  /** Consumers are waiting on the follower, which can serve records only after it learns the high watermark. */
  readonly awaitsHighWatermark: boolean
}
export interface AcknowledgeInput {
  readonly handle?: number | undefined
  readonly session?: number | undefined
  readonly flushedOffset?: number | undefined
  readonly logStartOffset?: number | undefined
  readonly lacksRoom?: boolean | undefined
  readonly awaitsHighWatermark?: boolean | undefined
}
function sizeAcknowledge(message: AcknowledgeInput): number {
  let size = 0
  if (message.handle !== undefined && message.handle !== 0) size += 1 + sizeUint32(message.handle)
  if (message.session !== undefined && message.session !== 0) size += 1 + sizeUint32(message.session)
  if (message.flushedOffset !== undefined && message.flushedOffset !== 0) size += 1 + sizeSint64(message.flushedOffset)
  if (message.logStartOffset !== undefined && message.logStartOffset !== 0) size += 1 + sizeSint64(message.logStartOffset)
  if (message.lacksRoom !== undefined && message.lacksRoom !== false) size += 1 + 1
  if (message.awaitsHighWatermark !== undefined && message.awaitsHighWatermark !== false) size += 1 + 1
  return size
}
function writeAcknowledge(message: AcknowledgeInput, writer: WireWriter): void {
  if (message.handle !== undefined && message.handle !== 0) {
    writer.uint32(8).uint32(message.handle)
  }
  if (message.session !== undefined && message.session !== 0) {
    writer.uint32(16).uint32(message.session)
  }
  if (message.flushedOffset !== undefined && message.flushedOffset !== 0) {
    writer.uint32(24).sint64(message.flushedOffset)
  }
  if (message.logStartOffset !== undefined && message.logStartOffset !== 0) {
    writer.uint32(32).sint64(message.logStartOffset)
  }
  if (message.lacksRoom !== undefined && message.lacksRoom !== false) {
    writer.uint32(40).bool(message.lacksRoom)
  }
  if (message.awaitsHighWatermark !== undefined && message.awaitsHighWatermark !== false) {
    writer.uint32(48).bool(message.awaitsHighWatermark)
  }
}
function readAcknowledge(reader: Reader, end: number): Acknowledge {
  let handle = 0
  let session = 0
  let flushedOffset = 0
  let logStartOffset = 0
  let lacksRoom = false
  let awaitsHighWatermark = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        handle = reader.uint32()
        break
      case 16:
        session = reader.uint32()
        break
      case 24:
        flushedOffset = readSint64(reader)
        break
      case 32:
        logStartOffset = readSint64(reader)
        break
      case 40:
        lacksRoom = reader.bool()
        break
      case 48:
        awaitsHighWatermark = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { handle, session, flushedOffset, logStartOffset, lacksRoom, awaitsHighWatermark }
}
export const Acknowledge: Codec<Acknowledge, AcknowledgeInput> = codec({ size: sizeAcknowledge, write: writeAcknowledge, read: readAcknowledge })

export interface LeaderMessage {
  readonly push: readonly Push[]
  readonly heartbeat: boolean
  /** The leader's monotonic clock, always above 0. A 0.3.0 leader omits it until the follower's first message. */
  readonly sentMicros: number
  /**
   * The leader is cut off from the controller and from other replicas. A follower that has also lost contact with the
   * controller then treats its metadata as outdated, and redirects its clients to other brokers.
   */
  readonly isCutOff: boolean
  /** The round trip that the leader has measured on this stream, or 0. */
  readonly roundTripMicros: number
}
export interface LeaderMessageInput {
  readonly push?: readonly PushInput[] | undefined
  readonly heartbeat?: boolean | undefined
  readonly sentMicros?: number | undefined
  readonly isCutOff?: boolean | undefined
  readonly roundTripMicros?: number | undefined
}
function sizeLeaderMessage(message: LeaderMessageInput): number {
  let size = 0
  for (const one of message.push ?? []) size += 1 + sizeNested(sizePush(one))
  if (message.heartbeat !== undefined && message.heartbeat !== false) size += 1 + 1
  if (message.sentMicros !== undefined && message.sentMicros !== 0) size += 2 + sizeSint64(message.sentMicros)
  if (message.isCutOff !== undefined && message.isCutOff !== false) size += 2 + 1
  if (message.roundTripMicros !== undefined && message.roundTripMicros !== 0) size += 2 + sizeSint64(message.roundTripMicros)
  return size
}
function writeLeaderMessage(message: LeaderMessageInput, writer: WireWriter): void {
  for (const one of message.push ?? []) {
    writer.uint32(10).uint32(sizePush(one))
    writePush(one, writer)
  }
  if (message.heartbeat !== undefined && message.heartbeat !== false) {
    writer.uint32(16).bool(message.heartbeat)
  }
  if (message.sentMicros !== undefined && message.sentMicros !== 0) {
    writer.uint32(160).sint64(message.sentMicros)
  }
  if (message.isCutOff !== undefined && message.isCutOff !== false) {
    writer.uint32(168).bool(message.isCutOff)
  }
  if (message.roundTripMicros !== undefined && message.roundTripMicros !== 0) {
    writer.uint32(240).sint64(message.roundTripMicros)
  }
}
function readLeaderMessage(reader: Reader, end: number): LeaderMessage {
  const push: Push[] = []
  let heartbeat = false
  let sentMicros = 0
  let isCutOff = false
  let roundTripMicros = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        push.push(readPush(reader, readEnd(reader)))
        break
      case 16:
        heartbeat = reader.bool()
        break
      case 160:
        sentMicros = readSint64(reader)
        break
      case 168:
        isCutOff = reader.bool()
        break
      case 240:
        roundTripMicros = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { push, heartbeat, sentMicros, isCutOff, roundTripMicros }
}
export const LeaderMessage: Codec<LeaderMessage, LeaderMessageInput> = codec({ size: sizeLeaderMessage, write: writeLeaderMessage, read: readLeaderMessage })

export interface Push {
  readonly handle: number
  readonly session: number
  /** Leader epoch of the sender for this partition. */
  readonly leaderEpoch: number
  /**
   * Complete, contiguous record batches that start at the follower's log end offset. Empty if only the high watermark
   * is sent.
   */
  readonly records: Buffer | undefined
  /** The logs diverge. The follower must truncate and send a new follow request. */
  readonly divergence: Divergence | undefined
  /**
   * The follower's end offset is below the leader's log start offset. It must empty its log, restart at this offset,
   * and send a new follow request.
   */
  readonly resetTo: number | undefined
  /** A Kafka error code: not leader, unknown topic, fenced or unknown leader epoch … */
  readonly errorCode: number | undefined
  /**
   * The follower skips the tiered records. It must empty its log, restart after them, and send a new follow request.
   * It keeps its log start offset.
   */
  readonly afterTier: AfterTier | undefined
  /**
   * The follower's `mirror_term` is not the leader's. The follower must remove the records that the two histories do
   * not share, store the leader's history, and send a new follow request.
   */
  readonly mirrorHistory: MirrorHistory | undefined
  readonly highWatermark: number
  readonly logStartOffset: number
  /** Set if `records` is one part of a push that is too large for one message. */
  readonly part: RecordsPart | undefined
  /**
   * All records from the log start offset up to this offset are in tiered storage. 0 if unknown or if the log is not
   * tiered.
   */
  readonly tierEndOffset: number
  /**
   * The offset from which `records` were read. Set if the leader's log may have gaps, as after compaction. Offsets that
   * the records skip after this offset are also missing on the leader.
   */
  readonly gapsFrom: number | undefined
  /**
   * The leader's log may lack tombstones and transaction markers below this offset. Set together with `gaps_from`, except
   * by a 0.3.0 leader. Also set with `reset_to` if the follower must start over because it has missed some of them.
   */
  readonly purgedBefore: number | undefined
  /**
   * The batches in `records` are known to be valid up to this offset. The follower checks the others itself before it
   * relies on their headers. A 0.3.0 leader does not set it.
   */
  readonly checkedEnd: number
}
export interface PushInput {
  readonly handle?: number | undefined
  readonly session?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly records?: Uint8Array | undefined
  readonly divergence?: DivergenceInput | undefined
  readonly resetTo?: number | undefined
  readonly errorCode?: number | undefined
  readonly afterTier?: AfterTierInput | undefined
  readonly mirrorHistory?: MirrorHistoryInput | undefined
  readonly highWatermark?: number | undefined
  readonly logStartOffset?: number | undefined
  readonly part?: RecordsPartInput | undefined
  readonly tierEndOffset?: number | undefined
  readonly gapsFrom?: number | undefined
  readonly purgedBefore?: number | undefined
  readonly checkedEnd?: number | undefined
}
function sizePush(message: PushInput): number {
  let size = 0
  if (message.handle !== undefined && message.handle !== 0) size += 1 + sizeUint32(message.handle)
  if (message.session !== undefined && message.session !== 0) size += 1 + sizeUint32(message.session)
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) size += 1 + sizeSint32(message.leaderEpoch)
  if (message.records !== undefined) size += 1 + sizeBytes(message.records)
  if (message.divergence !== undefined) size += 1 + sizeNested(sizeDivergence(message.divergence))
  if (message.resetTo !== undefined) size += 1 + sizeSint64(message.resetTo)
  if (message.errorCode !== undefined) size += 1 + sizeInt32(message.errorCode)
  if (message.afterTier !== undefined) size += 2 + sizeNested(sizeAfterTier(message.afterTier))
  if (message.mirrorHistory !== undefined) size += 2 + sizeNested(sizeMirrorHistory(message.mirrorHistory))
  if (message.highWatermark !== undefined && message.highWatermark !== 0) size += 1 + sizeSint64(message.highWatermark)
  if (message.logStartOffset !== undefined && message.logStartOffset !== 0) size += 1 + sizeSint64(message.logStartOffset)
  if (message.part !== undefined) size += 2 + sizeNested(sizeRecordsPart(message.part))
  if (message.tierEndOffset !== undefined && message.tierEndOffset !== 0) size += 2 + sizeSint64(message.tierEndOffset)
  if (message.gapsFrom !== undefined) size += 2 + sizeSint64(message.gapsFrom)
  if (message.purgedBefore !== undefined) size += 2 + sizeSint64(message.purgedBefore)
  if (message.checkedEnd !== undefined && message.checkedEnd !== 0) size += 2 + sizeSint64(message.checkedEnd)
  return size
}
function writePush(message: PushInput, writer: WireWriter): void {
  if (message.handle !== undefined && message.handle !== 0) {
    writer.uint32(8).uint32(message.handle)
  }
  if (message.session !== undefined && message.session !== 0) {
    writer.uint32(16).uint32(message.session)
  }
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) {
    writer.uint32(24).sint32(message.leaderEpoch)
  }
  if (message.records !== undefined) {
    writer.uint32(34).bytes(message.records)
  }
  if (message.divergence !== undefined) {
    writer.uint32(42).uint32(sizeDivergence(message.divergence))
    writeDivergence(message.divergence, writer)
  }
  if (message.resetTo !== undefined) {
    writer.uint32(48).sint64(message.resetTo)
  }
  if (message.errorCode !== undefined) {
    writer.uint32(56).int32(message.errorCode)
  }
  if (message.afterTier !== undefined) {
    writer.uint32(170).uint32(sizeAfterTier(message.afterTier))
    writeAfterTier(message.afterTier, writer)
  }
  if (message.mirrorHistory !== undefined) {
    writer.uint32(250).uint32(sizeMirrorHistory(message.mirrorHistory))
    writeMirrorHistory(message.mirrorHistory, writer)
  }
  if (message.highWatermark !== undefined && message.highWatermark !== 0) {
    writer.uint32(64).sint64(message.highWatermark)
  }
  if (message.logStartOffset !== undefined && message.logStartOffset !== 0) {
    writer.uint32(72).sint64(message.logStartOffset)
  }
  if (message.part !== undefined) {
    writer.uint32(162).uint32(sizeRecordsPart(message.part))
    writeRecordsPart(message.part, writer)
  }
  if (message.tierEndOffset !== undefined && message.tierEndOffset !== 0) {
    writer.uint32(176).sint64(message.tierEndOffset)
  }
  if (message.gapsFrom !== undefined) {
    writer.uint32(240).sint64(message.gapsFrom)
  }
  if (message.purgedBefore !== undefined) {
    writer.uint32(256).sint64(message.purgedBefore)
  }
  if (message.checkedEnd !== undefined && message.checkedEnd !== 0) {
    writer.uint32(264).sint64(message.checkedEnd)
  }
}
function readPush(reader: Reader, end: number): Push {
  let handle = 0
  let session = 0
  let leaderEpoch = 0
  let records: Buffer | undefined
  let divergence: Divergence | undefined
  let resetTo: number | undefined
  let errorCode: number | undefined
  let afterTier: AfterTier | undefined
  let mirrorHistory: MirrorHistory | undefined
  let highWatermark = 0
  let logStartOffset = 0
  let part: RecordsPart | undefined
  let tierEndOffset = 0
  let gapsFrom: number | undefined
  let purgedBefore: number | undefined
  let checkedEnd = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        handle = reader.uint32()
        break
      case 16:
        session = reader.uint32()
        break
      case 24:
        leaderEpoch = reader.sint32()
        break
      case 34:
        records = readBytes(reader)
        divergence = resetTo = errorCode = afterTier = mirrorHistory = undefined
        break
      case 42:
        divergence = readDivergence(reader, readEnd(reader))
        records = resetTo = errorCode = afterTier = mirrorHistory = undefined
        break
      case 48:
        resetTo = readSint64(reader)
        records = divergence = errorCode = afterTier = mirrorHistory = undefined
        break
      case 56:
        errorCode = reader.int32()
        records = divergence = resetTo = afterTier = mirrorHistory = undefined
        break
      case 170:
        afterTier = readAfterTier(reader, readEnd(reader))
        records = divergence = resetTo = errorCode = mirrorHistory = undefined
        break
      case 250:
        mirrorHistory = readMirrorHistory(reader, readEnd(reader))
        records = divergence = resetTo = errorCode = afterTier = undefined
        break
      case 64:
        highWatermark = readSint64(reader)
        break
      case 72:
        logStartOffset = readSint64(reader)
        break
      case 162:
        part = readRecordsPart(reader, readEnd(reader))
        break
      case 176:
        tierEndOffset = readSint64(reader)
        break
      case 240:
        gapsFrom = readSint64(reader)
        break
      case 256:
        purgedBefore = readSint64(reader)
        break
      case 264:
        checkedEnd = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { handle, session, leaderEpoch, records, divergence, resetTo, errorCode, afterTier, mirrorHistory, highWatermark, logStartOffset, part, tierEndOffset, gapsFrom, purgedBefore, checkedEnd }
}
export const Push: Codec<Push, PushInput> = codec({ size: sizePush, write: writePush, read: readPush })

/** The state that a log needs about the tiered records that it skips (KIP-405). */
export interface AfterTier {
  readonly endOffset: number
  readonly epochs: readonly EpochStart[]
  /** The producer state, in the format of a .snapshot file. */
  readonly producerSnapshot: Buffer
}
export interface AfterTierInput {
  readonly endOffset?: number | undefined
  readonly epochs?: readonly EpochStartInput[] | undefined
  readonly producerSnapshot?: Uint8Array | undefined
}
function sizeAfterTier(message: AfterTierInput): number {
  let size = 0
  if (message.endOffset !== undefined && message.endOffset !== 0) size += 1 + sizeSint64(message.endOffset)
  for (const one of message.epochs ?? []) size += 1 + sizeNested(sizeEpochStart(one))
  if (message.producerSnapshot !== undefined && message.producerSnapshot.length > 0) size += 1 + sizeBytes(message.producerSnapshot)
  return size
}
function writeAfterTier(message: AfterTierInput, writer: WireWriter): void {
  if (message.endOffset !== undefined && message.endOffset !== 0) {
    writer.uint32(8).sint64(message.endOffset)
  }
  for (const one of message.epochs ?? []) {
    writer.uint32(18).uint32(sizeEpochStart(one))
    writeEpochStart(one, writer)
  }
  if (message.producerSnapshot !== undefined && message.producerSnapshot.length > 0) {
    writer.uint32(26).bytes(message.producerSnapshot)
  }
}
function readAfterTier(reader: Reader, end: number): AfterTier {
  let endOffset = 0
  const epochs: EpochStart[] = []
  let producerSnapshot: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        endOffset = readSint64(reader)
        break
      case 18:
        epochs.push(readEpochStart(reader, readEnd(reader)))
        break
      case 26:
        producerSnapshot = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { endOffset, epochs, producerSnapshot }
}
export const AfterTier: Codec<AfterTier, AfterTierInput> = codec({ size: sizeAfterTier, write: writeAfterTier, read: readAfterTier })

/** Shows which leader appended which records to a log that is, or was, copied from another cluster. */
export interface MirrorHistory {
  /** The text of the leader's mirror-history file. */
  readonly history: string
  /** The leader epochs of the leader's batches. */
  readonly epochs: readonly EpochStart[]
}
export interface MirrorHistoryInput {
  readonly history?: string | undefined
  readonly epochs?: readonly EpochStartInput[] | undefined
}
function sizeMirrorHistory(message: MirrorHistoryInput): number {
  let size = 0
  if (message.history !== undefined && message.history !== '') size += 1 + sizeString(message.history)
  for (const one of message.epochs ?? []) size += 1 + sizeNested(sizeEpochStart(one))
  return size
}
function writeMirrorHistory(message: MirrorHistoryInput, writer: WireWriter): void {
  if (message.history !== undefined && message.history !== '') {
    writer.uint32(10).string(message.history)
  }
  for (const one of message.epochs ?? []) {
    writer.uint32(18).uint32(sizeEpochStart(one))
    writeEpochStart(one, writer)
  }
}
function readMirrorHistory(reader: Reader, end: number): MirrorHistory {
  let history = ''
  const epochs: EpochStart[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        history = reader.string()
        break
      case 18:
        epochs.push(readEpochStart(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { history, epochs }
}
export const MirrorHistory: Codec<MirrorHistory, MirrorHistoryInput> = codec({ size: sizeMirrorHistory, write: writeMirrorHistory, read: readMirrorHistory })

export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}
export interface EpochStartInput {
  readonly epoch?: number | undefined
  readonly startOffset?: number | undefined
}
function sizeEpochStart(message: EpochStartInput): number {
  let size = 0
  if (message.epoch !== undefined && message.epoch !== 0) size += 1 + sizeSint32(message.epoch)
  if (message.startOffset !== undefined && message.startOffset !== 0) size += 1 + sizeSint64(message.startOffset)
  return size
}
function writeEpochStart(message: EpochStartInput, writer: WireWriter): void {
  if (message.epoch !== undefined && message.epoch !== 0) {
    writer.uint32(8).sint32(message.epoch)
  }
  if (message.startOffset !== undefined && message.startOffset !== 0) {
    writer.uint32(16).sint64(message.startOffset)
  }
}
function readEpochStart(reader: Reader, end: number): EpochStart {
  let epoch = 0
  let startOffset = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        epoch = reader.sint32()
        break
      case 16:
        startOffset = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { epoch, startOffset }
}
export const EpochStart: Codec<EpochStart, EpochStartInput> = codec({ size: sizeEpochStart, write: writeEpochStart, read: readEpochStart })

export interface RecordsPart {
  /**
   * The position of this part within the records. Each part starts where the previous one ends, and 0 discards all
   * earlier parts.
   */
  readonly position: number
  /** Total size of all parts in bytes. */
  readonly size: number
}
export interface RecordsPartInput {
  readonly position?: number | undefined
  readonly size?: number | undefined
}
function sizeRecordsPart(message: RecordsPartInput): number {
  let size = 0
  if (message.position !== undefined && message.position !== 0) size += 1 + sizeUint32(message.position)
  if (message.size !== undefined && message.size !== 0) size += 1 + sizeUint32(message.size)
  return size
}
function writeRecordsPart(message: RecordsPartInput, writer: WireWriter): void {
  if (message.position !== undefined && message.position !== 0) {
    writer.uint32(8).uint32(message.position)
  }
  if (message.size !== undefined && message.size !== 0) {
    writer.uint32(16).uint32(message.size)
  }
}
function readRecordsPart(reader: Reader, end: number): RecordsPart {
  let position = 0
  let size = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        position = reader.uint32()
        break
      case 16:
        size = reader.uint32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { position, size }
}
export const RecordsPart: Codec<RecordsPart, RecordsPartInput> = codec({ size: sizeRecordsPart, write: writeRecordsPart, read: readRecordsPart })

export interface Divergence {
  /**
   * The leader's largest epoch that is not above the follower's last epoch, and its end offset on the leader (KIP-279,
   * KIP-595).
   */
  readonly epoch: number
  readonly endOffset: number
}
export interface DivergenceInput {
  readonly epoch?: number | undefined
  readonly endOffset?: number | undefined
}
function sizeDivergence(message: DivergenceInput): number {
  let size = 0
  if (message.epoch !== undefined && message.epoch !== 0) size += 1 + sizeSint32(message.epoch)
  if (message.endOffset !== undefined && message.endOffset !== 0) size += 1 + sizeSint64(message.endOffset)
  return size
}
function writeDivergence(message: DivergenceInput, writer: WireWriter): void {
  if (message.epoch !== undefined && message.epoch !== 0) {
    writer.uint32(8).sint32(message.epoch)
  }
  if (message.endOffset !== undefined && message.endOffset !== 0) {
    writer.uint32(16).sint64(message.endOffset)
  }
}
function readDivergence(reader: Reader, end: number): Divergence {
  let epoch = 0
  let endOffset = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        epoch = reader.sint32()
        break
      case 16:
        endOffset = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { epoch, endOffset }
}
export const Divergence: Codec<Divergence, DivergenceInput> = codec({ size: sizeDivergence, write: writeDivergence, read: readDivergence })

/**
 * One stream per (follower, leader) pair carries all partitions that the follower replicates from that leader. The
 * follower reports where its logs end, and the leader either responds with the point of divergence or starts pushing.
 * Acknowledgements carry the follower's flushed end offsets. Partitions are identified by a handle that the follower
 * chooses per stream.
 */
export const ReplicationService = {
  follow: {
    path: '/gregor.replication.Replication/Follow',
    request: FollowerMessage,
    response: LeaderMessage
  }
} as const
