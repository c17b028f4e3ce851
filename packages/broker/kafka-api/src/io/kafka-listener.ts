import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { addressText, plainAddress, shortageAdvice, type Timer, whereToListen } from '@gregor/base'
import { anonymousPrincipal } from '@gregor/metadata'
import { TlsAcceptor, type TlsOutcome } from '@gregor/tls'
import { SaslSession } from '../authentication/sasl-session.ts'
import { CONNECTION_BYTES } from '../memory/connection-budget.ts'
import type { ClientListener, ClientListenerOptions } from '../network/client-listener.ts'
import type { Delay } from '../network/connection-quota.ts'
import { plaintextRejection } from '../network/foreign-protocol.ts'
import {
  registerListenerGauges,
  listenerInstruments,
  type ListenerInstruments,
  type ListenerLoad
} from '../network/listener-metrics.ts'
import { quotaWindows } from '../quotas/recent-use.ts'
import { RecentWaits } from '../quotas/recent-waits.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { ClientSocket } from './client-socket.ts'
import { readUrl } from './read-url.ts'
import { descriptorOf } from './socket-descriptor.ts'
import { readBytesFor, withLimitedReads } from './socket-reads.ts'

const IDLE_CHECK_MS = 5000

const CHECK_MS_MIN = 1

let lastConnectionId = 0

const ignore = (): void => {}

export function createKafkaListener(options: ClientListenerOptions): ClientListener {
  return new KafkaListener(options)
}

export class KafkaListener implements ClientListener {
  readonly name: string
  private readonly options: ClientListenerOptions
  private readonly server: Server
  private readonly instruments: ListenerInstruments
  private readonly sockets = new Set<ClientSocket>()
  /** Undefined for a plaintext listener. */
  private readonly tls: TlsAcceptor | undefined
  /** Connections that are waiting because of max.connection.creation.rate or connection_creation_rate. */
  private readonly waiting = new Map<Socket, Timer>()
  private readonly waits: RecentWaits
  private readonly addressWaits: RecentWaits
  /** Unlike `sockets`, this includes connections that are waiting or in their TLS handshake. */
  private accepted = 0
  private idleCheck: Timer | undefined
  private onEmpty: (() => void) | undefined

  constructor(options: ClientListenerOptions) {
    this.options = options
    this.name = options.address.name
    this.instruments = listenerInstruments(options.metrics, this.name)
    const windows = quotaWindows(options.config)
    this.waits = new RecentWaits(windows)
    this.addressWaits = new RecentWaits(windows)
    registerListenerGauges(options.metrics, this.name, () => this.load())
    this.tls = options.tls && new TlsAcceptor(options.tls)
    this.server = createServer((socket) =>
      this.accept(this.tls === undefined ? withLimitedReads(socket, this.readBytes) : socket)
    )
    if (options.background === true) this.server.unref()
  }

  get port(): number {
    return (this.server.address() as AddressInfo | null)?.port ?? this.options.address.port
  }

  get connectionCount(): number {
    return this.sockets.size
  }

  async start(): Promise<void> {
    const { address, backlog, sasl } = this.options
    await Promise.all((sasl?.mechanisms ?? []).map(async (mechanism) => mechanism.start?.(readUrl)))
    await new Promise<void>((resolve, reject) => {
      this.server.once('error', reject)
      this.server.listen({ ...whereToListen(address), backlog }, () => {
        this.server.off('error', reject)
        resolve()
      })
    })
    this.server.on('error', (error) =>
      this.options.log.error('accept', { err: error, listener: this.name }, 'Cannot accept connections')
    )
    this.countAccepted(0)
    this.scheduleIdleCheck()
  }

  async stop(options: { readonly graceMs: number }): Promise<void> {
    this.idleCheck?.cancel()
    for (const mechanism of this.options.sasl?.mechanisms ?? []) mechanism.stop?.()
    const closed = new Promise<void>((resolve) => {
      this.server.close(() => resolve())
    })
    const emptied = new Promise<void>((resolve) => {
      this.onEmpty = resolve
    })
    for (const socket of this.waiting.keys()) socket.destroy()
    this.tls?.close()
    for (const socket of this.sockets) socket.drain()
    if (this.sockets.size > 0) {
      const grace = this.options.scheduler.after(options.graceMs, () => this.destroyAll())
      await emptied
      grace.cancel()
    }
    await closed
  }

