// Generated from proto/controller.proto by `npm run -w @gregor/rpc generate`. Do not edit.
import type { Reader } from 'protobufjs/minimal.js'
import { codec, type Codec } from '../wire/codec.ts'
import { checkEnd, noBytes, readBytes, readEnd, readSint64 } from '../wire/wire-reader.ts'
import { sizeBytes, sizeInt32, sizeNested, sizePacked, sizeSint32, sizeSint64, sizeString, sizeUint32, type WireWriter } from '../wire/wire-writer.ts'

export interface BrokerMessage {
  readonly register: Register | undefined
  readonly heartbeat: Heartbeat | undefined
}
export interface BrokerMessageInput {
  readonly register?: RegisterInput | undefined
  readonly heartbeat?: HeartbeatInput | undefined
}
function sizeBrokerMessage(message: BrokerMessageInput): number {
  let size = 0
  if (message.register !== undefined) size += 1 + sizeNested(sizeRegister(message.register))
  if (message.heartbeat !== undefined) size += 1 + sizeNested(sizeHeartbeat(message.heartbeat))
  return size
}
function writeBrokerMessage(message: BrokerMessageInput, writer: WireWriter): void {
  if (message.register !== undefined) {
    writer.uint32(10).uint32(sizeRegister(message.register))
    writeRegister(message.register, writer)
  }
  if (message.heartbeat !== undefined) {
    writer.uint32(18).uint32(sizeHeartbeat(message.heartbeat))
    writeHeartbeat(message.heartbeat, writer)
  }
}
function readBrokerMessage(reader: Reader, end: number): BrokerMessage {
  let register: Register | undefined
  let heartbeat: Heartbeat | undefined
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        register = readRegister(reader, readEnd(reader))
        heartbeat = undefined
        break
      case 18:
        heartbeat = readHeartbeat(reader, readEnd(reader))
        register = undefined
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { register, heartbeat }
}
export const BrokerMessage: Codec<BrokerMessage, BrokerMessageInput> = codec({ size: sizeBrokerMessage, write: writeBrokerMessage, read: readBrokerMessage })

export interface Listener {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: string
}
export interface ListenerInput {
  readonly name?: string | undefined
  readonly host?: string | undefined
  readonly port?: number | undefined
  readonly securityProtocol?: string | undefined
}
function sizeListener(message: ListenerInput): number {
  let size = 0
  if (message.name !== undefined && message.name !== '') size += 1 + sizeString(message.name)
  if (message.host !== undefined && message.host !== '') size += 1 + sizeString(message.host)
  if (message.port !== undefined && message.port !== 0) size += 1 + sizeUint32(message.port)
  if (message.securityProtocol !== undefined && message.securityProtocol !== '') size += 1 + sizeString(message.securityProtocol)
  return size
}
function writeListener(message: ListenerInput, writer: WireWriter): void {
  if (message.name !== undefined && message.name !== '') {
    writer.uint32(10).string(message.name)
  }
  if (message.host !== undefined && message.host !== '') {
    writer.uint32(18).string(message.host)
  }
  if (message.port !== undefined && message.port !== 0) {
    writer.uint32(24).uint32(message.port)
  }
  if (message.securityProtocol !== undefined && message.securityProtocol !== '') {
    writer.uint32(34).string(message.securityProtocol)
  }
}
function readListener(reader: Reader, end: number): Listener {
  let name = ''
  let host = ''
  let port = 0
  let securityProtocol = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        name = reader.string()
        break
      case 18:
        host = reader.string()
        break
      case 24:
        port = reader.uint32()
        break
      case 34:
        securityProtocol = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { name, host, port, securityProtocol }
}
export const Listener: Codec<Listener, ListenerInput> = codec({ size: sizeListener, write: writeListener, read: readListener })

export interface Register {
  readonly brokerId: number
  /** UUID of this process start, as 22 characters of URL-safe base64. */
  readonly incarnationId: string
  /** Address of this broker's gRPC server. */
  readonly rpcHost: string
  readonly rpcPort: number
  readonly listeners: readonly Listener[]
  /** Empty if the broker has no rack. */
  readonly rack: string
  /** Epoch of the previous incarnation if it shut down cleanly, so that its logs can be trusted. Otherwise -1 (KIP-966). */
  readonly previousBrokerEpoch: number
  /**
   * The id of the data directory (directory.id in meta.properties), or empty if unknown. A changed id means that the
   * old data is lost.
   */
  readonly storageId: string
  /** The feature levels that this version supports, such as "group.version=0-1,gregor.version=1-6". */
  readonly features: string
  /** For a broker migrated from Apache Kafka, its last incarnation in Kafka and how that run ended. Otherwise empty. */
  readonly kafkaIncarnationId: string
  readonly kafkaWasKilled: boolean
}
export interface RegisterInput {
  readonly brokerId?: number | undefined
  readonly incarnationId?: string | undefined
  readonly rpcHost?: string | undefined
  readonly rpcPort?: number | undefined
  readonly listeners?: readonly ListenerInput[] | undefined
  readonly rack?: string | undefined
  readonly previousBrokerEpoch?: number | undefined
  readonly storageId?: string | undefined
  readonly features?: string | undefined
  readonly kafkaIncarnationId?: string | undefined
  readonly kafkaWasKilled?: boolean | undefined
}
function sizeRegister(message: RegisterInput): number {
  let size = 0
  if (message.brokerId !== undefined && message.brokerId !== 0) size += 1 + sizeInt32(message.brokerId)
  if (message.incarnationId !== undefined && message.incarnationId !== '') size += 1 + sizeString(message.incarnationId)
  if (message.rpcHost !== undefined && message.rpcHost !== '') size += 1 + sizeString(message.rpcHost)
  if (message.rpcPort !== undefined && message.rpcPort !== 0) size += 1 + sizeUint32(message.rpcPort)
  for (const one of message.listeners ?? []) size += 1 + sizeNested(sizeListener(one))
  if (message.rack !== undefined && message.rack !== '') size += 1 + sizeString(message.rack)
  if (message.previousBrokerEpoch !== undefined && message.previousBrokerEpoch !== 0) size += 1 + sizeSint64(message.previousBrokerEpoch)
  if (message.storageId !== undefined && message.storageId !== '') size += 1 + sizeString(message.storageId)
  if (message.features !== undefined && message.features !== '') size += 1 + sizeString(message.features)
  if (message.kafkaIncarnationId !== undefined && message.kafkaIncarnationId !== '') size += 1 + sizeString(message.kafkaIncarnationId)
  if (message.kafkaWasKilled !== undefined && message.kafkaWasKilled !== false) size += 1 + 1
  return size
}
function writeRegister(message: RegisterInput, writer: WireWriter): void {
  if (message.brokerId !== undefined && message.brokerId !== 0) {
    writer.uint32(8).int32(message.brokerId)
  }
  if (message.incarnationId !== undefined && message.incarnationId !== '') {
    writer.uint32(18).string(message.incarnationId)
  }
  if (message.rpcHost !== undefined && message.rpcHost !== '') {
    writer.uint32(26).string(message.rpcHost)
  }
  if (message.rpcPort !== undefined && message.rpcPort !== 0) {
    writer.uint32(32).uint32(message.rpcPort)
  }
  for (const one of message.listeners ?? []) {
    writer.uint32(42).uint32(sizeListener(one))
    writeListener(one, writer)
  }
  if (message.rack !== undefined && message.rack !== '') {
    writer.uint32(50).string(message.rack)
  }
  if (message.previousBrokerEpoch !== undefined && message.previousBrokerEpoch !== 0) {
    writer.uint32(56).sint64(message.previousBrokerEpoch)
  }
  if (message.storageId !== undefined && message.storageId !== '') {
    writer.uint32(66).string(message.storageId)
  }
  if (message.features !== undefined && message.features !== '') {
    writer.uint32(74).string(message.features)
  }
  if (message.kafkaIncarnationId !== undefined && message.kafkaIncarnationId !== '') {
    writer.uint32(82).string(message.kafkaIncarnationId)
  }
  if (message.kafkaWasKilled !== undefined && message.kafkaWasKilled !== false) {
    writer.uint32(88).bool(message.kafkaWasKilled)
  }
}
function readRegister(reader: Reader, end: number): Register {
  let brokerId = 0
  let incarnationId = ''
  let rpcHost = ''
  let rpcPort = 0
  const listeners: Listener[] = []
  let rack = ''
  let previousBrokerEpoch = 0
  let storageId = ''
  let features = ''
  let kafkaIncarnationId = ''
  let kafkaWasKilled = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        brokerId = reader.int32()
        break
      case 18:
        incarnationId = reader.string()
        break
      case 26:
        rpcHost = reader.string()
        break
      case 32:
        rpcPort = reader.uint32()
        break
      case 42:
        listeners.push(readListener(reader, readEnd(reader)))
        break
      case 50:
        rack = reader.string()
        break
      case 56:
        previousBrokerEpoch = readSint64(reader)
        break
      case 66:
        storageId = reader.string()
        break
      case 74:
        features = reader.string()
        break
      case 82:
        kafkaIncarnationId = reader.string()
        break
      case 88:
        kafkaWasKilled = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { brokerId, incarnationId, rpcHost, rpcPort, listeners, rack, previousBrokerEpoch, storageId, features, kafkaIncarnationId, kafkaWasKilled }
}
export const Register: Codec<Register, RegisterInput> = codec({ size: sizeRegister, write: writeRegister, read: readRegister })

export interface Heartbeat {
  readonly brokerEpoch: number
  /** The metadata log index up to which this broker has applied changes. */
  readonly appliedIndex: number
  /** Requests a controlled shutdown, which moves the broker's leaderships away. */
  readonly wantShutdown: boolean
  /** A log dir is too low on space to accept produced records, so other brokers should lead. */
  readonly lacksRoom: boolean
  /** All log dirs are cordoned (KIP-1066), so new replicas are placed on other brokers. */
  readonly cordoned: boolean
  /** Sent once per session, while the controller is comparing replicas after a quorum recovery. */
  readonly logEnds: LogEnds | undefined
  /** The time that the previous heartbeat on this session took to be answered, or 0. */
  readonly roundTripMicros: number
}
export interface HeartbeatInput {
  readonly brokerEpoch?: number | undefined
  readonly appliedIndex?: number | undefined
  readonly wantShutdown?: boolean | undefined
  readonly lacksRoom?: boolean | undefined
  readonly cordoned?: boolean | undefined
  readonly logEnds?: LogEndsInput | undefined
  readonly roundTripMicros?: number | undefined
}
function sizeHeartbeat(message: HeartbeatInput): number {
  let size = 0
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) size += 1 + sizeSint64(message.brokerEpoch)
  if (message.appliedIndex !== undefined && message.appliedIndex !== 0) size += 1 + sizeSint64(message.appliedIndex)
  if (message.wantShutdown !== undefined && message.wantShutdown !== false) size += 1 + 1
  if (message.lacksRoom !== undefined && message.lacksRoom !== false) size += 1 + 1
  if (message.cordoned !== undefined && message.cordoned !== false) size += 1 + 1
  if (message.logEnds !== undefined) size += 1 + sizeNested(sizeLogEnds(message.logEnds))
  if (message.roundTripMicros !== undefined && message.roundTripMicros !== 0) size += 1 + sizeSint64(message.roundTripMicros)
  return size
}
function writeHeartbeat(message: HeartbeatInput, writer: WireWriter): void {
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) {
    writer.uint32(8).sint64(message.brokerEpoch)
  }
  if (message.appliedIndex !== undefined && message.appliedIndex !== 0) {
    writer.uint32(16).sint64(message.appliedIndex)
  }
  if (message.wantShutdown !== undefined && message.wantShutdown !== false) {
    writer.uint32(24).bool(message.wantShutdown)
  }
  if (message.lacksRoom !== undefined && message.lacksRoom !== false) {
    writer.uint32(32).bool(message.lacksRoom)
  }
  if (message.cordoned !== undefined && message.cordoned !== false) {
    writer.uint32(40).bool(message.cordoned)
  }
  if (message.logEnds !== undefined) {
    writer.uint32(50).uint32(sizeLogEnds(message.logEnds))
    writeLogEnds(message.logEnds, writer)
  }
  if (message.roundTripMicros !== undefined && message.roundTripMicros !== 0) {
    writer.uint32(120).sint64(message.roundTripMicros)
  }
}
function readHeartbeat(reader: Reader, end: number): Heartbeat {
  let brokerEpoch = 0
  let appliedIndex = 0
  let wantShutdown = false
  let lacksRoom = false
  let cordoned = false
  let logEnds: LogEnds | undefined
  let roundTripMicros = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        brokerEpoch = readSint64(reader)
        break
      case 16:
        appliedIndex = readSint64(reader)
        break
      case 24:
        wantShutdown = reader.bool()
        break
      case 32:
        lacksRoom = reader.bool()
        break
      case 40:
        cordoned = reader.bool()
        break
      case 50:
        logEnds = readLogEnds(reader, readEnd(reader))
        break
      case 120:
        roundTripMicros = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { brokerEpoch, appliedIndex, wantShutdown, lacksRoom, cordoned, logEnds, roundTripMicros }
}
export const Heartbeat: Codec<Heartbeat, HeartbeatInput> = codec({ size: sizeHeartbeat, write: writeHeartbeat, read: readHeartbeat })

