import {
  backoffMs,
  BrokerEpoch,
  NO_BROKER,
  type BrokerId,
  type Clock,
  type Logger,
  type Scheduler,
  type Timer
} from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type {
  BrokerMessageInput,
  ControllerMessage,
  HeartbeatReply,
  LogEndsInput,
  PeerStream,
  Refused,
  RegisterInput
} from '@gregor/rpc'
import type { BrokerLifecycle } from '../types.ts'
import { ClockSkew } from './clock-skew.ts'
import type { ControllerLink } from './controller-link.ts'
import type { LeaderTracker } from './leader-tracker.ts'

export interface BrokerLifecycleOptions {
  readonly nodeId: BrokerId
  /** Returns the broker's registration data. Called each time the broker registers. */
  readonly describe: () => RegisterInput
  /** Metadata index up to which this broker has applied changes. */
  readonly appliedIndex: () => number
  /** Whether the broker is too low on disk space to accept produced records. */
  readonly lacksRoom: () => boolean
  readonly isCordoned: () => boolean
  /** Returns the broker's log end offsets if the controller is waiting for them at this applied index. */
  readonly awaitedLogEnds?: (appliedIndex: number) => LogEndsInput | undefined
  /** Whether the metadata shows that the other brokers, and with them the quorum, are stopping or have stopped. */
  readonly isLastBroker: () => boolean
  readonly leader: LeaderTracker
  readonly linkTo: (controller: BrokerId) => ControllerLink | undefined
  readonly heartbeatIntervalMs: number
  readonly onRoundTrip?: (controller: BrokerId, roundTripMs: number) => void
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

type Session = PeerStream<BrokerMessageInput, ControllerMessage>

/** The backoff between connection attempts while no controller is known. */
const connectBackoff = { minMs: 20, maxMs: 500 }
/** Errors that are unlikely to clear soon, and the backoff to use after such an error. */
const permanentRejections: ReadonlySet<number> = new Set([
  ErrorCode.DUPLICATE_BROKER_REGISTRATION,
  ErrorCode.INVALID_REGISTRATION,
  ErrorCode.UNSUPPORTED_VERSION
])
const refusedBackoff = { minMs: 2_000, maxMs: 2_000 }
/** The heartbeat interval while the broker is waiting to be unfenced or to be allowed to shut down. */
const EAGER_INTERVAL_MS = 50
/** How long voters that are shutting down have to respond before they are considered stopped. */
const STOPPING_QUORUM_TIMEOUT_MS = 300

/** Keeps this broker registered with the active controller. */
export class BrokerSession implements BrokerLifecycle {
  readonly ready: Promise<void>
  readonly #options: BrokerLifecycleOptions
  readonly #epochListeners: ((epoch: BrokerEpoch) => void)[] = []
  #becomeReady!: () => void
  #refuse!: (error: Error) => void
  #epoch: BrokerEpoch = BrokerEpoch(-1)
  #fenced = true
  unansweredSinceMs: number | undefined
  readonly #skew = new ClockSkew()
  /** When each unanswered heartbeat of this session was sent. The controller responds to them in order. */
  #sentMs: number[] = []
  #roundTripMs = 0
  #session: Session | undefined
  #controller: BrokerId = NO_BROKER
  #timer: Timer | undefined
  #shutdown: ((letGo: boolean) => void) | undefined
  #retries = { count: 0, backoff: connectBackoff }
  /** The session on which the log end offsets were already sent. */
  #reportedOn: Session | undefined
  #isHeartbeatScheduled = false
  #started = false
  #askedToShutDown = false
  #stopped = false

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options
    this.ready = new Promise((resolve, reject) => {
      this.#becomeReady = resolve
      this.#refuse = reject
    })
    // Avoid an unhandled rejection if no caller awaits the promise. Callers that do await it still get the error.
    this.ready.catch(() => {})
  }

  get clockSkewMs(): number {
    return this.#skew.recentMs
  }

  get brokerEpoch(): BrokerEpoch {
    return this.#epoch
  }

  get fenced(): boolean {
    return this.#fenced
  }