  private load(): ListenerLoad {
    const nowMs = this.options.clock.monotonicMs()
    const load = {
      connections: this.sockets.size,
      requestsQueued: 0,
      responsesQueued: 0,
      bufferedBytes: 0,
      waitMs: this.waits.averageMs(nowMs),
      addressWaitMs: this.addressWaits.averageMs(nowMs)
    }
    for (const socket of this.sockets) {
      const { requestsQueued, responsesQueued, bufferedBytes } = socket.load
      load.requestsQueued += requestsQueued
      load.responsesQueued += responsesQueued
      load.bufferedBytes += bufferedBytes
    }
    return load
  }

  private destroyAll(): void {
    for (const socket of this.sockets) socket.destroy()
  }

  private readonly readBytes = (): number => readBytesFor(this.sockets.size)

  /** Counts the connection's memory until it closes. Returns false if there is not enough. */
  private reserveMemory(socket: Socket, client: string): boolean {
    const {
      memory: { connections },
      log
    } = this.options
    const bytes = CONNECTION_BYTES[this.tls === undefined ? 'plaintext' : 'tls']
    if (connections.tryTake(bytes)) {
      this.countAccepted(1)
      socket.once('close', () => {
        connections.release(bytes)
        this.countAccepted(-1)
      })
      return true
    }
    const message = 'Refused a connection: the memory for connections is used up. Raise gregor.memory.max.bytes'
    log.warn('memory', { listener: this.name, client }, message)
    this.instruments.refused.inc()
    return false
  }

  private countAccepted(change: number): void {
    this.accepted += change
    const descriptor = descriptorOf(this.server)
    if (descriptor !== undefined) this.options.limitSockets?.(descriptor, this.accepted)
  }

  private accept(socket: Socket): void {
    if (this.options.background === true) socket.unref()
    // The client has already disconnected.
    if (socket.remoteAddress === undefined) {
      socket.destroy()
      return
    }
    const remoteAddress = plainAddress(socket.remoteAddress)
    if (!this.reserveMemory(socket, remoteAddress)) return void socket.destroy()
    const { quota, clock, log } = this.options
    const admission = quota.admit(remoteAddress, clock.monotonicMs())
    if ('refusedBy' in admission) {
      const { refusedBy } = admission
      log.warn(
        refusedBy,
        { listener: this.name, client: remoteAddress },
        refusedBy === 'open files'
          ? `Refused a connection: ${shortageAdvice('EMFILE')}`
          : `Refused a connection: the limit ${refusedBy} has been reached`
      )
      this.instruments.refused.inc()
      socket.destroy()
      return
    }
    const waits = admission.held === true ? this.addressWaits : this.waits
    waits.add(admission.delayMs, clock.monotonicMs())
    if (admission.held === true) {
      const fields = { listener: this.name, client: remoteAddress }
      log.warn('held', fields, 'Refused a connection: its address has exceeded connection_creation_rate')
      this.instruments.refused.inc()
    }
    if (admission.delayMs === 0) this.open(socket, remoteAddress)
    else this.decideLater(socket, remoteAddress, admission)
  }

  /** The broker does not read from the socket during the delay, so the client just sees a slow connection. */
  private decideLater(socket: Socket, remoteAddress: string, { delayMs, held }: Delay): void {
    const leave = (): void => {
      this.waiting.get(socket)?.cancel()
      this.waiting.delete(socket)
      this.options.quota.release(remoteAddress)
    }
    const turn = this.options.scheduler.after(delayMs, () => {
      if (held === true) {
        socket.destroy()
        return
      }
      this.waiting.delete(socket)
      socket.off('close', leave).off('error', ignore)
      this.open(socket, remoteAddress)
    })
    this.waiting.set(socket, turn)
    socket.once('close', leave).on('error', ignore)
  }