export interface LogEnds {
  readonly logs: readonly LogEnd[]
}
export interface LogEndsInput {
  readonly logs?: readonly LogEndInput[] | undefined
}
function sizeLogEnds(message: LogEndsInput): number {
  let size = 0
  for (const one of message.logs ?? []) size += 1 + sizeNested(sizeLogEnd(one))
  return size
}
function writeLogEnds(message: LogEndsInput, writer: WireWriter): void {
  for (const one of message.logs ?? []) {
    writer.uint32(10).uint32(sizeLogEnd(one))
    writeLogEnd(one, writer)
  }
}
function readLogEnds(reader: Reader, end: number): LogEnds {
  const logs: LogEnd[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        logs.push(readLogEnd(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { logs }
}
export const LogEnds: Codec<LogEnds, LogEndsInput> = codec({ size: sizeLogEnds, write: writeLogEnds, read: readLogEnds })

export interface LogEnd {
  readonly topicId: string
  readonly partition: number
  /** The leader epoch of the last batch, or -1 if there is none. */
  readonly lastEpoch: number
  readonly endOffset: number
}
export interface LogEndInput {
  readonly topicId?: string | undefined
  readonly partition?: number | undefined
  readonly lastEpoch?: number | undefined
  readonly endOffset?: number | undefined
}
function sizeLogEnd(message: LogEndInput): number {
  let size = 0
  if (message.topicId !== undefined && message.topicId !== '') size += 1 + sizeString(message.topicId)
  if (message.partition !== undefined && message.partition !== 0) size += 1 + sizeInt32(message.partition)
  if (message.lastEpoch !== undefined && message.lastEpoch !== 0) size += 1 + sizeSint32(message.lastEpoch)
  if (message.endOffset !== undefined && message.endOffset !== 0) size += 1 + sizeSint64(message.endOffset)
  return size
}
function writeLogEnd(message: LogEndInput, writer: WireWriter): void {
  if (message.topicId !== undefined && message.topicId !== '') {
    writer.uint32(10).string(message.topicId)
  }
  if (message.partition !== undefined && message.partition !== 0) {
    writer.uint32(16).int32(message.partition)
  }
  if (message.lastEpoch !== undefined && message.lastEpoch !== 0) {
    writer.uint32(24).sint32(message.lastEpoch)
  }
  if (message.endOffset !== undefined && message.endOffset !== 0) {
    writer.uint32(32).sint64(message.endOffset)
  }
}
function readLogEnd(reader: Reader, end: number): LogEnd {
  let topicId = ''
  let partition = 0
  let lastEpoch = 0
  let endOffset = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        topicId = reader.string()
        break
      case 16:
        partition = reader.int32()
        break
      case 24:
        lastEpoch = reader.sint32()
        break
      case 32:
        endOffset = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { topicId, partition, lastEpoch, endOffset }
}
export const LogEnd: Codec<LogEnd, LogEndInput> = codec({ size: sizeLogEnd, write: writeLogEnd, read: readLogEnd })

export interface ControllerMessage {
  readonly registered: Registered | undefined
  readonly heartbeat: HeartbeatReply | undefined
  readonly refused: Refused | undefined
}
export interface ControllerMessageInput {
  readonly registered?: RegisteredInput | undefined
  readonly heartbeat?: HeartbeatReplyInput | undefined
  readonly refused?: RefusedInput | undefined
}
function sizeControllerMessage(message: ControllerMessageInput): number {
  let size = 0
  if (message.registered !== undefined) size += 1 + sizeNested(sizeRegistered(message.registered))
  if (message.heartbeat !== undefined) size += 1 + sizeNested(sizeHeartbeatReply(message.heartbeat))
  if (message.refused !== undefined) size += 1 + sizeNested(sizeRefused(message.refused))
  return size
}
function writeControllerMessage(message: ControllerMessageInput, writer: WireWriter): void {
  if (message.registered !== undefined) {
    writer.uint32(10).uint32(sizeRegistered(message.registered))
    writeRegistered(message.registered, writer)
  }
  if (message.heartbeat !== undefined) {
    writer.uint32(18).uint32(sizeHeartbeatReply(message.heartbeat))
    writeHeartbeatReply(message.heartbeat, writer)
  }
  if (message.refused !== undefined) {
    writer.uint32(26).uint32(sizeRefused(message.refused))
    writeRefused(message.refused, writer)
  }
}
function readControllerMessage(reader: Reader, end: number): ControllerMessage {
  let registered: Registered | undefined
  let heartbeat: HeartbeatReply | undefined
  let refused: Refused | undefined
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        registered = readRegistered(reader, readEnd(reader))
        heartbeat = refused = undefined
        break
      case 18:
        heartbeat = readHeartbeatReply(reader, readEnd(reader))
        registered = refused = undefined
        break
      case 26:
        refused = readRefused(reader, readEnd(reader))
        registered = heartbeat = undefined
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { registered, heartbeat, refused }
}
export const ControllerMessage: Codec<ControllerMessage, ControllerMessageInput> = codec({ size: sizeControllerMessage, write: writeControllerMessage, read: readControllerMessage })

export interface Registered {
  readonly brokerEpoch: number
}
export interface RegisteredInput {
  readonly brokerEpoch?: number | undefined
}
function sizeRegistered(message: RegisteredInput): number {
  let size = 0
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) size += 1 + sizeSint64(message.brokerEpoch)
  return size
}
function writeRegistered(message: RegisteredInput, writer: WireWriter): void {
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) {
    writer.uint32(8).sint64(message.brokerEpoch)
  }
}
function readRegistered(reader: Reader, end: number): Registered {
  let brokerEpoch = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        brokerEpoch = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { brokerEpoch }
}
export const Registered: Codec<Registered, RegisteredInput> = codec({ size: sizeRegistered, write: writeRegistered, read: readRegistered })

export interface HeartbeatReply {
  readonly fenced: boolean
  /** The controlled shutdown is complete: the broker has no leaderships left and may stop. */
  readonly mayShutDown: boolean
  /** The controller's clock in milliseconds since 1970, so that brokers can warn about clock skew. 0 if not sent. */
  readonly wallMs: number
}
export interface HeartbeatReplyInput {
  readonly fenced?: boolean | undefined
  readonly mayShutDown?: boolean | undefined
  readonly wallMs?: number | undefined
}
function sizeHeartbeatReply(message: HeartbeatReplyInput): number {
  let size = 0
  if (message.fenced !== undefined && message.fenced !== false) size += 1 + 1
  if (message.mayShutDown !== undefined && message.mayShutDown !== false) size += 1 + 1
  if (message.wallMs !== undefined && message.wallMs !== 0) size += 1 + sizeSint64(message.wallMs)
  return size
}
function writeHeartbeatReply(message: HeartbeatReplyInput, writer: WireWriter): void {
  if (message.fenced !== undefined && message.fenced !== false) {
    writer.uint32(8).bool(message.fenced)
  }
  if (message.mayShutDown !== undefined && message.mayShutDown !== false) {
    writer.uint32(16).bool(message.mayShutDown)
  }
  if (message.wallMs !== undefined && message.wallMs !== 0) {
    writer.uint32(24).sint64(message.wallMs)
  }
}
function readHeartbeatReply(reader: Reader, end: number): HeartbeatReply {
  let fenced = false
  let mayShutDown = false
  let wallMs = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        fenced = reader.bool()
        break
      case 16:
        mayShutDown = reader.bool()
        break
      case 24:
        wallMs = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { fenced, mayShutDown, wallMs }
}
export const HeartbeatReply: Codec<HeartbeatReply, HeartbeatReplyInput> = codec({ size: sizeHeartbeatReply, write: writeHeartbeatReply, read: readHeartbeatReply })

/** The session ends after this message. */
export interface Refused {
  readonly errorCode: number
  readonly errorMessage: string
  /** The active controller, or -1 if unknown. */
  readonly leaderId: number
}
export interface RefusedInput {
  readonly errorCode?: number | undefined
  readonly errorMessage?: string | undefined
  readonly leaderId?: number | undefined
}
function sizeRefused(message: RefusedInput): number {
  let size = 0
  if (message.errorCode !== undefined && message.errorCode !== 0) size += 1 + sizeInt32(message.errorCode)
  if (message.errorMessage !== undefined && message.errorMessage !== '') size += 1 + sizeString(message.errorMessage)
  if (message.leaderId !== undefined && message.leaderId !== 0) size += 1 + sizeSint32(message.leaderId)
  return size
}
function writeRefused(message: RefusedInput, writer: WireWriter): void {
  if (message.errorCode !== undefined && message.errorCode !== 0) {
    writer.uint32(8).int32(message.errorCode)
  }
  if (message.errorMessage !== undefined && message.errorMessage !== '') {
    writer.uint32(18).string(message.errorMessage)
  }
  if (message.leaderId !== undefined && message.leaderId !== 0) {
    writer.uint32(24).sint32(message.leaderId)
  }
}
function readRefused(reader: Reader, end: number): Refused {
  let errorCode = 0
  let errorMessage = ''
  let leaderId = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        errorCode = reader.int32()
        break
      case 18:
        errorMessage = reader.string()
        break
      case 24:
        leaderId = reader.sint32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { errorCode, errorMessage, leaderId }
}
export const Refused: Codec<Refused, RefusedInput> = codec({ size: sizeRefused, write: writeRefused, read: readRefused })

export interface CallRequest {
  readonly alterPartition: AlterPartitionRequest | undefined
  readonly allocateProducerIds: AllocateProducerIdsRequest | undefined
  /** An unmodified admin request from a Kafka client, for the active controller. */
  readonly forward: ForwardRequest | undefined
  readonly peerDown: PeerDownRequest | undefined
  /** Served by every node, active or not, even before its Raft member has started. */
  readonly quorumState: QuorumStateRequest | undefined
  readonly joinQuorum: JoinQuorumRequest | undefined
  /** Served by every broker, whether or not it is the active controller. */
  readonly brokerRequest: BrokerRequest | undefined
  /** The response contains only the error code. */
  readonly tierChange: TierChangeRequest | undefined
  /** Served by every broker. */
  readonly misplacedState: MisplacedStateRequest | undefined
  /** Served by every broker. */
  readonly offsetLookups: OffsetLookupsRequest | undefined
  /** Served by every broker. */
  readonly keptEnds: KeptEndsRequest | undefined
  readonly linkChange: LinkChangeRequest | undefined
  /** The response contains only the error code. */
  readonly sessionChange: SessionChangeRequest | undefined
  /**
   * The next two fields are set for changes that no epoch protects from a late duplicate. The active controller
   * responds with NOT_CONTROLLER to another term, or to a lower `given_up` than it has seen from the same process.
   * A term of 0, as from release 0.3.0, is not checked.
   */
  readonly term: number
  /** How many attempts the sending process has stopped waiting for. */
  readonly givenUp: number
}
export interface CallRequestInput {
  readonly alterPartition?: AlterPartitionRequestInput | undefined
  readonly allocateProducerIds?: AllocateProducerIdsRequestInput | undefined
  readonly forward?: ForwardRequestInput | undefined
  readonly peerDown?: PeerDownRequestInput | undefined
  readonly quorumState?: QuorumStateRequestInput | undefined
  readonly joinQuorum?: JoinQuorumRequestInput | undefined
  readonly brokerRequest?: BrokerRequestInput | undefined
  readonly tierChange?: TierChangeRequestInput | undefined
  readonly misplacedState?: MisplacedStateRequestInput | undefined
  readonly offsetLookups?: OffsetLookupsRequestInput | undefined
  readonly keptEnds?: KeptEndsRequestInput | undefined
  readonly linkChange?: LinkChangeRequestInput | undefined
  readonly sessionChange?: SessionChangeRequestInput | undefined
  readonly term?: number | undefined
  readonly givenUp?: number | undefined
}
function sizeCallRequest(message: CallRequestInput): number {
  let size = 0
  if (message.alterPartition !== undefined) size += 1 + sizeNested(sizeAlterPartitionRequest(message.alterPartition))
  if (message.allocateProducerIds !== undefined) size += 1 + sizeNested(sizeAllocateProducerIdsRequest(message.allocateProducerIds))
  if (message.forward !== undefined) size += 1 + sizeNested(sizeForwardRequest(message.forward))
  if (message.peerDown !== undefined) size += 1 + sizeNested(sizePeerDownRequest(message.peerDown))
  if (message.quorumState !== undefined) size += 1 + sizeNested(sizeQuorumStateRequest(message.quorumState))
  if (message.joinQuorum !== undefined) size += 1 + sizeNested(sizeJoinQuorumRequest(message.joinQuorum))
  if (message.brokerRequest !== undefined) size += 1 + sizeNested(sizeBrokerRequest(message.brokerRequest))
  if (message.tierChange !== undefined) size += 1 + sizeNested(sizeTierChangeRequest(message.tierChange))
  if (message.misplacedState !== undefined) size += 2 + sizeNested(sizeMisplacedStateRequest(message.misplacedState))
  if (message.offsetLookups !== undefined) size += 2 + sizeNested(sizeOffsetLookupsRequest(message.offsetLookups))
  if (message.keptEnds !== undefined) size += 2 + sizeNested(sizeKeptEndsRequest(message.keptEnds))
  if (message.linkChange !== undefined) size += 2 + sizeNested(sizeLinkChangeRequest(message.linkChange))
  if (message.sessionChange !== undefined) size += 2 + sizeNested(sizeSessionChangeRequest(message.sessionChange))
  if (message.term !== undefined && message.term !== 0) size += 2 + sizeSint64(message.term)
  if (message.givenUp !== undefined && message.givenUp !== 0) size += 2 + sizeSint64(message.givenUp)
  return size
}
function writeCallRequest(message: CallRequestInput, writer: WireWriter): void {
  if (message.alterPartition !== undefined) {
    writer.uint32(10).uint32(sizeAlterPartitionRequest(message.alterPartition))
    writeAlterPartitionRequest(message.alterPartition, writer)
  }
  if (message.allocateProducerIds !== undefined) {
    writer.uint32(18).uint32(sizeAllocateProducerIdsRequest(message.allocateProducerIds))
    writeAllocateProducerIdsRequest(message.allocateProducerIds, writer)
  }
  if (message.forward !== undefined) {
    writer.uint32(26).uint32(sizeForwardRequest(message.forward))
    writeForwardRequest(message.forward, writer)
  }
  if (message.peerDown !== undefined) {
    writer.uint32(34).uint32(sizePeerDownRequest(message.peerDown))
    writePeerDownRequest(message.peerDown, writer)
  }
  if (message.quorumState !== undefined) {
    writer.uint32(42).uint32(sizeQuorumStateRequest(message.quorumState))
    writeQuorumStateRequest(message.quorumState, writer)
  }
  if (message.joinQuorum !== undefined) {
    writer.uint32(50).uint32(sizeJoinQuorumRequest(message.joinQuorum))
    writeJoinQuorumRequest(message.joinQuorum, writer)
  }
  if (message.brokerRequest !== undefined) {
    writer.uint32(58).uint32(sizeBrokerRequest(message.brokerRequest))
    writeBrokerRequest(message.brokerRequest, writer)
  }
  if (message.tierChange !== undefined) {
    writer.uint32(66).uint32(sizeTierChangeRequest(message.tierChange))
    writeTierChangeRequest(message.tierChange, writer)
  }
  if (message.misplacedState !== undefined) {
    writer.uint32(162).uint32(sizeMisplacedStateRequest(message.misplacedState))
    writeMisplacedStateRequest(message.misplacedState, writer)
  }
  if (message.offsetLookups !== undefined) {
    writer.uint32(170).uint32(sizeOffsetLookupsRequest(message.offsetLookups))
    writeOffsetLookupsRequest(message.offsetLookups, writer)
  }
  if (message.keptEnds !== undefined) {
    writer.uint32(178).uint32(sizeKeptEndsRequest(message.keptEnds))
    writeKeptEndsRequest(message.keptEnds, writer)
  }
  if (message.linkChange !== undefined) {
    writer.uint32(242).uint32(sizeLinkChangeRequest(message.linkChange))
    writeLinkChangeRequest(message.linkChange, writer)
  }
  if (message.sessionChange !== undefined) {
    writer.uint32(362).uint32(sizeSessionChangeRequest(message.sessionChange))
    writeSessionChangeRequest(message.sessionChange, writer)
  }
  if (message.term !== undefined && message.term !== 0) {
    writer.uint32(368).sint64(message.term)
  }
  if (message.givenUp !== undefined && message.givenUp !== 0) {
    writer.uint32(376).sint64(message.givenUp)
  }
}
function readCallRequest(reader: Reader, end: number): CallRequest {
  let alterPartition: AlterPartitionRequest | undefined
  let allocateProducerIds: AllocateProducerIdsRequest | undefined
  let forward: ForwardRequest | undefined
  let peerDown: PeerDownRequest | undefined
  let quorumState: QuorumStateRequest | undefined
  let joinQuorum: JoinQuorumRequest | undefined
  let brokerRequest: BrokerRequest | undefined
  let tierChange: TierChangeRequest | undefined
  let misplacedState: MisplacedStateRequest | undefined
  let offsetLookups: OffsetLookupsRequest | undefined
  let keptEnds: KeptEndsRequest | undefined
  let linkChange: LinkChangeRequest | undefined
  let sessionChange: SessionChangeRequest | undefined
  let term = 0
  let givenUp = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        alterPartition = readAlterPartitionRequest(reader, readEnd(reader))
        allocateProducerIds = forward = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 18:
        allocateProducerIds = readAllocateProducerIdsRequest(reader, readEnd(reader))
        alterPartition = forward = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 26:
        forward = readForwardRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 34:
        peerDown = readPeerDownRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 42:
        quorumState = readQuorumStateRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 50:
        joinQuorum = readJoinQuorumRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 58:
        brokerRequest = readBrokerRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = joinQuorum = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 66:
        tierChange = readTierChangeRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = joinQuorum = brokerRequest = misplacedState = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 162:
        misplacedState = readMisplacedStateRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = offsetLookups = keptEnds = linkChange = sessionChange = undefined
        break
      case 170:
        offsetLookups = readOffsetLookupsRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = keptEnds = linkChange = sessionChange = undefined
        break
      case 178:
        keptEnds = readKeptEndsRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = linkChange = sessionChange = undefined
        break
      case 242:
        linkChange = readLinkChangeRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = sessionChange = undefined
        break
      case 362:
        sessionChange = readSessionChangeRequest(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = peerDown = quorumState = joinQuorum = brokerRequest = tierChange = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 368:
        term = readSint64(reader)
        break
      case 376:
        givenUp = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { alterPartition, allocateProducerIds, forward, peerDown, quorumState, joinQuorum, brokerRequest, tierChange, misplacedState, offsetLookups, keptEnds, linkChange, sessionChange, term, givenUp }
}
export const CallRequest: Codec<CallRequest, CallRequestInput> = codec({ size: sizeCallRequest, write: writeCallRequest, read: readCallRequest })

export interface CallResponse {
  /** Kafka error code for the entire call, or 0. After NOT_CONTROLLER (41), retry with leader_id. */
  readonly errorCode: number
  readonly errorMessage: string
  readonly leaderId: number
  /** The term of the active controller, if it refused an outdated attempt. */
  readonly term: number
  readonly alterPartition: AlterPartitionResponse | undefined
  readonly allocateProducerIds: AllocateProducerIdsResponse | undefined
  readonly forward: ForwardResponse | undefined
  readonly quorumState: QuorumStateResponse | undefined
  readonly joinQuorum: JoinQuorumResponse | undefined
  readonly peerDown: PeerDownResponse | undefined
  readonly brokerResponse: BrokerResponse | undefined
  readonly misplacedState: MisplacedStateResponse | undefined
  readonly offsetLookups: OffsetLookupsResponse | undefined
  readonly keptEnds: KeptEndsResponse | undefined
  readonly linkChange: LinkChangeResponse | undefined
}
export interface CallResponseInput {
  readonly errorCode?: number | undefined
  readonly errorMessage?: string | undefined
  readonly leaderId?: number | undefined
  readonly term?: number | undefined
  readonly alterPartition?: AlterPartitionResponseInput | undefined
  readonly allocateProducerIds?: AllocateProducerIdsResponseInput | undefined
  readonly forward?: ForwardResponseInput | undefined
  readonly quorumState?: QuorumStateResponseInput | undefined
  readonly joinQuorum?: JoinQuorumResponseInput | undefined
  readonly peerDown?: PeerDownResponseInput | undefined
  readonly brokerResponse?: BrokerResponseInput | undefined
  readonly misplacedState?: MisplacedStateResponseInput | undefined
  readonly offsetLookups?: OffsetLookupsResponseInput | undefined
  readonly keptEnds?: KeptEndsResponseInput | undefined
  readonly linkChange?: LinkChangeResponseInput | undefined
}
function sizeCallResponse(message: CallResponseInput): number {
  let size = 0
  if (message.errorCode !== undefined && message.errorCode !== 0) size += 1 + sizeInt32(message.errorCode)
  if (message.errorMessage !== undefined && message.errorMessage !== '') size += 1 + sizeString(message.errorMessage)
  if (message.leaderId !== undefined && message.leaderId !== 0) size += 1 + sizeSint32(message.leaderId)
  if (message.term !== undefined && message.term !== 0) size += 2 + sizeSint64(message.term)
  if (message.alterPartition !== undefined) size += 1 + sizeNested(sizeAlterPartitionResponse(message.alterPartition))
  if (message.allocateProducerIds !== undefined) size += 1 + sizeNested(sizeAllocateProducerIdsResponse(message.allocateProducerIds))
  if (message.forward !== undefined) size += 1 + sizeNested(sizeForwardResponse(message.forward))
  if (message.quorumState !== undefined) size += 1 + sizeNested(sizeQuorumStateResponse(message.quorumState))
  if (message.joinQuorum !== undefined) size += 1 + sizeNested(sizeJoinQuorumResponse(message.joinQuorum))
  if (message.peerDown !== undefined) size += 1 + sizeNested(sizePeerDownResponse(message.peerDown))
  if (message.brokerResponse !== undefined) size += 1 + sizeNested(sizeBrokerResponse(message.brokerResponse))
  if (message.misplacedState !== undefined) size += 2 + sizeNested(sizeMisplacedStateResponse(message.misplacedState))
  if (message.offsetLookups !== undefined) size += 2 + sizeNested(sizeOffsetLookupsResponse(message.offsetLookups))
  if (message.keptEnds !== undefined) size += 2 + sizeNested(sizeKeptEndsResponse(message.keptEnds))
  if (message.linkChange !== undefined) size += 2 + sizeNested(sizeLinkChangeResponse(message.linkChange))
  return size
}
function writeCallResponse(message: CallResponseInput, writer: WireWriter): void {
  if (message.errorCode !== undefined && message.errorCode !== 0) {
    writer.uint32(8).int32(message.errorCode)
  }
  if (message.errorMessage !== undefined && message.errorMessage !== '') {
    writer.uint32(18).string(message.errorMessage)
  }
  if (message.leaderId !== undefined && message.leaderId !== 0) {
    writer.uint32(24).sint32(message.leaderId)
  }
  if (message.term !== undefined && message.term !== 0) {
    writer.uint32(368).sint64(message.term)
  }
  if (message.alterPartition !== undefined) {
    writer.uint32(34).uint32(sizeAlterPartitionResponse(message.alterPartition))
    writeAlterPartitionResponse(message.alterPartition, writer)
  }
  if (message.allocateProducerIds !== undefined) {
    writer.uint32(42).uint32(sizeAllocateProducerIdsResponse(message.allocateProducerIds))
    writeAllocateProducerIdsResponse(message.allocateProducerIds, writer)
  }
  if (message.forward !== undefined) {
    writer.uint32(50).uint32(sizeForwardResponse(message.forward))
    writeForwardResponse(message.forward, writer)
  }
  if (message.quorumState !== undefined) {
    writer.uint32(58).uint32(sizeQuorumStateResponse(message.quorumState))
    writeQuorumStateResponse(message.quorumState, writer)
  }
  if (message.joinQuorum !== undefined) {
    writer.uint32(66).uint32(sizeJoinQuorumResponse(message.joinQuorum))
    writeJoinQuorumResponse(message.joinQuorum, writer)
  }
  if (message.peerDown !== undefined) {
    writer.uint32(74).uint32(sizePeerDownResponse(message.peerDown))
    writePeerDownResponse(message.peerDown, writer)
  }
  if (message.brokerResponse !== undefined) {
    writer.uint32(82).uint32(sizeBrokerResponse(message.brokerResponse))
    writeBrokerResponse(message.brokerResponse, writer)
  }
  if (message.misplacedState !== undefined) {
    writer.uint32(162).uint32(sizeMisplacedStateResponse(message.misplacedState))
    writeMisplacedStateResponse(message.misplacedState, writer)
  }
  if (message.offsetLookups !== undefined) {
    writer.uint32(170).uint32(sizeOffsetLookupsResponse(message.offsetLookups))
    writeOffsetLookupsResponse(message.offsetLookups, writer)
  }
  if (message.keptEnds !== undefined) {
    writer.uint32(178).uint32(sizeKeptEndsResponse(message.keptEnds))
    writeKeptEndsResponse(message.keptEnds, writer)
  }
  if (message.linkChange !== undefined) {
    writer.uint32(242).uint32(sizeLinkChangeResponse(message.linkChange))
    writeLinkChangeResponse(message.linkChange, writer)
  }
}
function readCallResponse(reader: Reader, end: number): CallResponse {
  let errorCode = 0
  let errorMessage = ''
  let leaderId = 0
  let term = 0
  let alterPartition: AlterPartitionResponse | undefined
  let allocateProducerIds: AllocateProducerIdsResponse | undefined
  let forward: ForwardResponse | undefined
  let quorumState: QuorumStateResponse | undefined
  let joinQuorum: JoinQuorumResponse | undefined
  let peerDown: PeerDownResponse | undefined
  let brokerResponse: BrokerResponse | undefined
  let misplacedState: MisplacedStateResponse | undefined
  let offsetLookups: OffsetLookupsResponse | undefined
  let keptEnds: KeptEndsResponse | undefined
  let linkChange: LinkChangeResponse | undefined
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        errorCode = reader.int32()
        break
      case 18:
        errorMessage = reader.string()
        break
      case 24:
        leaderId = reader.sint32()
        break
      case 368:
        term = readSint64(reader)
        break
      case 34:
        alterPartition = readAlterPartitionResponse(reader, readEnd(reader))
        allocateProducerIds = forward = quorumState = joinQuorum = peerDown = brokerResponse = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 42:
        allocateProducerIds = readAllocateProducerIdsResponse(reader, readEnd(reader))
        alterPartition = forward = quorumState = joinQuorum = peerDown = brokerResponse = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 50:
        forward = readForwardResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = quorumState = joinQuorum = peerDown = brokerResponse = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 58:
        quorumState = readQuorumStateResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = joinQuorum = peerDown = brokerResponse = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 66:
        joinQuorum = readJoinQuorumResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = peerDown = brokerResponse = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 74:
        peerDown = readPeerDownResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = joinQuorum = brokerResponse = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 82:
        brokerResponse = readBrokerResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = joinQuorum = peerDown = misplacedState = offsetLookups = keptEnds = linkChange = undefined
        break
      case 162:
        misplacedState = readMisplacedStateResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = joinQuorum = peerDown = brokerResponse = offsetLookups = keptEnds = linkChange = undefined
        break
      case 170:
        offsetLookups = readOffsetLookupsResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = joinQuorum = peerDown = brokerResponse = misplacedState = keptEnds = linkChange = undefined
        break
      case 178:
        keptEnds = readKeptEndsResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = joinQuorum = peerDown = brokerResponse = misplacedState = offsetLookups = linkChange = undefined
        break
      case 242:
        linkChange = readLinkChangeResponse(reader, readEnd(reader))
        alterPartition = allocateProducerIds = forward = quorumState = joinQuorum = peerDown = brokerResponse = misplacedState = offsetLookups = keptEnds = undefined
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { errorCode, errorMessage, leaderId, term, alterPartition, allocateProducerIds, forward, quorumState, joinQuorum, peerDown, brokerResponse, misplacedState, offsetLookups, keptEnds, linkChange }
}
export const CallResponse: Codec<CallResponse, CallResponseInput> = codec({ size: sizeCallResponse, write: writeCallResponse, read: readCallResponse })

/**
 * A leader requests an ISR change, or a replica asks to be withdrawn because its log is damaged. The broker epochs
 * prevent a replica that has since restarted from joining the ISR (KIP-903).
 */
export interface AlterPartitionRequest {
  readonly brokerId: number
  readonly brokerEpoch: number
  readonly partitions: readonly PartitionChange[]
}
export interface AlterPartitionRequestInput {
  readonly brokerId?: number | undefined
  readonly brokerEpoch?: number | undefined
  readonly partitions?: readonly PartitionChangeInput[] | undefined
}
function sizeAlterPartitionRequest(message: AlterPartitionRequestInput): number {
  let size = 0
  if (message.brokerId !== undefined && message.brokerId !== 0) size += 1 + sizeInt32(message.brokerId)
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) size += 1 + sizeSint64(message.brokerEpoch)
  for (const one of message.partitions ?? []) size += 1 + sizeNested(sizePartitionChange(one))
  return size
}
function writeAlterPartitionRequest(message: AlterPartitionRequestInput, writer: WireWriter): void {
  if (message.brokerId !== undefined && message.brokerId !== 0) {
    writer.uint32(8).int32(message.brokerId)
  }
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) {
    writer.uint32(16).sint64(message.brokerEpoch)
  }
  for (const one of message.partitions ?? []) {
    writer.uint32(26).uint32(sizePartitionChange(one))
    writePartitionChange(one, writer)
  }
}
function readAlterPartitionRequest(reader: Reader, end: number): AlterPartitionRequest {
  let brokerId = 0
  let brokerEpoch = 0
  const partitions: PartitionChange[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        brokerId = reader.int32()
        break
      case 16:
        brokerEpoch = readSint64(reader)
        break
      case 26:
        partitions.push(readPartitionChange(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { brokerId, brokerEpoch, partitions }
}
export const AlterPartitionRequest: Codec<AlterPartitionRequest, AlterPartitionRequestInput> = codec({ size: sizeAlterPartitionRequest, write: writeAlterPartitionRequest, read: readAlterPartitionRequest })

export interface PartitionChange {
  readonly topicId: string
  readonly partition: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  /** The requested members. Empty for a withdrawal. */
  readonly isr: readonly IsrMember[]
  /** The sender's own replica is unusable, and must not lead until it has caught up with another leader. */
  readonly withdraw: boolean
  /** The sender is the leader and its log dir is low on space, so another in-sync replica should lead. */
  readonly handOver: boolean
  /** The sender is the leader and needs at least this leader epoch, or 0 for any. */
  readonly leaderEpochMin: number
}
export interface PartitionChangeInput {
  readonly topicId?: string | undefined
  readonly partition?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly partitionEpoch?: number | undefined
  readonly isr?: readonly IsrMemberInput[] | undefined
  readonly withdraw?: boolean | undefined
  readonly handOver?: boolean | undefined
  readonly leaderEpochMin?: number | undefined
}
function sizePartitionChange(message: PartitionChangeInput): number {
  let size = 0
  if (message.topicId !== undefined && message.topicId !== '') size += 1 + sizeString(message.topicId)
  if (message.partition !== undefined && message.partition !== 0) size += 1 + sizeInt32(message.partition)
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) size += 1 + sizeSint32(message.leaderEpoch)
  if (message.partitionEpoch !== undefined && message.partitionEpoch !== 0) size += 1 + sizeSint32(message.partitionEpoch)
  for (const one of message.isr ?? []) size += 1 + sizeNested(sizeIsrMember(one))
  if (message.withdraw !== undefined && message.withdraw !== false) size += 1 + 1
  if (message.handOver !== undefined && message.handOver !== false) size += 1 + 1
  if (message.leaderEpochMin !== undefined && message.leaderEpochMin !== 0) size += 2 + sizeSint32(message.leaderEpochMin)
  return size
}
function writePartitionChange(message: PartitionChangeInput, writer: WireWriter): void {
  if (message.topicId !== undefined && message.topicId !== '') {
    writer.uint32(10).string(message.topicId)
  }
  if (message.partition !== undefined && message.partition !== 0) {
    writer.uint32(16).int32(message.partition)
  }
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) {
    writer.uint32(24).sint32(message.leaderEpoch)
  }
  if (message.partitionEpoch !== undefined && message.partitionEpoch !== 0) {
    writer.uint32(32).sint32(message.partitionEpoch)
  }
  for (const one of message.isr ?? []) {
    writer.uint32(42).uint32(sizeIsrMember(one))
    writeIsrMember(one, writer)
  }
  if (message.withdraw !== undefined && message.withdraw !== false) {
    writer.uint32(48).bool(message.withdraw)
  }
  if (message.handOver !== undefined && message.handOver !== false) {
    writer.uint32(56).bool(message.handOver)
  }
  if (message.leaderEpochMin !== undefined && message.leaderEpochMin !== 0) {
    writer.uint32(160).sint32(message.leaderEpochMin)
  }
}
function readPartitionChange(reader: Reader, end: number): PartitionChange {
  let topicId = ''
  let partition = 0
  let leaderEpoch = 0
  let partitionEpoch = 0
  const isr: IsrMember[] = []
  let withdraw = false
  let handOver = false
  let leaderEpochMin = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        topicId = reader.string()
        break
      case 16:
        partition = reader.int32()
        break
      case 24:
        leaderEpoch = reader.sint32()
        break
      case 32:
        partitionEpoch = reader.sint32()
        break
      case 42:
        isr.push(readIsrMember(reader, readEnd(reader)))
        break
      case 48:
        withdraw = reader.bool()
        break
      case 56:
        handOver = reader.bool()
        break
      case 160:
        leaderEpochMin = reader.sint32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { topicId, partition, leaderEpoch, partitionEpoch, isr, withdraw, handOver, leaderEpochMin }
}
export const PartitionChange: Codec<PartitionChange, PartitionChangeInput> = codec({ size: sizePartitionChange, write: writePartitionChange, read: readPartitionChange })

export interface IsrMember {
  readonly brokerId: number
  readonly brokerEpoch: number
}
export interface IsrMemberInput {
  readonly brokerId?: number | undefined
  readonly brokerEpoch?: number | undefined
}
function sizeIsrMember(message: IsrMemberInput): number {
  let size = 0
  if (message.brokerId !== undefined && message.brokerId !== 0) size += 1 + sizeInt32(message.brokerId)
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) size += 1 + sizeSint64(message.brokerEpoch)
  return size
}
function writeIsrMember(message: IsrMemberInput, writer: WireWriter): void {
  if (message.brokerId !== undefined && message.brokerId !== 0) {
    writer.uint32(8).int32(message.brokerId)
  }
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) {
    writer.uint32(16).sint64(message.brokerEpoch)
  }
}
function readIsrMember(reader: Reader, end: number): IsrMember {
  let brokerId = 0
  let brokerEpoch = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        brokerId = reader.int32()
        break
      case 16:
        brokerEpoch = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { brokerId, brokerEpoch }
}
export const IsrMember: Codec<IsrMember, IsrMemberInput> = codec({ size: sizeIsrMember, write: writeIsrMember, read: readIsrMember })

