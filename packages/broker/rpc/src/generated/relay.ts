// Generated from proto/relay.proto by `npm run -w @gregor/rpc generate`. Do not edit.
import type { Reader } from 'protobufjs/minimal.js'
import { codec, type Codec } from '../wire/codec.ts'
import { checkEnd, noBytes, readBytes, readEnd } from '../wire/wire-reader.ts'
import { sizeBytes, sizeNested, sizeString, sizeUint32, type WireWriter } from '../wire/wire-writer.ts'

export interface RelayRequest {
  /** Only set in the first message. */
  readonly client: RelayedClient | undefined
  /** A Kafka request, without its size prefix. */
  readonly frame: Buffer
  readonly question: RelayedQuestion | undefined
}
export interface RelayRequestInput {
  readonly client?: RelayedClientInput | undefined
  readonly frame?: Uint8Array | undefined
  readonly question?: RelayedQuestionInput | undefined
}
function sizeRelayRequest(message: RelayRequestInput): number {
  let size = 0
  if (message.client !== undefined) size += 1 + sizeNested(sizeRelayedClient(message.client))
  if (message.frame !== undefined && message.frame.length > 0) size += 1 + sizeBytes(message.frame)
  if (message.question !== undefined) size += 1 + sizeNested(sizeRelayedQuestion(message.question))
  return size
}
function writeRelayRequest(message: RelayRequestInput, writer: WireWriter): void {
  if (message.client !== undefined) {
    writer.uint32(10).uint32(sizeRelayedClient(message.client))
    writeRelayedClient(message.client, writer)
  }
  if (message.frame !== undefined && message.frame.length > 0) {
    writer.uint32(18).bytes(message.frame)
  }
  if (message.question !== undefined) {
    writer.uint32(26).uint32(sizeRelayedQuestion(message.question))
    writeRelayedQuestion(message.question, writer)
  }
}
function readRelayRequest(reader: Reader, end: number): RelayRequest {
  let client: RelayedClient | undefined
  let frame: Buffer = noBytes
  let question: RelayedQuestion | undefined
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        client = readRelayedClient(reader, readEnd(reader))
        break
      case 18:
        frame = readBytes(reader)
        break
      case 26:
        question = readRelayedQuestion(reader, readEnd(reader))
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { client, frame, question }
}
export const RelayRequest: Codec<RelayRequest, RelayRequestInput> = codec({ size: sizeRelayRequest, write: writeRelayRequest, read: readRelayRequest })

export interface RelayResponse {
  /** A Kafka response, without its size prefix. */
  readonly frame: Buffer
  readonly answer: RelayedAnswer | undefined
  /** The reason for closing the connection. */
  readonly failure: string
}
export interface RelayResponseInput {
  readonly frame?: Uint8Array | undefined
  readonly answer?: RelayedAnswerInput | undefined
  readonly failure?: string | undefined
}
function sizeRelayResponse(message: RelayResponseInput): number {
  let size = 0
  if (message.frame !== undefined && message.frame.length > 0) size += 1 + sizeBytes(message.frame)
  if (message.answer !== undefined) size += 1 + sizeNested(sizeRelayedAnswer(message.answer))
  if (message.failure !== undefined && message.failure !== '') size += 1 + sizeString(message.failure)
  return size
}
function writeRelayResponse(message: RelayResponseInput, writer: WireWriter): void {
  if (message.frame !== undefined && message.frame.length > 0) {
    writer.uint32(10).bytes(message.frame)
  }
  if (message.answer !== undefined) {
    writer.uint32(18).uint32(sizeRelayedAnswer(message.answer))
    writeRelayedAnswer(message.answer, writer)
  }
  if (message.failure !== undefined && message.failure !== '') {
    writer.uint32(26).string(message.failure)
  }
}
function readRelayResponse(reader: Reader, end: number): RelayResponse {
  let frame: Buffer = noBytes
  let answer: RelayedAnswer | undefined
  let failure = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        frame = readBytes(reader)
        break
      case 18:
        answer = readRelayedAnswer(reader, readEnd(reader))
        break
      case 26:
        failure = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { frame, answer, failure }
}
export const RelayResponse: Codec<RelayResponse, RelayResponseInput> = codec({ size: sizeRelayResponse, write: writeRelayResponse, read: readRelayResponse })