  get isLastBroker(): boolean {
    return this.#options.isLastBroker()
  }

  /** True from the start of a controlled shutdown, or from `stop` if there was none. */
  get isStopping(): boolean {
    return this.#askedToShutDown || this.#stopped
  }

  /** True if the other voters have stopped, which is normal for the last broker when a whole cluster shuts down. */
  get #isQuorumGone(): boolean {
    const { clock, isLastBroker } = this.#options
    const silentMs = clock.monotonicMs() - (this.unansweredSinceMs ?? Infinity)
    return silentMs >= STOPPING_QUORUM_TIMEOUT_MS && isLastBroker()
  }

  onBrokerEpoch(listener: (epoch: BrokerEpoch) => void): void {
    this.#epochListeners.push(listener)
  }

  start(): void {
    this.#started = true
    this.#connect()
  }

  /** Moves the session to the new quorum leader immediately. */
  leaderChanged(): void {
    const { leader } = this.#options.leader
    if (!this.#started || this.#stopped || leader === NO_BROKER || leader === this.#controller) return
    this.#retries = { count: 0, backoff: connectBackoff }
    this.#session?.close()
    this.#session = undefined
    this.#connect()
  }

  /** Called after this broker has applied changes that the controller may be waiting for. */
  applied(): void {
    if (this.#epoch >= 0) this.#heartbeat()
  }

  /** Like `applied`, but sends one heartbeat for all the changes of this event-loop iteration. */
  scheduleHeartbeat(): void {
    if (this.#isHeartbeatScheduled) return
    this.#isHeartbeatScheduled = true
    this.#options.scheduler.defer(() => {
      this.#isHeartbeatScheduled = false
      this.applied()
    })
  }

  controlledShutdown(timeoutMs: number): Promise<{ readonly letGo: boolean }> {
    this.#askedToShutDown = true
    const { clock, scheduler } = this.#options
    const deadlineMs = clock.monotonicMs() + timeoutMs
    return new Promise((resolve) => {
      const check = (): void => {
        if (this.#isQuorumGone || clock.monotonicMs() >= deadlineMs) this.#shutdown?.(false)
        else timer = scheduler.after(EAGER_INTERVAL_MS, check)
      }
      let timer = scheduler.after(EAGER_INTERVAL_MS, check)
      this.#shutdown = (letGo) => {
        this.#shutdown = undefined
        timer.cancel()
        resolve({ letGo })
      }
      if (this.#epoch < 0) return this.#shutdown(false)
      this.#heartbeat()
    })
  }

  stop(): void {
    this.#stopped = true
    this.#timer?.cancel()
    this.#session?.close()
  }

  #connect(): void {
    if (this.#stopped || this.#session !== undefined) return
    this.#timer?.cancel()
    this.unansweredSinceMs ??= this.#options.clock.monotonicMs()
    const { leader, linkTo, describe } = this.#options
    const link = leader.leader === NO_BROKER ? undefined : linkTo(leader.leader)
    if (link === undefined) return this.#retry()
    this.#controller = leader.leader
    const session = link.session()
    this.#session = session
    this.#skew.forget()
    this.#sentMs = []
    this.#roundTripMs = 0
    session.listen({
      onMessage: (message) => this.#handle(session, message),
      onEnd: ({ kind, message }) => this.#ended(session, `${kind}: ${message}`)
    })
    session.send({ register: describe() })
  }

  #retry(): void {
    this.#later(backoffMs(this.#retries.count++, this.#retries.backoff), () => this.#connect())
  }

  #ended(session: Session, reason: string): void {
    if (this.#session !== session || this.#stopped) return
    this.#options.logger.debug({ controller: this.#controller }, `the session with the controller ended, ${reason}`)
    this.#session = undefined
    this.#controller = NO_BROKER
    this.#retry()
  }

  #handle(session: Session, { registered, heartbeat, refused }: ControllerMessage): void {
    if (this.#session !== session) return
    if (registered !== undefined) this.#registered(BrokerEpoch(registered.brokerEpoch))
    else if (heartbeat !== undefined) this.#onHeartbeatResponse(heartbeat)
    else if (refused !== undefined) this.#refused(refused)
  }

  #registered(epoch: BrokerEpoch): void {
    const { logger } = this.#options
    this.#retries = { count: 0, backoff: connectBackoff }
    if (epoch !== this.#epoch) {
      this.#epoch = epoch
      logger.info({ epoch, controller: this.#controller }, 'registered with the active controller')
      for (const listener of this.#epochListeners) listener(epoch)
    }
    this.#heartbeat()
  }

  #onHeartbeatResponse({ fenced, mayShutDown, wallMs }: HeartbeatReply): void {
    this.unansweredSinceMs = undefined
    this.#measureRoundTrip()
    this.#compareClocks(wallMs)
    if (fenced && !this.#fenced) this.#options.logger.warn({ epoch: this.#epoch }, 'this broker is fenced')
    this.#fenced = fenced
    if (!fenced) this.#becomeReady()
    if (mayShutDown) this.#shutdown?.(true)
    const eager = fenced || this.#shutdown !== undefined
    this.#later(eager ? EAGER_INTERVAL_MS : this.#options.heartbeatIntervalMs, () => this.#heartbeat())
  }

  #measureRoundTrip(): void {
    const { clock, nodeId, onRoundTrip } = this.#options
    const sentMs = this.#sentMs.shift()
    if (sentMs === undefined || this.#controller === nodeId) return
    this.#roundTripMs = clock.monotonicMs() - sentMs
    onRoundTrip?.(this.#controller, this.#roundTripMs)
  }

  #compareClocks(controllerMs: number): void {
    const { clock, logger } = this.#options
    const skew = this.#skew.answered({ nowMs: clock.monotonicMs(), wallMs: clock.wallMs(), controllerMs })
    if (skew === undefined) return
    const seconds = (Math.abs(skew.aheadMs) / 1_000).toFixed(1)
    logger.warn(
      { controller: this.#controller, ...skew },
      `the clock of this host is ${seconds} s ${skew.aheadMs > 0 ? 'ahead of' : 'behind'} that of controller ${this.#controller}: synchronize both with NTP. Timestamps, retention and time lag are off by the same amount`
    )
  }

  #refused({ errorCode, errorMessage }: Refused): void {
    if (errorCode === ErrorCode.NOT_CONTROLLER) return
    if (permanentRejections.has(errorCode)) {
      this.#options.logger.error({ errorCode }, `the controller rejected this broker: ${errorMessage}`)
      this.#refuse(new Error(errorMessage))
      this.#retries.backoff = refusedBackoff
      return
    }
    this.#options.logger.warn({ errorCode }, `the controller rejected the request: ${errorMessage}`)
  }

  #heartbeat(): void {
    const { appliedIndex, lacksRoom, isCordoned, heartbeatIntervalMs, clock } = this.#options
    // If there is no session, leave the timer alone, because it is scheduling the next connection attempt.
    if (this.#session === undefined) return
    const wantShutdown = this.#shutdown !== undefined
    const applied = appliedIndex()
    const mayReport = this.#reportedOn !== this.#session && applied >= this.#epoch
    const logEnds = mayReport ? this.#options.awaitedLogEnds?.(applied) : undefined
    if (logEnds !== undefined) this.#reportedOn = this.#session
    this.unansweredSinceMs ??= clock.monotonicMs()
    this.#skew.asked(clock.monotonicMs())
    this.#sentMs.push(clock.monotonicMs())
    this.#session.send({
      heartbeat: {
        brokerEpoch: this.#epoch,
        appliedIndex: applied,
        logEnds,
        wantShutdown,
        lacksRoom: lacksRoom(),
        cordoned: isCordoned(),
        roundTripMicros: Math.round(this.#roundTripMs * 1000)
      }
    })
    // The next heartbeat is scheduled when the response arrives. If no response arrives, this timer resends the current
    // heartbeat.
    this.#later(heartbeatIntervalMs, () => this.#heartbeat())
  }

  #later(delayMs: number, task: () => void): void {
    if (this.#stopped) return
    this.#timer?.cancel()
    this.#timer = this.#options.scheduler.after(delayMs, task)
  }
}