export interface AlterPartitionResponse {
  readonly partitions: readonly PartitionChangeResult[]
}
export interface AlterPartitionResponseInput {
  readonly partitions?: readonly PartitionChangeResultInput[] | undefined
}
function sizeAlterPartitionResponse(message: AlterPartitionResponseInput): number {
  let size = 0
  for (const one of message.partitions ?? []) size += 1 + sizeNested(sizePartitionChangeResult(one))
  return size
}
function writeAlterPartitionResponse(message: AlterPartitionResponseInput, writer: WireWriter): void {
  for (const one of message.partitions ?? []) {
    writer.uint32(10).uint32(sizePartitionChangeResult(one))
    writePartitionChangeResult(one, writer)
  }
}
function readAlterPartitionResponse(reader: Reader, end: number): AlterPartitionResponse {
  const partitions: PartitionChangeResult[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        partitions.push(readPartitionChangeResult(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { partitions }
}
export const AlterPartitionResponse: Codec<AlterPartitionResponse, AlterPartitionResponseInput> = codec({ size: sizeAlterPartitionResponse, write: writeAlterPartitionResponse, read: readAlterPartitionResponse })

export interface PartitionChangeResult {
  readonly topicId: string
  readonly partition: number
  readonly errorCode: number
  readonly leader: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly isr: readonly number[]
  /** The eligible leader replicas. */
  readonly elr: readonly number[]
}
export interface PartitionChangeResultInput {
  readonly topicId?: string | undefined
  readonly partition?: number | undefined
  readonly errorCode?: number | undefined
  readonly leader?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly partitionEpoch?: number | undefined
  readonly isr?: readonly number[] | undefined
  readonly elr?: readonly number[] | undefined
}
function sizePartitionChangeResult(message: PartitionChangeResultInput): number {
  let size = 0
  if (message.topicId !== undefined && message.topicId !== '') size += 1 + sizeString(message.topicId)
  if (message.partition !== undefined && message.partition !== 0) size += 1 + sizeInt32(message.partition)
  if (message.errorCode !== undefined && message.errorCode !== 0) size += 1 + sizeInt32(message.errorCode)
  if (message.leader !== undefined && message.leader !== 0) size += 1 + sizeSint32(message.leader)
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) size += 1 + sizeSint32(message.leaderEpoch)
  if (message.partitionEpoch !== undefined && message.partitionEpoch !== 0) size += 1 + sizeSint32(message.partitionEpoch)
  if (message.isr !== undefined && message.isr.length > 0) size += 1 + sizeNested(sizePacked(message.isr, sizeInt32))
  if (message.elr !== undefined && message.elr.length > 0) size += 1 + sizeNested(sizePacked(message.elr, sizeInt32))
  return size
}
function writePartitionChangeResult(message: PartitionChangeResultInput, writer: WireWriter): void {
  if (message.topicId !== undefined && message.topicId !== '') {
    writer.uint32(10).string(message.topicId)
  }
  if (message.partition !== undefined && message.partition !== 0) {
    writer.uint32(16).int32(message.partition)
  }
  if (message.errorCode !== undefined && message.errorCode !== 0) {
    writer.uint32(24).int32(message.errorCode)
  }
  if (message.leader !== undefined && message.leader !== 0) {
    writer.uint32(32).sint32(message.leader)
  }
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) {
    writer.uint32(40).sint32(message.leaderEpoch)
  }
  if (message.partitionEpoch !== undefined && message.partitionEpoch !== 0) {
    writer.uint32(48).sint32(message.partitionEpoch)
  }
  if (message.isr !== undefined && message.isr.length > 0) {
    writer.uint32(58).uint32(sizePacked(message.isr, sizeInt32))
    for (const one of message.isr) writer.int32(one)
  }
  if (message.elr !== undefined && message.elr.length > 0) {
    writer.uint32(66).uint32(sizePacked(message.elr, sizeInt32))
    for (const one of message.elr) writer.int32(one)
  }
}
function readPartitionChangeResult(reader: Reader, end: number): PartitionChangeResult {
  let topicId = ''
  let partition = 0
  let errorCode = 0
  let leader = 0
  let leaderEpoch = 0
  let partitionEpoch = 0
  const isr: number[] = []
  const elr: number[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        topicId = reader.string()
        break
      case 16:
        partition = reader.int32()
        break
      case 24:
        errorCode = reader.int32()
        break
      case 32:
        leader = reader.sint32()
        break
      case 40:
        leaderEpoch = reader.sint32()
        break
      case 48:
        partitionEpoch = reader.sint32()
        break
      case 56:
        isr.push(reader.int32())
        break
      case 58:
        for (const stop = readEnd(reader); reader.pos < stop; ) isr.push(reader.int32())
        break
      case 64:
        elr.push(reader.int32())
        break
      case 66:
        for (const stop = readEnd(reader); reader.pos < stop; ) elr.push(reader.int32())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { topicId, partition, errorCode, leader, leaderEpoch, partitionEpoch, isr, elr }
}
export const PartitionChangeResult: Codec<PartitionChangeResult, PartitionChangeResultInput> = codec({ size: sizePartitionChangeResult, write: writePartitionChangeResult, read: readPartitionChangeResult })

export interface AllocateProducerIdsRequest {
  readonly brokerId: number
  readonly brokerEpoch: number
}
export interface AllocateProducerIdsRequestInput {
  readonly brokerId?: number | undefined
  readonly brokerEpoch?: number | undefined
}
function sizeAllocateProducerIdsRequest(message: AllocateProducerIdsRequestInput): number {
  let size = 0
  if (message.brokerId !== undefined && message.brokerId !== 0) size += 1 + sizeInt32(message.brokerId)
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) size += 1 + sizeSint64(message.brokerEpoch)
  return size
}
function writeAllocateProducerIdsRequest(message: AllocateProducerIdsRequestInput, writer: WireWriter): void {
  if (message.brokerId !== undefined && message.brokerId !== 0) {
    writer.uint32(8).int32(message.brokerId)
  }
  if (message.brokerEpoch !== undefined && message.brokerEpoch !== 0) {
    writer.uint32(16).sint64(message.brokerEpoch)
  }
}
function readAllocateProducerIdsRequest(reader: Reader, end: number): AllocateProducerIdsRequest {
  let brokerId = 0
  let brokerEpoch = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        brokerId = reader.int32()
        break
      case 16:
        brokerEpoch = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { brokerId, brokerEpoch }
}
export const AllocateProducerIdsRequest: Codec<AllocateProducerIdsRequest, AllocateProducerIdsRequestInput> = codec({ size: sizeAllocateProducerIdsRequest, write: writeAllocateProducerIdsRequest, read: readAllocateProducerIdsRequest })

export interface AllocateProducerIdsResponse {
  readonly firstId: number
  readonly count: number
}
export interface AllocateProducerIdsResponseInput {
  readonly firstId?: number | undefined
  readonly count?: number | undefined
}
function sizeAllocateProducerIdsResponse(message: AllocateProducerIdsResponseInput): number {
  let size = 0
  if (message.firstId !== undefined && message.firstId !== 0) size += 1 + sizeSint64(message.firstId)
  if (message.count !== undefined && message.count !== 0) size += 1 + sizeInt32(message.count)
  return size
}
function writeAllocateProducerIdsResponse(message: AllocateProducerIdsResponseInput, writer: WireWriter): void {
  if (message.firstId !== undefined && message.firstId !== 0) {
    writer.uint32(8).sint64(message.firstId)
  }
  if (message.count !== undefined && message.count !== 0) {
    writer.uint32(16).int32(message.count)
  }
}
function readAllocateProducerIdsResponse(reader: Reader, end: number): AllocateProducerIdsResponse {
  let firstId = 0
  let count = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        firstId = readSint64(reader)
        break
      case 16:
        count = reader.int32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { firstId, count }
}
export const AllocateProducerIdsResponse: Codec<AllocateProducerIdsResponse, AllocateProducerIdsResponseInput> = codec({ size: sizeAllocateProducerIdsResponse, write: writeAllocateProducerIdsResponse, read: readAllocateProducerIdsResponse })

/** Changes a link or its mirrors. */
export interface LinkChangeRequest {
  /** A LinkChange. */
  readonly json: string
}
export interface LinkChangeRequestInput {
  readonly json?: string | undefined
}
function sizeLinkChangeRequest(message: LinkChangeRequestInput): number {
  let size = 0
  if (message.json !== undefined && message.json !== '') size += 1 + sizeString(message.json)
  return size
}
function writeLinkChangeRequest(message: LinkChangeRequestInput, writer: WireWriter): void {
  if (message.json !== undefined && message.json !== '') {
    writer.uint32(10).string(message.json)
  }
}
function readLinkChangeRequest(reader: Reader, end: number): LinkChangeRequest {
  let json = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        json = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { json }
}
export const LinkChangeRequest: Codec<LinkChangeRequest, LinkChangeRequestInput> = codec({ size: sizeLinkChangeRequest, write: writeLinkChangeRequest, read: readLinkChangeRequest })

export interface LinkChangeResponse {
  /** A node has the change once it has applied the metadata log up to this index. */
  readonly index: number
}
export interface LinkChangeResponseInput {
  readonly index?: number | undefined
}
function sizeLinkChangeResponse(message: LinkChangeResponseInput): number {
  let size = 0
  if (message.index !== undefined && message.index !== 0) size += 1 + sizeSint64(message.index)
  return size
}
function writeLinkChangeResponse(message: LinkChangeResponseInput, writer: WireWriter): void {
  if (message.index !== undefined && message.index !== 0) {
    writer.uint32(8).sint64(message.index)
  }
}
function readLinkChangeResponse(reader: Reader, end: number): LinkChangeResponse {
  let index = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        index = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { index }
}
export const LinkChangeResponse: Codec<LinkChangeResponse, LinkChangeResponseInput> = codec({ size: sizeLinkChangeResponse, write: writeLinkChangeResponse, read: readLinkChangeResponse })

/** Opens or ends a console session. */
export interface SessionChangeRequest {
  /** A SessionChange. */
  readonly json: string
}
export interface SessionChangeRequestInput {
  readonly json?: string | undefined
}
function sizeSessionChangeRequest(message: SessionChangeRequestInput): number {
  let size = 0
  if (message.json !== undefined && message.json !== '') size += 1 + sizeString(message.json)
  return size
}
function writeSessionChangeRequest(message: SessionChangeRequestInput, writer: WireWriter): void {
  if (message.json !== undefined && message.json !== '') {
    writer.uint32(10).string(message.json)
  }
}
function readSessionChangeRequest(reader: Reader, end: number): SessionChangeRequest {
  let json = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        json = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { json }
}
export const SessionChangeRequest: Codec<SessionChangeRequest, SessionChangeRequestInput> = codec({ size: sizeSessionChangeRequest, write: writeSessionChangeRequest, read: readSessionChangeRequest })

/** A change to the state of a topic's objects in the bucket. */
export interface TierChangeRequest {
  /** A TierChange. Its fields are stored in the metadata unchanged. */
  readonly json: string
}
export interface TierChangeRequestInput {
  readonly json?: string | undefined
}
function sizeTierChangeRequest(message: TierChangeRequestInput): number {
  let size = 0
  if (message.json !== undefined && message.json !== '') size += 1 + sizeString(message.json)
  return size
}
function writeTierChangeRequest(message: TierChangeRequestInput, writer: WireWriter): void {
  if (message.json !== undefined && message.json !== '') {
    writer.uint32(10).string(message.json)
  }
}
function readTierChangeRequest(reader: Reader, end: number): TierChangeRequest {
  let json = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        json = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { json }
}
export const TierChangeRequest: Codec<TierChangeRequest, TierChangeRequestInput> = codec({ size: sizeTierChangeRequest, write: writeTierChangeRequest, read: readTierChangeRequest })

export interface ForwardRequest {
  readonly apiKey: number
  readonly apiVersion: number
  /** The request body, without its header. */
  readonly body: Buffer
  readonly principal: string
  readonly clientId: string
  /**
   * UUID of the request, which is the same for every retry so that the next controller can recognize its predecessor's
   * work. Empty if unknown.
   */
  readonly requestId: string
}
export interface ForwardRequestInput {
  readonly apiKey?: number | undefined
  readonly apiVersion?: number | undefined
  readonly body?: Uint8Array | undefined
  readonly principal?: string | undefined
  readonly clientId?: string | undefined
  readonly requestId?: string | undefined
}
function sizeForwardRequest(message: ForwardRequestInput): number {
  let size = 0
  if (message.apiKey !== undefined && message.apiKey !== 0) size += 1 + sizeInt32(message.apiKey)
  if (message.apiVersion !== undefined && message.apiVersion !== 0) size += 1 + sizeInt32(message.apiVersion)
  if (message.body !== undefined && message.body.length > 0) size += 1 + sizeBytes(message.body)
  if (message.principal !== undefined && message.principal !== '') size += 1 + sizeString(message.principal)
  if (message.clientId !== undefined && message.clientId !== '') size += 1 + sizeString(message.clientId)
  if (message.requestId !== undefined && message.requestId !== '') size += 1 + sizeString(message.requestId)
  return size
}
function writeForwardRequest(message: ForwardRequestInput, writer: WireWriter): void {
  if (message.apiKey !== undefined && message.apiKey !== 0) {
    writer.uint32(8).int32(message.apiKey)
  }
  if (message.apiVersion !== undefined && message.apiVersion !== 0) {
    writer.uint32(16).int32(message.apiVersion)
  }
  if (message.body !== undefined && message.body.length > 0) {
    writer.uint32(26).bytes(message.body)
  }
  if (message.principal !== undefined && message.principal !== '') {
    writer.uint32(34).string(message.principal)
  }
  if (message.clientId !== undefined && message.clientId !== '') {
    writer.uint32(42).string(message.clientId)
  }
  if (message.requestId !== undefined && message.requestId !== '') {
    writer.uint32(50).string(message.requestId)
  }
}
function readForwardRequest(reader: Reader, end: number): ForwardRequest {
  let apiKey = 0
  let apiVersion = 0
  let body: Buffer = noBytes
  let principal = ''
  let clientId = ''
  let requestId = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        apiKey = reader.int32()
        break
      case 16:
        apiVersion = reader.int32()
        break
      case 26:
        body = readBytes(reader)
        break
      case 34:
        principal = reader.string()
        break
      case 42:
        clientId = reader.string()
        break
      case 50:
        requestId = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { apiKey, apiVersion, body, principal, clientId, requestId }
}
export const ForwardRequest: Codec<ForwardRequest, ForwardRequestInput> = codec({ size: sizeForwardRequest, write: writeForwardRequest, read: readForwardRequest })

export interface ForwardResponse {
  /** The response body, without its header. */
  readonly body: Buffer
  /** A node has the change once it has applied the metadata log up to this index. 0 if unknown. */
  readonly index: number
}
export interface ForwardResponseInput {
  readonly body?: Uint8Array | undefined
  readonly index?: number | undefined
}
function sizeForwardResponse(message: ForwardResponseInput): number {
  let size = 0
  if (message.body !== undefined && message.body.length > 0) size += 1 + sizeBytes(message.body)
  if (message.index !== undefined && message.index !== 0) size += 1 + sizeSint64(message.index)
  return size
}
function writeForwardResponse(message: ForwardResponseInput, writer: WireWriter): void {
  if (message.body !== undefined && message.body.length > 0) {
    writer.uint32(10).bytes(message.body)
  }
  if (message.index !== undefined && message.index !== 0) {
    writer.uint32(16).sint64(message.index)
  }
}
function readForwardResponse(reader: Reader, end: number): ForwardResponse {
  let body: Buffer = noBytes
  let index = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        body = readBytes(reader)
        break
      case 16:
        index = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { body, index }
}
export const ForwardResponse: Codec<ForwardResponse, ForwardResponseInput> = codec({ size: sizeForwardResponse, write: writeForwardResponse, read: readForwardResponse })

/** A hint that the connection to `peer_id` broke. The controller probes that broker immediately. */
export interface PeerDownRequest {
  readonly reporterId: number
  readonly peerId: number
}
export interface PeerDownRequestInput {
  readonly reporterId?: number | undefined
  readonly peerId?: number | undefined
}
function sizePeerDownRequest(message: PeerDownRequestInput): number {
  let size = 0
  if (message.reporterId !== undefined && message.reporterId !== 0) size += 1 + sizeInt32(message.reporterId)
  if (message.peerId !== undefined && message.peerId !== 0) size += 1 + sizeInt32(message.peerId)
  return size
}
function writePeerDownRequest(message: PeerDownRequestInput, writer: WireWriter): void {
  if (message.reporterId !== undefined && message.reporterId !== 0) {
    writer.uint32(8).int32(message.reporterId)
  }
  if (message.peerId !== undefined && message.peerId !== 0) {
    writer.uint32(16).int32(message.peerId)
  }
}
function readPeerDownRequest(reader: Reader, end: number): PeerDownRequest {
  let reporterId = 0
  let peerId = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        reporterId = reader.int32()
        break
      case 16:
        peerId = reader.int32()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { reporterId, peerId }
}
export const PeerDownRequest: Codec<PeerDownRequest, PeerDownRequestInput> = codec({ size: sizePeerDownRequest, write: writePeerDownRequest, read: readPeerDownRequest })

export interface PeerDownResponse {
  /** The broker responded to the controller, so only the reporter cannot reach it. */
  readonly alive: boolean
}
export interface PeerDownResponseInput {
  readonly alive?: boolean | undefined
}
function sizePeerDownResponse(message: PeerDownResponseInput): number {
  let size = 0
  if (message.alive !== undefined && message.alive !== false) size += 1 + 1
  return size
}
function writePeerDownResponse(message: PeerDownResponseInput, writer: WireWriter): void {
  if (message.alive !== undefined && message.alive !== false) {
    writer.uint32(8).bool(message.alive)
  }
}
function readPeerDownResponse(reader: Reader, end: number): PeerDownResponse {
  let alive = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        alive = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { alive }
}
export const PeerDownResponse: Codec<PeerDownResponse, PeerDownResponseInput> = codec({ size: sizePeerDownResponse, write: writePeerDownResponse, read: readPeerDownResponse })

/** Requests the state of the receiver's metadata log. Sent by a node whose directory is empty, or that has no leader. */
export interface QuorumStateRequest {
  /** The sender's directory and the address of its gRPC server, which the receiver may not know yet. */
  readonly directoryId: string
  readonly host: string
  readonly port: number
  /** Also requests the records of kafka_metadata. */
  readonly wantsKafkaRecords: boolean
  /** Also requests the records of applied_metadata. */
  readonly wantsAppliedRecords: boolean
  /** The index at which the sender's metadata log continued after the last quorum recovery, or 0 if there was none. */
  readonly recoveryIndex: number
}
export interface QuorumStateRequestInput {
  readonly directoryId?: string | undefined
  readonly host?: string | undefined
  readonly port?: number | undefined
  readonly wantsKafkaRecords?: boolean | undefined
  readonly wantsAppliedRecords?: boolean | undefined
  readonly recoveryIndex?: number | undefined
}
function sizeQuorumStateRequest(message: QuorumStateRequestInput): number {
  let size = 0
  if (message.directoryId !== undefined && message.directoryId !== '') size += 1 + sizeString(message.directoryId)
  if (message.host !== undefined && message.host !== '') size += 1 + sizeString(message.host)
  if (message.port !== undefined && message.port !== 0) size += 1 + sizeUint32(message.port)
  if (message.wantsKafkaRecords !== undefined && message.wantsKafkaRecords !== false) size += 1 + 1
  if (message.wantsAppliedRecords !== undefined && message.wantsAppliedRecords !== false) size += 1 + 1
  if (message.recoveryIndex !== undefined && message.recoveryIndex !== 0) size += 1 + sizeSint64(message.recoveryIndex)
  return size
}
function writeQuorumStateRequest(message: QuorumStateRequestInput, writer: WireWriter): void {
  if (message.directoryId !== undefined && message.directoryId !== '') {
    writer.uint32(10).string(message.directoryId)
  }
  if (message.host !== undefined && message.host !== '') {
    writer.uint32(18).string(message.host)
  }
  if (message.port !== undefined && message.port !== 0) {
    writer.uint32(24).uint32(message.port)
  }
  if (message.wantsKafkaRecords !== undefined && message.wantsKafkaRecords !== false) {
    writer.uint32(32).bool(message.wantsKafkaRecords)
  }
  if (message.wantsAppliedRecords !== undefined && message.wantsAppliedRecords !== false) {
    writer.uint32(40).bool(message.wantsAppliedRecords)
  }
  if (message.recoveryIndex !== undefined && message.recoveryIndex !== 0) {
    writer.uint32(48).sint64(message.recoveryIndex)
  }
}
function readQuorumStateRequest(reader: Reader, end: number): QuorumStateRequest {
  let directoryId = ''
  let host = ''
  let port = 0
  let wantsKafkaRecords = false
  let wantsAppliedRecords = false
  let recoveryIndex = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        directoryId = reader.string()
        break
      case 18:
        host = reader.string()
        break
      case 24:
        port = reader.uint32()
        break
      case 32:
        wantsKafkaRecords = reader.bool()
        break
      case 40:
        wantsAppliedRecords = reader.bool()
        break
      case 48:
        recoveryIndex = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { directoryId, host, port, wantsKafkaRecords, wantsAppliedRecords, recoveryIndex }
}
export const QuorumStateRequest: Codec<QuorumStateRequest, QuorumStateRequestInput> = codec({ size: sizeQuorumStateRequest, write: writeQuorumStateRequest, read: readQuorumStateRequest })

/** A controller's copy of the metadata of the migrated Apache Kafka cluster, and the end position of Kafka's log. */
export interface KafkaMetadata {
  readonly epoch: number
  readonly endOffset: number
  /** A MetadataBatch. Empty unless it was requested. */
  readonly records: Buffer
}
export interface KafkaMetadataInput {
  readonly epoch?: number | undefined
  readonly endOffset?: number | undefined
  readonly records?: Uint8Array | undefined
}
function sizeKafkaMetadata(message: KafkaMetadataInput): number {
  let size = 0
  if (message.epoch !== undefined && message.epoch !== 0) size += 1 + sizeInt32(message.epoch)
  if (message.endOffset !== undefined && message.endOffset !== 0) size += 1 + sizeSint64(message.endOffset)
  if (message.records !== undefined && message.records.length > 0) size += 1 + sizeBytes(message.records)
  return size
}
function writeKafkaMetadata(message: KafkaMetadataInput, writer: WireWriter): void {
  if (message.epoch !== undefined && message.epoch !== 0) {
    writer.uint32(8).int32(message.epoch)
  }
  if (message.endOffset !== undefined && message.endOffset !== 0) {
    writer.uint32(16).sint64(message.endOffset)
  }
  if (message.records !== undefined && message.records.length > 0) {
    writer.uint32(26).bytes(message.records)
  }
}
function readKafkaMetadata(reader: Reader, end: number): KafkaMetadata {
  let epoch = 0
  let endOffset = 0
  let records: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        epoch = reader.int32()
        break
      case 16:
        endOffset = readSint64(reader)
        break
      case 26:
        records = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { epoch, endOffset, records }
}
export const KafkaMetadata: Codec<KafkaMetadata, KafkaMetadataInput> = codec({ size: sizeKafkaMetadata, write: writeKafkaMetadata, read: readKafkaMetadata })

/** The last entry of the metadata log that a node has applied. */
export interface AppliedMetadata {
  readonly term: number
  readonly index: number
  /** A MetadataBatch with the state at that entry. Empty unless it was requested. */
  readonly records: Buffer
}
export interface AppliedMetadataInput {
  readonly term?: number | undefined
  readonly index?: number | undefined
  readonly records?: Uint8Array | undefined
}
function sizeAppliedMetadata(message: AppliedMetadataInput): number {
  let size = 0
  if (message.term !== undefined && message.term !== 0) size += 1 + sizeSint64(message.term)
  if (message.index !== undefined && message.index !== 0) size += 1 + sizeSint64(message.index)
  if (message.records !== undefined && message.records.length > 0) size += 1 + sizeBytes(message.records)
  return size
}
function writeAppliedMetadata(message: AppliedMetadataInput, writer: WireWriter): void {
  if (message.term !== undefined && message.term !== 0) {
    writer.uint32(8).sint64(message.term)
  }
  if (message.index !== undefined && message.index !== 0) {
    writer.uint32(16).sint64(message.index)
  }
  if (message.records !== undefined && message.records.length > 0) {
    writer.uint32(26).bytes(message.records)
  }
}
function readAppliedMetadata(reader: Reader, end: number): AppliedMetadata {
  let term = 0
  let index = 0
  let records: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        term = readSint64(reader)
        break
      case 16:
        index = readSint64(reader)
        break
      case 26:
        records = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { term, index, records }
}
export const AppliedMetadata: Codec<AppliedMetadata, AppliedMetadataInput> = codec({ size: sizeAppliedMetadata, write: writeAppliedMetadata, read: readAppliedMetadata })

export interface QuorumNode {
  readonly nodeId: number
  /** Empty if unknown. */
  readonly directoryId: string
  readonly host: string
  readonly port: number
  /** Whether the node currently votes. */
  readonly voter: boolean
}
export interface QuorumNodeInput {
  readonly nodeId?: number | undefined
  readonly directoryId?: string | undefined
  readonly host?: string | undefined
  readonly port?: number | undefined
  readonly voter?: boolean | undefined
}
function sizeQuorumNode(message: QuorumNodeInput): number {
  let size = 0
  if (message.nodeId !== undefined && message.nodeId !== 0) size += 1 + sizeInt32(message.nodeId)
  if (message.directoryId !== undefined && message.directoryId !== '') size += 1 + sizeString(message.directoryId)
  if (message.host !== undefined && message.host !== '') size += 1 + sizeString(message.host)
  if (message.port !== undefined && message.port !== 0) size += 1 + sizeUint32(message.port)
  if (message.voter !== undefined && message.voter !== false) size += 1 + 1
  return size
}
function writeQuorumNode(message: QuorumNodeInput, writer: WireWriter): void {
  if (message.nodeId !== undefined && message.nodeId !== 0) {
    writer.uint32(8).int32(message.nodeId)
  }
  if (message.directoryId !== undefined && message.directoryId !== '') {
    writer.uint32(18).string(message.directoryId)
  }
  if (message.host !== undefined && message.host !== '') {
    writer.uint32(26).string(message.host)
  }
  if (message.port !== undefined && message.port !== 0) {
    writer.uint32(32).uint32(message.port)
  }
  if (message.voter !== undefined && message.voter !== false) {
    writer.uint32(40).bool(message.voter)
  }
}
function readQuorumNode(reader: Reader, end: number): QuorumNode {
  let nodeId = 0
  let directoryId = ''
  let host = ''
  let port = 0
  let voter = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        nodeId = reader.int32()
        break
      case 18:
        directoryId = reader.string()
        break
      case 26:
        host = reader.string()
        break
      case 32:
        port = reader.uint32()
        break
      case 40:
        voter = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { nodeId, directoryId, host, port, voter }
}
export const QuorumNode: Codec<QuorumNode, QuorumNodeInput> = codec({ size: sizeQuorumNode, write: writeQuorumNode, read: readQuorumNode })

export interface QuorumStateResponse {
  /** The directory is empty and has never been part of a quorum. */
  readonly empty: boolean
  readonly directoryId: string
  /** The initial voters of the quorum. Empty if this node joined later. */
  readonly firstVoters: readonly QuorumNode[]
  /** The members according to this node's applied metadata. Empty if nothing is applied yet. */
  readonly members: readonly QuorumNode[]
  readonly nodeId: number
  /** The nodes with which this node would bootstrap a quorum. Empty if it does not know them yet. */
  readonly founders: readonly number[]
  readonly kafkaMetadata: KafkaMetadata | undefined
  readonly appliedMetadata: AppliedMetadata | undefined
  /** The same as in QuorumStateRequest, but for this node. */
  readonly recoveryIndex: number
  /** The features that this node supports. Empty in the response of 0.1.0 or 0.2.0, which the caller must ignore. */
  readonly features: string
}
export interface QuorumStateResponseInput {
  readonly empty?: boolean | undefined
  readonly directoryId?: string | undefined
  readonly firstVoters?: readonly QuorumNodeInput[] | undefined
  readonly members?: readonly QuorumNodeInput[] | undefined
  readonly nodeId?: number | undefined
  readonly founders?: readonly number[] | undefined
  readonly kafkaMetadata?: KafkaMetadataInput | undefined
  readonly appliedMetadata?: AppliedMetadataInput | undefined
  readonly recoveryIndex?: number | undefined
  readonly features?: string | undefined
}
function sizeQuorumStateResponse(message: QuorumStateResponseInput): number {
  let size = 0
  if (message.empty !== undefined && message.empty !== false) size += 1 + 1
  if (message.directoryId !== undefined && message.directoryId !== '') size += 1 + sizeString(message.directoryId)
  for (const one of message.firstVoters ?? []) size += 1 + sizeNested(sizeQuorumNode(one))
  for (const one of message.members ?? []) size += 1 + sizeNested(sizeQuorumNode(one))
  if (message.nodeId !== undefined && message.nodeId !== 0) size += 1 + sizeInt32(message.nodeId)
  if (message.founders !== undefined && message.founders.length > 0) size += 1 + sizeNested(sizePacked(message.founders, sizeInt32))
  if (message.kafkaMetadata !== undefined) size += 1 + sizeNested(sizeKafkaMetadata(message.kafkaMetadata))
  if (message.appliedMetadata !== undefined) size += 1 + sizeNested(sizeAppliedMetadata(message.appliedMetadata))
  if (message.recoveryIndex !== undefined && message.recoveryIndex !== 0) size += 1 + sizeSint64(message.recoveryIndex)
  if (message.features !== undefined && message.features !== '') size += 2 + sizeString(message.features)
  return size
}
function writeQuorumStateResponse(message: QuorumStateResponseInput, writer: WireWriter): void {
  if (message.empty !== undefined && message.empty !== false) {
    writer.uint32(8).bool(message.empty)
  }
  if (message.directoryId !== undefined && message.directoryId !== '') {
    writer.uint32(18).string(message.directoryId)
  }
  for (const one of message.firstVoters ?? []) {
    writer.uint32(26).uint32(sizeQuorumNode(one))
    writeQuorumNode(one, writer)
  }
  for (const one of message.members ?? []) {
    writer.uint32(34).uint32(sizeQuorumNode(one))
    writeQuorumNode(one, writer)
  }
  if (message.nodeId !== undefined && message.nodeId !== 0) {
    writer.uint32(40).int32(message.nodeId)
  }
  if (message.founders !== undefined && message.founders.length > 0) {
    writer.uint32(50).uint32(sizePacked(message.founders, sizeInt32))
    for (const one of message.founders) writer.int32(one)
  }
  if (message.kafkaMetadata !== undefined) {
    writer.uint32(58).uint32(sizeKafkaMetadata(message.kafkaMetadata))
    writeKafkaMetadata(message.kafkaMetadata, writer)
  }
  if (message.appliedMetadata !== undefined) {
    writer.uint32(66).uint32(sizeAppliedMetadata(message.appliedMetadata))
    writeAppliedMetadata(message.appliedMetadata, writer)
  }
  if (message.recoveryIndex !== undefined && message.recoveryIndex !== 0) {
    writer.uint32(72).sint64(message.recoveryIndex)
  }
  if (message.features !== undefined && message.features !== '') {
    writer.uint32(162).string(message.features)
  }
}
function readQuorumStateResponse(reader: Reader, end: number): QuorumStateResponse {
  let empty = false
  let directoryId = ''
  const firstVoters: QuorumNode[] = []
  const members: QuorumNode[] = []
  let nodeId = 0
  const founders: number[] = []
  let kafkaMetadata: KafkaMetadata | undefined
  let appliedMetadata: AppliedMetadata | undefined
  let recoveryIndex = 0
  let features = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        empty = reader.bool()
        break
      case 18:
        directoryId = reader.string()
        break
      case 26:
        firstVoters.push(readQuorumNode(reader, readEnd(reader)))
        break
      case 34:
        members.push(readQuorumNode(reader, readEnd(reader)))
        break
      case 40:
        nodeId = reader.int32()
        break
      case 48:
        founders.push(reader.int32())
        break
      case 50:
        for (const stop = readEnd(reader); reader.pos < stop; ) founders.push(reader.int32())
        break
      case 58:
        kafkaMetadata = readKafkaMetadata(reader, readEnd(reader))
        break
      case 66:
        appliedMetadata = readAppliedMetadata(reader, readEnd(reader))
        break
      case 72:
        recoveryIndex = readSint64(reader)
        break
      case 162:
        features = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { empty, directoryId, firstVoters, members, nodeId, founders, kafkaMetadata, appliedMetadata, recoveryIndex, features }
}
export const QuorumStateResponse: Codec<QuorumStateResponse, QuorumStateResponseInput> = codec({ size: sizeQuorumStateResponse, write: writeQuorumStateResponse, read: readQuorumStateResponse })

/**
 * A node asks the active controller to admit it with its current directory. The votes and acknowledgements of any other
 * directory of the same node are lost, so that directory is removed from the membership first.
 */
export interface JoinQuorumRequest {
  readonly nodeId: number
  readonly directoryId: string
  readonly host: string
  readonly port: number
  /**
   * The node has applied the record for this directory, so it has everything that an earlier directory may have
   * acknowledged.
   */
  readonly caughtUp: boolean
  /** The node has the controller role, and offers to replace a removed voter. */
  readonly fillsVacancy: boolean
  /** The node has controller.quorum.auto.join.enable, and asks to become an additional voter. */
  readonly autoJoin: boolean
}
export interface JoinQuorumRequestInput {
  readonly nodeId?: number | undefined
  readonly directoryId?: string | undefined
  readonly host?: string | undefined
  readonly port?: number | undefined
  readonly caughtUp?: boolean | undefined
  readonly fillsVacancy?: boolean | undefined
  readonly autoJoin?: boolean | undefined
}
function sizeJoinQuorumRequest(message: JoinQuorumRequestInput): number {
  let size = 0
  if (message.nodeId !== undefined && message.nodeId !== 0) size += 1 + sizeInt32(message.nodeId)
  if (message.directoryId !== undefined && message.directoryId !== '') size += 1 + sizeString(message.directoryId)
  if (message.host !== undefined && message.host !== '') size += 1 + sizeString(message.host)
  if (message.port !== undefined && message.port !== 0) size += 1 + sizeUint32(message.port)
  if (message.caughtUp !== undefined && message.caughtUp !== false) size += 1 + 1
  if (message.fillsVacancy !== undefined && message.fillsVacancy !== false) size += 1 + 1
  if (message.autoJoin !== undefined && message.autoJoin !== false) size += 1 + 1
  return size
}
function writeJoinQuorumRequest(message: JoinQuorumRequestInput, writer: WireWriter): void {
  if (message.nodeId !== undefined && message.nodeId !== 0) {
    writer.uint32(8).int32(message.nodeId)
  }
  if (message.directoryId !== undefined && message.directoryId !== '') {
    writer.uint32(18).string(message.directoryId)
  }
  if (message.host !== undefined && message.host !== '') {
    writer.uint32(26).string(message.host)
  }
  if (message.port !== undefined && message.port !== 0) {
    writer.uint32(32).uint32(message.port)
  }
  if (message.caughtUp !== undefined && message.caughtUp !== false) {
    writer.uint32(40).bool(message.caughtUp)
  }
  if (message.fillsVacancy !== undefined && message.fillsVacancy !== false) {
    writer.uint32(48).bool(message.fillsVacancy)
  }
  if (message.autoJoin !== undefined && message.autoJoin !== false) {
    writer.uint32(56).bool(message.autoJoin)
  }
}
function readJoinQuorumRequest(reader: Reader, end: number): JoinQuorumRequest {
  let nodeId = 0
  let directoryId = ''
  let host = ''
  let port = 0
  let caughtUp = false
  let fillsVacancy = false
  let autoJoin = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        nodeId = reader.int32()
        break
      case 18:
        directoryId = reader.string()
        break
      case 26:
        host = reader.string()
        break
      case 32:
        port = reader.uint32()
        break
      case 40:
        caughtUp = reader.bool()
        break
      case 48:
        fillsVacancy = reader.bool()
        break
      case 56:
        autoJoin = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { nodeId, directoryId, host, port, caughtUp, fillsVacancy, autoJoin }
}
export const JoinQuorumRequest: Codec<JoinQuorumRequest, JoinQuorumRequestInput> = codec({ size: sizeJoinQuorumRequest, write: writeJoinQuorumRequest, read: readJoinQuorumRequest })

export interface JoinQuorumResponse {
  /** The active controller's term. The new member starts in this term, so that it never takes part in an earlier one. */
  readonly term: number
}
export interface JoinQuorumResponseInput {
  readonly term?: number | undefined
}
function sizeJoinQuorumResponse(message: JoinQuorumResponseInput): number {
  let size = 0
  if (message.term !== undefined && message.term !== 0) size += 1 + sizeSint64(message.term)
  return size
}
function writeJoinQuorumResponse(message: JoinQuorumResponseInput, writer: WireWriter): void {
  if (message.term !== undefined && message.term !== 0) {
    writer.uint32(8).sint64(message.term)
  }
}
function readJoinQuorumResponse(reader: Reader, end: number): JoinQuorumResponse {
  let term = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        term = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { term }
}
export const JoinQuorumResponse: Codec<JoinQuorumResponse, JoinQuorumResponseInput> = codec({ size: sizeJoinQuorumResponse, write: writeJoinQuorumResponse, read: readJoinQuorumResponse })

/**
 * A Kafka request from one broker to another: transaction markers (WriteTxnMarkers), or partitions to add to a
 * transaction (AddPartitionsToTxn).
 */
export interface BrokerRequest {
  readonly apiKey: number
  readonly apiVersion: number
  /** The request body, without its header. */
  readonly body: Buffer
}
export interface BrokerRequestInput {
  readonly apiKey?: number | undefined
  readonly apiVersion?: number | undefined
  readonly body?: Uint8Array | undefined
}
function sizeBrokerRequest(message: BrokerRequestInput): number {
  let size = 0
  if (message.apiKey !== undefined && message.apiKey !== 0) size += 1 + sizeInt32(message.apiKey)
  if (message.apiVersion !== undefined && message.apiVersion !== 0) size += 1 + sizeInt32(message.apiVersion)
  if (message.body !== undefined && message.body.length > 0) size += 1 + sizeBytes(message.body)
  return size
}
function writeBrokerRequest(message: BrokerRequestInput, writer: WireWriter): void {
  if (message.apiKey !== undefined && message.apiKey !== 0) {
    writer.uint32(8).int32(message.apiKey)
  }
  if (message.apiVersion !== undefined && message.apiVersion !== 0) {
    writer.uint32(16).int32(message.apiVersion)
  }
  if (message.body !== undefined && message.body.length > 0) {
    writer.uint32(26).bytes(message.body)
  }
}
function readBrokerRequest(reader: Reader, end: number): BrokerRequest {
  let apiKey = 0
  let apiVersion = 0
  let body: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        apiKey = reader.int32()
        break
      case 16:
        apiVersion = reader.int32()
        break
      case 26:
        body = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { apiKey, apiVersion, body }
}
export const BrokerRequest: Codec<BrokerRequest, BrokerRequestInput> = codec({ size: sizeBrokerRequest, write: writeBrokerRequest, read: readBrokerRequest })

export interface BrokerResponse {
  /** The response body, without its header. */
  readonly body: Buffer
}
export interface BrokerResponseInput {
  readonly body?: Uint8Array | undefined
}
function sizeBrokerResponse(message: BrokerResponseInput): number {
  let size = 0
  if (message.body !== undefined && message.body.length > 0) size += 1 + sizeBytes(message.body)
  return size
}
function writeBrokerResponse(message: BrokerResponseInput, writer: WireWriter): void {
  if (message.body !== undefined && message.body.length > 0) {
    writer.uint32(10).bytes(message.body)
  }
}
function readBrokerResponse(reader: Reader, end: number): BrokerResponse {
  let body: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        body = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { body }
}
export const BrokerResponse: Codec<BrokerResponse, BrokerResponseInput> = codec({ size: sizeBrokerResponse, write: writeBrokerResponse, read: readBrokerResponse })

/**
 * Asks a partition leader which offsets it has returned to clients in ListOffsets responses. From these offsets, a group
 * coordinator learns where a member started in a partition that has no committed offset.
 */
export interface OffsetLookupsRequest {
  readonly clients: readonly PartitionClient[]
}
export interface OffsetLookupsRequestInput {
  readonly clients?: readonly PartitionClientInput[] | undefined
}
function sizeOffsetLookupsRequest(message: OffsetLookupsRequestInput): number {
  let size = 0
  for (const one of message.clients ?? []) size += 1 + sizeNested(sizePartitionClient(one))
  return size
}
function writeOffsetLookupsRequest(message: OffsetLookupsRequestInput, writer: WireWriter): void {
  for (const one of message.clients ?? []) {
    writer.uint32(10).uint32(sizePartitionClient(one))
    writePartitionClient(one, writer)
  }
}
function readOffsetLookupsRequest(reader: Reader, end: number): OffsetLookupsRequest {
  const clients: PartitionClient[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        clients.push(readPartitionClient(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { clients }
}
export const OffsetLookupsRequest: Codec<OffsetLookupsRequest, OffsetLookupsRequestInput> = codec({ size: sizeOffsetLookupsRequest, write: writeOffsetLookupsRequest, read: readOffsetLookupsRequest })

export interface PartitionClient {
  readonly topicId: string
  readonly partition: number
  readonly clientId: string
  /** The client's address with a leading slash, as in DescribeGroups. */
  readonly clientHost: string
}
export interface PartitionClientInput {
  readonly topicId?: string | undefined
  readonly partition?: number | undefined
  readonly clientId?: string | undefined
  readonly clientHost?: string | undefined
}
function sizePartitionClient(message: PartitionClientInput): number {
  let size = 0
  if (message.topicId !== undefined && message.topicId !== '') size += 1 + sizeString(message.topicId)
  if (message.partition !== undefined && message.partition !== 0) size += 1 + sizeInt32(message.partition)
  if (message.clientId !== undefined && message.clientId !== '') size += 1 + sizeString(message.clientId)
  if (message.clientHost !== undefined && message.clientHost !== '') size += 1 + sizeString(message.clientHost)
  return size
}
function writePartitionClient(message: PartitionClientInput, writer: WireWriter): void {
  if (message.topicId !== undefined && message.topicId !== '') {
    writer.uint32(10).string(message.topicId)
  }
  if (message.partition !== undefined && message.partition !== 0) {
    writer.uint32(16).int32(message.partition)
  }
  if (message.clientId !== undefined && message.clientId !== '') {
    writer.uint32(26).string(message.clientId)
  }
  if (message.clientHost !== undefined && message.clientHost !== '') {
    writer.uint32(34).string(message.clientHost)
  }
}
function readPartitionClient(reader: Reader, end: number): PartitionClient {
  let topicId = ''
  let partition = 0
  let clientId = ''
  let clientHost = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        topicId = reader.string()
        break
      case 16:
        partition = reader.int32()
        break
      case 26:
        clientId = reader.string()
        break
      case 34:
        clientHost = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { topicId, partition, clientId, clientHost }
}
export const PartitionClient: Codec<PartitionClient, PartitionClientInput> = codec({ size: sizePartitionClient, write: writePartitionClient, read: readPartitionClient })

export interface OffsetLookupsResponse {
  /** One entry for each client in the request, in the same order. */
  readonly clients: readonly ClientLookups[]
}
export interface OffsetLookupsResponseInput {
  readonly clients?: readonly ClientLookupsInput[] | undefined
}
function sizeOffsetLookupsResponse(message: OffsetLookupsResponseInput): number {
  let size = 0
  for (const one of message.clients ?? []) size += 1 + sizeNested(sizeClientLookups(one))
  return size
}
function writeOffsetLookupsResponse(message: OffsetLookupsResponseInput, writer: WireWriter): void {
  for (const one of message.clients ?? []) {
    writer.uint32(10).uint32(sizeClientLookups(one))
    writeClientLookups(one, writer)
  }
}
function readOffsetLookupsResponse(reader: Reader, end: number): OffsetLookupsResponse {
  const clients: ClientLookups[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        clients.push(readClientLookups(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { clients }
}
export const OffsetLookupsResponse: Codec<OffsetLookupsResponse, OffsetLookupsResponseInput> = codec({ size: sizeOffsetLookupsResponse, write: writeOffsetLookupsResponse, read: readOffsetLookupsResponse })

export interface ClientLookups {
  /** Oldest first. */
  readonly lookups: readonly OffsetLookup[]
}
export interface ClientLookupsInput {
  readonly lookups?: readonly OffsetLookupInput[] | undefined
}
function sizeClientLookups(message: ClientLookupsInput): number {
  let size = 0
  for (const one of message.lookups ?? []) size += 1 + sizeNested(sizeOffsetLookup(one))
  return size
}
function writeClientLookups(message: ClientLookupsInput, writer: WireWriter): void {
  for (const one of message.lookups ?? []) {
    writer.uint32(10).uint32(sizeOffsetLookup(one))
    writeOffsetLookup(one, writer)
  }
}
function readClientLookups(reader: Reader, end: number): ClientLookups {
  const lookups: OffsetLookup[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        lookups.push(readOffsetLookup(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { lookups }
}
export const ClientLookups: Codec<ClientLookups, ClientLookupsInput> = codec({ size: sizeClientLookups, write: writeClientLookups, read: readClientLookups })

export interface OffsetLookup {
  /** -1 if the leader no longer knows the offset. */
  readonly offset: number
  readonly ageMs: number
}
export interface OffsetLookupInput {
  readonly offset?: number | undefined
  readonly ageMs?: number | undefined
}
function sizeOffsetLookup(message: OffsetLookupInput): number {
  let size = 0
  if (message.offset !== undefined && message.offset !== 0) size += 1 + sizeSint64(message.offset)
  if (message.ageMs !== undefined && message.ageMs !== 0) size += 1 + sizeSint64(message.ageMs)
  return size
}
function writeOffsetLookup(message: OffsetLookupInput, writer: WireWriter): void {
  if (message.offset !== undefined && message.offset !== 0) {
    writer.uint32(8).sint64(message.offset)
  }
  if (message.ageMs !== undefined && message.ageMs !== 0) {
    writer.uint32(16).sint64(message.ageMs)
  }
}
function readOffsetLookup(reader: Reader, end: number): OffsetLookup {
  let offset = 0
  let ageMs = 0
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        offset = readSint64(reader)
        break
      case 16:
        ageMs = readSint64(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { offset, ageMs }
}
export const OffsetLookup: Codec<OffsetLookup, OffsetLookupInput> = codec({ size: sizeOffsetLookup, write: writeOffsetLookup, read: readOffsetLookup })

/** Asks a partition leader whether its log still has the records that share groups have seen. */
export interface KeptEndsRequest {
  readonly partitions: readonly SeenLog[]
}
export interface KeptEndsRequestInput {
  readonly partitions?: readonly SeenLogInput[] | undefined
}
function sizeKeptEndsRequest(message: KeptEndsRequestInput): number {
  let size = 0
  for (const one of message.partitions ?? []) size += 1 + sizeNested(sizeSeenLog(one))
  return size
}
function writeKeptEndsRequest(message: KeptEndsRequestInput, writer: WireWriter): void {
  for (const one of message.partitions ?? []) {
    writer.uint32(10).uint32(sizeSeenLog(one))
    writeSeenLog(one, writer)
  }
}
function readKeptEndsRequest(reader: Reader, end: number): KeptEndsRequest {
  const partitions: SeenLog[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        partitions.push(readSeenLog(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { partitions }
}
export const KeptEndsRequest: Codec<KeptEndsRequest, KeptEndsRequestInput> = codec({ size: sizeKeptEndsRequest, write: writeKeptEndsRequest, read: readKeptEndsRequest })

export interface SeenLog {
  readonly topicId: string
  readonly partition: number
  /** The offset after the last record that the group has seen. */
  readonly seenEndOffset: number
  /** The epoch in which a leader last loaded the group's state, or -1 after a reset. */
  readonly leaderEpoch: number
  /** The last epochs of the log, as saved with the state. */
  readonly logEpochs: readonly SeenEpoch[]
}
export interface SeenLogInput {
  readonly topicId?: string | undefined
  readonly partition?: number | undefined
  readonly seenEndOffset?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly logEpochs?: readonly SeenEpochInput[] | undefined
}
function sizeSeenLog(message: SeenLogInput): number {
  let size = 0
  if (message.topicId !== undefined && message.topicId !== '') size += 1 + sizeString(message.topicId)
  if (message.partition !== undefined && message.partition !== 0) size += 1 + sizeInt32(message.partition)
  if (message.seenEndOffset !== undefined && message.seenEndOffset !== 0) size += 1 + sizeSint64(message.seenEndOffset)
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) size += 1 + sizeSint32(message.leaderEpoch)
  for (const one of message.logEpochs ?? []) size += 1 + sizeNested(sizeSeenEpoch(one))
  return size
}
function writeSeenLog(message: SeenLogInput, writer: WireWriter): void {
  if (message.topicId !== undefined && message.topicId !== '') {
    writer.uint32(10).string(message.topicId)
  }
  if (message.partition !== undefined && message.partition !== 0) {
    writer.uint32(16).int32(message.partition)
  }
  if (message.seenEndOffset !== undefined && message.seenEndOffset !== 0) {
    writer.uint32(24).sint64(message.seenEndOffset)
  }
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) {
    writer.uint32(32).sint32(message.leaderEpoch)
  }
  for (const one of message.logEpochs ?? []) {
    writer.uint32(42).uint32(sizeSeenEpoch(one))
    writeSeenEpoch(one, writer)
  }
}
function readSeenLog(reader: Reader, end: number): SeenLog {
  let topicId = ''
  let partition = 0
  let seenEndOffset = 0
  let leaderEpoch = 0
  const logEpochs: SeenEpoch[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        topicId = reader.string()
        break
      case 16:
        partition = reader.int32()
        break
      case 24:
        seenEndOffset = readSint64(reader)
        break
      case 32:
        leaderEpoch = reader.sint32()
        break
      case 42:
        logEpochs.push(readSeenEpoch(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { topicId, partition, seenEndOffset, leaderEpoch, logEpochs }
}
export const SeenLog: Codec<SeenLog, SeenLogInput> = codec({ size: sizeSeenLog, write: writeSeenLog, read: readSeenLog })

export interface SeenEpoch {
  readonly epoch: number
  readonly startOffset: number
}
export interface SeenEpochInput {
  readonly epoch?: number | undefined
  readonly startOffset?: number | undefined
}
function sizeSeenEpoch(message: SeenEpochInput): number {
  let size = 0
  if (message.epoch !== undefined && message.epoch !== 0) size += 1 + sizeSint32(message.epoch)
  if (message.startOffset !== undefined && message.startOffset !== 0) size += 1 + sizeSint64(message.startOffset)
  return size
}
function writeSeenEpoch(message: SeenEpochInput, writer: WireWriter): void {
  if (message.epoch !== undefined && message.epoch !== 0) {
    writer.uint32(8).sint32(message.epoch)
  }
  if (message.startOffset !== undefined && message.startOffset !== 0) {
    writer.uint32(16).sint64(message.startOffset)
  }
}
function readSeenEpoch(reader: Reader, end: number): SeenEpoch {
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
export const SeenEpoch: Codec<SeenEpoch, SeenEpochInput> = codec({ size: sizeSeenEpoch, write: writeSeenEpoch, read: readSeenEpoch })

export interface KeptEndsResponse {
  /**
   * For each partition in the request, the first offset that was lost, or seen_end_offset if none was. -1 if the broker
   * does not lead the partition.
   */
  readonly offsets: readonly number[]
}
export interface KeptEndsResponseInput {
  readonly offsets?: readonly number[] | undefined
}
function sizeKeptEndsResponse(message: KeptEndsResponseInput): number {
  let size = 0
  if (message.offsets !== undefined && message.offsets.length > 0) size += 1 + sizeNested(sizePacked(message.offsets, sizeSint64))
  return size
}
function writeKeptEndsResponse(message: KeptEndsResponseInput, writer: WireWriter): void {
  if (message.offsets !== undefined && message.offsets.length > 0) {
    writer.uint32(10).uint32(sizePacked(message.offsets, sizeSint64))
    for (const one of message.offsets) writer.sint64(one)
  }
}
function readKeptEndsResponse(reader: Reader, end: number): KeptEndsResponse {
  const offsets: number[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        offsets.push(readSint64(reader))
        break
      case 10:
        for (const stop = readEnd(reader); reader.pos < stop; ) offsets.push(readSint64(reader))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { offsets }
}
export const KeptEndsResponse: Codec<KeptEndsResponse, KeptEndsResponseInput> = codec({ size: sizeKeptEndsResponse, write: writeKeptEndsResponse, read: readKeptEndsResponse })

/**
 * Asks the leader of a coordinator partition for state that Kafka stored there, but that this cluster expects in the
 * sender's partition.
 */
export interface MisplacedStateRequest {
  readonly topic: string
  readonly partition: number
  /** Keys whose state the sender no longer needs. The receiver deletes them first. */
  readonly releases: readonly MisplacedRelease[]
}
export interface MisplacedStateRequestInput {
  readonly topic?: string | undefined
  readonly partition?: number | undefined
  readonly releases?: readonly MisplacedReleaseInput[] | undefined
}
function sizeMisplacedStateRequest(message: MisplacedStateRequestInput): number {
  let size = 0
  if (message.topic !== undefined && message.topic !== '') size += 1 + sizeString(message.topic)
  if (message.partition !== undefined && message.partition !== 0) size += 1 + sizeInt32(message.partition)
  for (const one of message.releases ?? []) size += 1 + sizeNested(sizeMisplacedRelease(one))
  return size
}
function writeMisplacedStateRequest(message: MisplacedStateRequestInput, writer: WireWriter): void {
  if (message.topic !== undefined && message.topic !== '') {
    writer.uint32(10).string(message.topic)
  }
  if (message.partition !== undefined && message.partition !== 0) {
    writer.uint32(16).int32(message.partition)
  }
  for (const one of message.releases ?? []) {
    writer.uint32(26).uint32(sizeMisplacedRelease(one))
    writeMisplacedRelease(one, writer)
  }
}
function readMisplacedStateRequest(reader: Reader, end: number): MisplacedStateRequest {
  let topic = ''
  let partition = 0
  const releases: MisplacedRelease[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        topic = reader.string()
        break
      case 16:
        partition = reader.int32()
        break
      case 26:
        releases.push(readMisplacedRelease(reader, readEnd(reader)))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { topic, partition, releases }
}
export const MisplacedStateRequest: Codec<MisplacedStateRequest, MisplacedStateRequestInput> = codec({ size: sizeMisplacedStateRequest, write: writeMisplacedStateRequest, read: readMisplacedStateRequest })

export interface MisplacedRelease {
  readonly key: string
  /** The sender has newer state of its own, so an open transaction of the key must be aborted. */
  readonly isSuperseded: boolean
}
export interface MisplacedReleaseInput {
  readonly key?: string | undefined
  readonly isSuperseded?: boolean | undefined
}
function sizeMisplacedRelease(message: MisplacedReleaseInput): number {
  let size = 0
  if (message.key !== undefined && message.key !== '') size += 1 + sizeString(message.key)
  if (message.isSuperseded !== undefined && message.isSuperseded !== false) size += 1 + 1
  return size
}
function writeMisplacedRelease(message: MisplacedReleaseInput, writer: WireWriter): void {
  if (message.key !== undefined && message.key !== '') {
    writer.uint32(10).string(message.key)
  }
  if (message.isSuperseded !== undefined && message.isSuperseded !== false) {
    writer.uint32(16).bool(message.isSuperseded)
  }
}
function readMisplacedRelease(reader: Reader, end: number): MisplacedRelease {
  let key = ''
  let isSuperseded = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        key = reader.string()
        break
      case 16:
        isSuperseded = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { key, isSuperseded }
}
export const MisplacedRelease: Codec<MisplacedRelease, MisplacedReleaseInput> = codec({ size: sizeMisplacedRelease, write: writeMisplacedRelease, read: readMisplacedRelease })

export interface MisplacedStateResponse {
  readonly errorCode: number
  readonly leaderEpoch: number
  readonly entries: readonly MisplacedEntry[]
  readonly hasMore: boolean
}
export interface MisplacedStateResponseInput {
  readonly errorCode?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly entries?: readonly MisplacedEntryInput[] | undefined
  readonly hasMore?: boolean | undefined
}
function sizeMisplacedStateResponse(message: MisplacedStateResponseInput): number {
  let size = 0
  if (message.errorCode !== undefined && message.errorCode !== 0) size += 1 + sizeInt32(message.errorCode)
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) size += 1 + sizeSint32(message.leaderEpoch)
  for (const one of message.entries ?? []) size += 1 + sizeNested(sizeMisplacedEntry(one))
  if (message.hasMore !== undefined && message.hasMore !== false) size += 1 + 1
  return size
}
function writeMisplacedStateResponse(message: MisplacedStateResponseInput, writer: WireWriter): void {
  if (message.errorCode !== undefined && message.errorCode !== 0) {
    writer.uint32(8).int32(message.errorCode)
  }
  if (message.leaderEpoch !== undefined && message.leaderEpoch !== 0) {
    writer.uint32(16).sint32(message.leaderEpoch)
  }
  for (const one of message.entries ?? []) {
    writer.uint32(26).uint32(sizeMisplacedEntry(one))
    writeMisplacedEntry(one, writer)
  }
  if (message.hasMore !== undefined && message.hasMore !== false) {
    writer.uint32(32).bool(message.hasMore)
  }
}
function readMisplacedStateResponse(reader: Reader, end: number): MisplacedStateResponse {
  let errorCode = 0
  let leaderEpoch = 0
  const entries: MisplacedEntry[] = []
  let hasMore = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        errorCode = reader.int32()
        break
      case 16:
        leaderEpoch = reader.sint32()
        break
      case 26:
        entries.push(readMisplacedEntry(reader, readEnd(reader)))
        break
      case 32:
        hasMore = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { errorCode, leaderEpoch, entries, hasMore }
}
export const MisplacedStateResponse: Codec<MisplacedStateResponse, MisplacedStateResponseInput> = codec({ size: sizeMisplacedStateResponse, write: writeMisplacedStateResponse, read: readMisplacedStateResponse })

export interface MisplacedEntry {
  /** A group id, transactional id or share key. */
  readonly key: string
  readonly records: readonly MisplacedRecord[]
  /** The state depends on a transaction that has not ended. */
  readonly isUndecided: boolean
  /** The state cannot change any more. */
  readonly isFinal: boolean
}
export interface MisplacedEntryInput {
  readonly key?: string | undefined
  readonly records?: readonly MisplacedRecordInput[] | undefined
  readonly isUndecided?: boolean | undefined
  readonly isFinal?: boolean | undefined
}
function sizeMisplacedEntry(message: MisplacedEntryInput): number {
  let size = 0
  if (message.key !== undefined && message.key !== '') size += 1 + sizeString(message.key)
  for (const one of message.records ?? []) size += 1 + sizeNested(sizeMisplacedRecord(one))
  if (message.isUndecided !== undefined && message.isUndecided !== false) size += 1 + 1
  if (message.isFinal !== undefined && message.isFinal !== false) size += 1 + 1
  return size
}
function writeMisplacedEntry(message: MisplacedEntryInput, writer: WireWriter): void {
  if (message.key !== undefined && message.key !== '') {
    writer.uint32(10).string(message.key)
  }
  for (const one of message.records ?? []) {
    writer.uint32(18).uint32(sizeMisplacedRecord(one))
    writeMisplacedRecord(one, writer)
  }
  if (message.isUndecided !== undefined && message.isUndecided !== false) {
    writer.uint32(24).bool(message.isUndecided)
  }
  if (message.isFinal !== undefined && message.isFinal !== false) {
    writer.uint32(32).bool(message.isFinal)
  }
}
function readMisplacedEntry(reader: Reader, end: number): MisplacedEntry {
  let key = ''
  const records: MisplacedRecord[] = []
  let isUndecided = false
  let isFinal = false
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        key = reader.string()
        break
      case 18:
        records.push(readMisplacedRecord(reader, readEnd(reader)))
        break
      case 24:
        isUndecided = reader.bool()
        break
      case 32:
        isFinal = reader.bool()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { key, records, isUndecided, isFinal }
}
export const MisplacedEntry: Codec<MisplacedEntry, MisplacedEntryInput> = codec({ size: sizeMisplacedEntry, write: writeMisplacedEntry, read: readMisplacedEntry })

/** A record in the format of the coordinator's topic. */
export interface MisplacedRecord {
  readonly key: Buffer
  readonly value: Buffer
}
export interface MisplacedRecordInput {
  readonly key?: Uint8Array | undefined
  readonly value?: Uint8Array | undefined
}
function sizeMisplacedRecord(message: MisplacedRecordInput): number {
  let size = 0
  if (message.key !== undefined && message.key.length > 0) size += 1 + sizeBytes(message.key)
  if (message.value !== undefined && message.value.length > 0) size += 1 + sizeBytes(message.value)
  return size
}
function writeMisplacedRecord(message: MisplacedRecordInput, writer: WireWriter): void {
  if (message.key !== undefined && message.key.length > 0) {
    writer.uint32(10).bytes(message.key)
  }
  if (message.value !== undefined && message.value.length > 0) {
    writer.uint32(18).bytes(message.value)
  }
}
function readMisplacedRecord(reader: Reader, end: number): MisplacedRecord {
  let key: Buffer = noBytes
  let value: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        key = readBytes(reader)
        break
      case 18:
        value = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { key, value }
}
export const MisplacedRecord: Codec<MisplacedRecord, MisplacedRecordInput> = codec({ size: sizeMisplacedRecord, write: writeMisplacedRecord, read: readMisplacedRecord })

export type PingRequest = Readonly<Record<never, never>>
export type PingRequestInput = PingRequest
const sizePingRequest = (_message: PingRequestInput): number => 0
const writePingRequest = (_message: PingRequestInput, _writer: WireWriter): void => {}
function readPingRequest(reader: Reader, end: number): PingRequest {
  while (reader.pos < end) reader.skipType(reader.tag() & 7)
  checkEnd(reader, end)
  return {}
}
export const PingRequest: Codec<PingRequest, PingRequestInput> = codec({ size: sizePingRequest, write: writePingRequest, read: readPingRequest })

export interface PingResponse {
  readonly nodeId: number
  readonly incarnationId: string
}
export interface PingResponseInput {
  readonly nodeId?: number | undefined
  readonly incarnationId?: string | undefined
}
function sizePingResponse(message: PingResponseInput): number {
  let size = 0
  if (message.nodeId !== undefined && message.nodeId !== 0) size += 1 + sizeInt32(message.nodeId)
  if (message.incarnationId !== undefined && message.incarnationId !== '') size += 1 + sizeString(message.incarnationId)
  return size
}
function writePingResponse(message: PingResponseInput, writer: WireWriter): void {
  if (message.nodeId !== undefined && message.nodeId !== 0) {
    writer.uint32(8).int32(message.nodeId)
  }
  if (message.incarnationId !== undefined && message.incarnationId !== '') {
    writer.uint32(18).string(message.incarnationId)
  }
}
function readPingResponse(reader: Reader, end: number): PingResponse {
  let nodeId = 0
  let incarnationId = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        nodeId = reader.int32()
        break
      case 18:
        incarnationId = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { nodeId, incarnationId }
}
export const PingResponse: Codec<PingResponse, PingResponseInput> = codec({ size: sizePingResponse, write: writePingResponse, read: readPingResponse })

/**
 * Requests from brokers to the active controller. Any other node responds with NOT_CONTROLLER (41) and the id of the
 * current leader, if known.
 */
export const ControllerService = {
  /** A broker registers, and then sends heartbeats. A broken stream is a hint that the broker has died. */
  session: {
    path: '/gregor.controller.Controller/Session',
    request: BrokerMessage,
    response: ControllerMessage
  },
  /** A single request and its response. */
  call: {
    path: '/gregor.controller.Controller/Call',
    request: CallRequest,
    response: CallResponse
  },
  /** Checks whether the process is alive, and returns its incarnation. Used before a broker is fenced based on a hint. */
  ping: {
    path: '/gregor.controller.Controller/Ping',
    request: PingRequest,
    response: PingResponse
  }
} as const