export interface RelayedClient {
  readonly principal: string
  readonly remoteAddress: string
  readonly remotePort: number
  /** The Kafka listener whose rules admitted the client. */
  readonly listener: string
  readonly clientId: string
  /** The names of the topics, groups and transactional ids that belong to the job that sends the requests. */
  readonly jobResources: readonly string[]
}
export interface RelayedClientInput {
  readonly principal?: string | undefined
  readonly remoteAddress?: string | undefined
  readonly remotePort?: number | undefined
  readonly listener?: string | undefined
  readonly clientId?: string | undefined
  readonly jobResources?: readonly string[] | undefined
}
function sizeRelayedClient(message: RelayedClientInput): number {
  let size = 0
  if (message.principal !== undefined && message.principal !== '') size += 1 + sizeString(message.principal)
  if (message.remoteAddress !== undefined && message.remoteAddress !== '') size += 1 + sizeString(message.remoteAddress)
  if (message.remotePort !== undefined && message.remotePort !== 0) size += 1 + sizeUint32(message.remotePort)
  if (message.listener !== undefined && message.listener !== '') size += 1 + sizeString(message.listener)
  if (message.clientId !== undefined && message.clientId !== '') size += 1 + sizeString(message.clientId)
  for (const one of message.jobResources ?? []) size += 1 + sizeString(one)
  return size
}
function writeRelayedClient(message: RelayedClientInput, writer: WireWriter): void {
  if (message.principal !== undefined && message.principal !== '') {
    writer.uint32(10).string(message.principal)
  }
  if (message.remoteAddress !== undefined && message.remoteAddress !== '') {
    writer.uint32(18).string(message.remoteAddress)
  }
  if (message.remotePort !== undefined && message.remotePort !== 0) {
    writer.uint32(24).uint32(message.remotePort)
  }
  if (message.listener !== undefined && message.listener !== '') {
    writer.uint32(34).string(message.listener)
  }
  if (message.clientId !== undefined && message.clientId !== '') {
    writer.uint32(42).string(message.clientId)
  }
  for (const one of message.jobResources ?? []) {
    writer.uint32(50).string(one)
  }
}
function readRelayedClient(reader: Reader, end: number): RelayedClient {
  let principal = ''
  let remoteAddress = ''
  let remotePort = 0
  let listener = ''
  let clientId = ''
  const jobResources: string[] = []
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        principal = reader.string()
        break
      case 18:
        remoteAddress = reader.string()
        break
      case 24:
        remotePort = reader.uint32()
        break
      case 34:
        listener = reader.string()
        break
      case 42:
        clientId = reader.string()
        break
      case 50:
        jobResources.push(reader.string())
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { principal, remoteAddress, remotePort, listener, clientId, jobResources }
}
export const RelayedClient: Codec<RelayedClient, RelayedClientInput> = codec({ size: sizeRelayedClient, write: writeRelayedClient, read: readRelayedClient })

export interface RelayedQuestion {
  readonly method: string
  readonly url: string
  /** Scheme, host and port by which the client reached the first broker, and the path prefix of a proxy. */
  readonly origin: string
  readonly headers: readonly RelayedHeader[]
  readonly body: Buffer
}
export interface RelayedQuestionInput {
  readonly method?: string | undefined
  readonly url?: string | undefined
  readonly origin?: string | undefined
  readonly headers?: readonly RelayedHeaderInput[] | undefined
  readonly body?: Uint8Array | undefined
}
function sizeRelayedQuestion(message: RelayedQuestionInput): number {
  let size = 0
  if (message.method !== undefined && message.method !== '') size += 1 + sizeString(message.method)
  if (message.url !== undefined && message.url !== '') size += 1 + sizeString(message.url)
  if (message.origin !== undefined && message.origin !== '') size += 1 + sizeString(message.origin)
  for (const one of message.headers ?? []) size += 1 + sizeNested(sizeRelayedHeader(one))
  if (message.body !== undefined && message.body.length > 0) size += 1 + sizeBytes(message.body)
  return size
}
function writeRelayedQuestion(message: RelayedQuestionInput, writer: WireWriter): void {
  if (message.method !== undefined && message.method !== '') {
    writer.uint32(10).string(message.method)
  }
  if (message.url !== undefined && message.url !== '') {
    writer.uint32(18).string(message.url)
  }
  if (message.origin !== undefined && message.origin !== '') {
    writer.uint32(26).string(message.origin)
  }
  for (const one of message.headers ?? []) {
    writer.uint32(34).uint32(sizeRelayedHeader(one))
    writeRelayedHeader(one, writer)
  }
  if (message.body !== undefined && message.body.length > 0) {
    writer.uint32(42).bytes(message.body)
  }
}
function readRelayedQuestion(reader: Reader, end: number): RelayedQuestion {
  let method = ''
  let url = ''
  let origin = ''
  const headers: RelayedHeader[] = []
  let body: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        method = reader.string()
        break
      case 18:
        url = reader.string()
        break
      case 26:
        origin = reader.string()
        break
      case 34:
        headers.push(readRelayedHeader(reader, readEnd(reader)))
        break
      case 42:
        body = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { method, url, origin, headers, body }
}
export const RelayedQuestion: Codec<RelayedQuestion, RelayedQuestionInput> = codec({ size: sizeRelayedQuestion, write: writeRelayedQuestion, read: readRelayedQuestion })