  private open(socket: Socket, remoteAddress: string): void {
    if (this.tls === undefined) this.serve(socket, remoteAddress, anonymousPrincipal)
    else this.secure(socket, remoteAddress, this.tls)
  }

  private secure(socket: Socket, remoteAddress: string, tls: TlsAcceptor): void {
    const { log, audit, quota } = this.options
    const { remotePort = 0 } = socket
    const fields = { listener: this.name, client: addressText({ host: remoteAddress, port: remotePort }) }
    const leave = (): void => quota.release(remoteAddress)
    socket.once('close', leave)
    const outcome: TlsOutcome = {
      secured: (secured, user) => {
        socket.off('close', leave)
        const principal = user === undefined ? anonymousPrincipal : `User:${user}`
        log.debug({ ...fields, principal }, 'a client has connected with TLS')
        this.serve(secured, remoteAddress, principal)
      },
      refused: ({ reason, what }) => {
        const client = { principal: anonymousPrincipal, remoteAddress, remotePort, listener: this.name }
        audit.refusedLogin(`TLS: ${reason}`, client, `Refused a connection: the client ${what}`)
        this.instruments.authenticationsFailed(reason).inc()
      }
    }
    tls.accept(socket, outcome, plaintextRejection)
  }

  private serve(socket: Socket, remoteAddress: string, principal: string): void {
    const { config, dispatcher, sasl, clock, scheduler, log, audit, admin } = this.options
    this.instruments.opened.inc()
    const connection = {
      id: ++lastConnectionId,
      listener: this.name,
      remoteAddress,
      remotePort: socket.remotePort ?? 0,
      principal,
      sendsSlices: this.tls === undefined
    }
    this.sockets.add(
      new ClientSocket({
        socket,
        connection: sasl === undefined ? connection : loggingIn(connection, new SaslSession(sasl.mechanisms)),
        dispatcher,
        sasl,
        scheduler,
        clock,
        log,
        audit,
        instruments: this.instruments,
        admin,
        frameBytesMax: config['socket.request.max.bytes'],
        requestsMax: config['queued.max.requests'],
        readBytes: this.readBytes,
        memory: this.options.memory,
        onClosed: (closed) => this.forget(closed)
      })
    )
  }

  private forget(socket: ClientSocket): void {
    const { remoteAddress } = socket.connection
    this.instruments.closed.inc()
    this.options.quota.release(remoteAddress)
    this.sockets.delete(socket)
    if (this.sockets.size === 0) this.onEmpty?.()
  }

  private scheduleIdleCheck(): void {
    const { config, scheduler } = this.options
    const maxIdleMs = config['connections.max.idle.ms']
    const idleMsMax = maxIdleMs < 0 ? Infinity : maxIdleMs
    const blockingOthersMsMax = config['request.timeout.ms']
    const everyMs = Math.max(CHECK_MS_MIN, Math.min(IDLE_CHECK_MS, idleMsMax, blockingOthersMsMax))
    this.idleCheck = scheduler.after(everyMs, () => {
      this.closeIdle(idleMsMax, blockingOthersMsMax)
      this.scheduleIdleCheck()
    })
  }

  /** Closes idle connections, and connections that have blocked others for more than `blockingOthersMsMax`. */
  private closeIdle(idleMsMax: number, blockingOthersMsMax: number): void {
    const nowMs = this.options.clock.monotonicMs()
    for (const socket of this.sockets) {
      if (socket.blockingOthersMs(nowMs) > blockingOthersMsMax) socket.closeToFreeMemory(nowMs)
      if (socket.idleMs(nowMs) <= idleMsMax) continue
      this.instruments.idle.inc()
      socket.destroy()
    }
  }
}

/** Wraps a connection so that its principal comes from the SASL session. */
function loggingIn(connection: ClientConnection, sasl: SaslSession): ClientConnection {
  return {
    ...connection,
    sasl,
    get principal() {
      return sasl.principal
    }
  }
}