export interface RelayedAnswer {
  readonly status: number
  readonly headers: readonly RelayedHeader[]
  readonly body: Buffer
}
export interface RelayedAnswerInput {
  readonly status?: number | undefined
  readonly headers?: readonly RelayedHeaderInput[] | undefined
  readonly body?: Uint8Array | undefined
}
function sizeRelayedAnswer(message: RelayedAnswerInput): number {
  let size = 0
  if (message.status !== undefined && message.status !== 0) size += 1 + sizeUint32(message.status)
  for (const one of message.headers ?? []) size += 1 + sizeNested(sizeRelayedHeader(one))
  if (message.body !== undefined && message.body.length > 0) size += 1 + sizeBytes(message.body)
  return size
}
function writeRelayedAnswer(message: RelayedAnswerInput, writer: WireWriter): void {
  if (message.status !== undefined && message.status !== 0) {
    writer.uint32(8).uint32(message.status)
  }
  for (const one of message.headers ?? []) {
    writer.uint32(18).uint32(sizeRelayedHeader(one))
    writeRelayedHeader(one, writer)
  }
  if (message.body !== undefined && message.body.length > 0) {
    writer.uint32(26).bytes(message.body)
  }
}
function readRelayedAnswer(reader: Reader, end: number): RelayedAnswer {
  let status = 0
  const headers: RelayedHeader[] = []
  let body: Buffer = noBytes
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 8:
        status = reader.uint32()
        break
      case 18:
        headers.push(readRelayedHeader(reader, readEnd(reader)))
        break
      case 26:
        body = readBytes(reader)
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { status, headers, body }
}
export const RelayedAnswer: Codec<RelayedAnswer, RelayedAnswerInput> = codec({ size: sizeRelayedAnswer, write: writeRelayedAnswer, read: readRelayedAnswer })

export interface RelayedHeader {
  readonly name: string
  readonly value: string
}
export interface RelayedHeaderInput {
  readonly name?: string | undefined
  readonly value?: string | undefined
}
function sizeRelayedHeader(message: RelayedHeaderInput): number {
  let size = 0
  if (message.name !== undefined && message.name !== '') size += 1 + sizeString(message.name)
  if (message.value !== undefined && message.value !== '') size += 1 + sizeString(message.value)
  return size
}
function writeRelayedHeader(message: RelayedHeaderInput, writer: WireWriter): void {
  if (message.name !== undefined && message.name !== '') {
    writer.uint32(10).string(message.name)
  }
  if (message.value !== undefined && message.value !== '') {
    writer.uint32(18).string(message.value)
  }
}
function readRelayedHeader(reader: Reader, end: number): RelayedHeader {
  let name = ''
  let value = ''
  while (reader.pos < end) {
    const tag = reader.tag()
    switch (tag) {
      case 10:
        name = reader.string()
        break
      case 18:
        value = reader.string()
        break
      default:
        reader.skipType(tag & 7)
    }
  }
  checkEnd(reader, end)
  return { name, value }
}
export const RelayedHeader: Codec<RelayedHeader, RelayedHeaderInput> = codec({ size: sizeRelayedHeader, write: writeRelayedHeader, read: readRelayedHeader })

/**
 * A broker calls another broker on behalf of an HTTP client. The receiver trusts the client's identity, and checks its
 * permissions itself.
 */
export const RelayService = {
  /**
   * Carries either a Kafka protocol connection or one HTTP request. The stream ends when the client disconnects.
   * A declared call is the request POST /calls/NAME.
   */
  relay: {
    path: '/gregor.relay.Relay/Relay',
    request: RelayRequest,
    response: RelayResponse
  }
} as const
