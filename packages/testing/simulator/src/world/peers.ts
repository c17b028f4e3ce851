import type { Timer } from '@gregor/base'
import {
  BrokerMessage,
  CallRequest,
  CallResponse,
  checkGreeting,
  ControllerMessage,
  decodeRaftBatch,
  encodeRaftBatch,
  FollowerMessage,
  type Greeting,
  LeaderMessage,
  RelayRequest,
  RelayResponse,
  type LocalIdentity,
  type PeerAddress,
  type PeerConnection,
  PeerError,
  type PeerHandlers,
  type PeerIdentity,
  type Peers,
  type PeerServer,
  type PeerStream,
  type RaftBatch
} from '@gregor/rpc'
import type { RaftMessage } from 'raft-ts'
import { keepaliveMs, type SimNetwork } from './network.ts'
import { type Codec, SimStream } from './peer-stream.ts'
import { SimProcess } from './sim-process.ts'

/** How long to wait when connecting to an unresponsive host (rpc's connectTimeoutMs). */
const CONNECT_TIMEOUT_MS = 2_000

type StreamKind = 'raft' | 'session' | 'follow' | 'relay'

const codecs = {
  raft: {
    request: { encode: encodeRaftBatch, decode: decodeRaftBatch },
    response: { encode: encodeRaftBatch, decode: decodeRaftBatch }
  },
  session: { request: BrokerMessage, response: ControllerMessage },
  follow: { request: FollowerMessage, response: LeaderMessage },
  relay: { request: RelayRequest, response: RelayResponse }
} as unknown as Record<StreamKind, { readonly request: Codec; readonly response: Codec }>

interface Listening {
  readonly process: SimProcess
  readonly identity: LocalIdentity
  readonly handlers: Partial<PeerHandlers>
}

interface Dialer extends Omit<Listening, 'handlers'> {
  readonly address: PeerAddress
}

export interface PeerWorldOptions {
  readonly network: SimNetwork
  readonly onRaftSent: (process: SimProcess, message: RaftMessage) => void
}

/** The peer listeners by node id. Node ids are the only addresses in the simulated network. */
export class PeerWorld {
  readonly #options: PeerWorldOptions
  readonly #servers = new Map<number, Listening>()
  readonly #streams = new Set<SimStream>()

  constructor(options: PeerWorldOptions) {
    this.#options = options
  }

  peers(process: SimProcess, identity: LocalIdentity): Peers {
    return { connect: (address) => this.#connect({ process, identity, address }) }
  }

  server(process: SimProcess, identity: LocalIdentity): PeerServer {
    const handlers: Partial<PeerHandlers> = {}
    const listening = { process, identity, handlers }
    return {
      register: (added) => void Object.assign(handlers, added),
      listen: async () => {
        this.#servers.set(identity.nodeId, listening)
        return { host: `node${identity.nodeId}`, port: 9093 }
      },
      close: async () => {
        if (this.#servers.get(identity.nodeId) === listening) this.#servers.delete(identity.nodeId)
        for (const stream of this.#streams) if (stream.far.process === process) stream.far.close()
      }
    }
  }

  /** Called when a process has exited. If the host is still running, the process's connections are reset. */
  gone(process: SimProcess, hostRuns: boolean): void {
    if (this.#servers.get(process.host)?.process === process) this.#servers.delete(process.host)
    const isOwn = ({ near, far }: SimStream): boolean => near.process === process || far.process === process
    if (!hostRuns) return this.#options.network.afterKeepalive((each) => each instanceof SimStream && isOwn(each))
    for (const stream of this.#streams) if (isOwn(stream)) stream.reset(process.host)
  }

  #connect(from: Dialer): PeerConnection {
    const open = new Set<() => void>()
    const stream = <Outgoing, Incoming>(kind: StreamKind): PeerStream<Outgoing, Incoming> => {
      const opened = this.#open(kind, from)
      open.add(() => opened.near.close())
      return opened.near
    }
    return {
      address: from.address,
      raft: () => stream('raft'),
      session: () => stream('session'),
      follow: () => stream('follow'),
      relay: () => stream('relay'),
      call: (request, { deadlineMs }) => {
        const bytes = CallRequest.encode(request)
        return this.#exchange(from, {
          label: `call ${bytes.length}`,
          deadlineMs,
          answer: async ({ handlers }, peer) => {
            if (handlers.call === undefined) throw new PeerError('refused', 'no handler for calls yet')
            return CallResponse.encode(await handlers.call(CallRequest.decode(Buffer.from(bytes)), peer))
          }
        }).then((answer) => CallResponse.decode(answer))
      },
      ping: ({ deadlineMs }) =>
        this.#exchange(from, {
          label: 'ping',
          deadlineMs,
          answer: async ({ identity }) => ({ nodeId: identity.nodeId, incarnationId: identity.incarnationId })
        }),
      close: () => {
        for (const close of open) close()
        open.clear()
      }
    }
  }

  #open(kind: StreamKind, from: Dialer): SimStream {
    const { network } = this.#options
    const { process, identity, address } = from
    const to = network.resolve(process.host, address.nodeId)
    const server = this.#servers.get(to)
    const stream = new SimStream({
      network,
      label: kind,
      dialling: process,
      accepting: server?.process ?? deadProcessAt(network, to),
      ...codecs[kind],
      windowBytes: network.profile.windowBytes,
      ...(kind === 'raft' ? { scatter: (batch, deliver) => this.#scatter(process, batch as RaftBatch, deliver) } : {})
    })
    if (process.dead) return stream
    const fail = (message: string, kindOfEnd: 'broken' | 'refused' = 'broken'): void => {
      stream.near.finish({ kind: kindOfEnd, message })
      stream.far.finish({ kind: kindOfEnd, message })
    }
    this.#forgetEnded()
    this.#streams.add(stream)
    if (server === undefined) {
      process.after(network.passes(process.host, to) ? network.delayMs(process.host, to) : CONNECT_TIMEOUT_MS, () =>
        fail(`node ${to} is not listening`)
      )
      return stream
    }
    let arrived = false
    const greeting = greetingOf(identity, address.nodeId)
    stream.near.pipe.send(`open ${kind} ${process.host}>${to}`, () => {
      arrived = true
      const listening = this.#servers.get(to)
      const handler = listening?.handlers[kind]
      if (listening?.process !== server.process || handler === undefined)
        return fail(`node ${to} is not ready`, 'refused')
      const admitted = checkGreeting(greeting, listening.identity)
      if (!admitted.ok) return fail(admitted.error, 'refused')
      return handler(stream.far, admitted.value)
    })
    process.after(CONNECT_TIMEOUT_MS, () => {
      if (!arrived) fail('connection timed out')
    })
    return stream
  }

  /** Raft messages may be lost, duplicated and reordered. */
  #scatter(
    process: SimProcess,
    batch: RaftBatch,
    deliver: (part: unknown, extraDelayMs: number | undefined) => void
  ): void {
    const { network, onRaftSent } = this.#options
    const { random, profile } = network
    for (const message of batch) if (message.type !== 'snapshotChunk') onRaftSent(process, message)
    // An empty batch is a snapshot acknowledgement. Deliver it reliably, because snapshots use an ordinary connection.
    if (
      batch.length === 0 ||
      (profile.raftLoss === 0 && profile.raftDuplication === 0 && profile.raftReordering === 0)
    ) {
      deliver(batch, undefined)
      return
    }
    for (const message of batch) {
      // Never drop or reorder snapshot chunks, because they rely on their connection to preserve the order.
      if (message.type === 'snapshotChunk') {
        deliver([message], undefined)
        continue
      }
      if (random.chance(profile.raftLoss)) continue
      if (random.chance(profile.raftDuplication)) deliver([message], random.between(0, 150))
      deliver([message], random.chance(profile.raftReordering) ? random.between(0, 80) : undefined)
    }
  }

  /** Delivers a request and its response. If either is lost, the call fails at its deadline or a keepalive timeout. */
  #exchange<Reply>(
    from: Dialer,
    exchange: {
      readonly label: string
      readonly deadlineMs: number
      readonly answer: (server: Listening, peer: PeerIdentity) => Promise<Reply>
    }
  ): Promise<Reply> {
    const { network } = this.#options
    const { process, identity, address } = from
    const to = network.resolve(process.host, address.nodeId)
    return new Promise((resolve, reject) => {
      const server = this.#servers.get(to)
      let isLost = !network.passes(process.host, to)
      const wait = (leftMs: number): Timer =>
        process.after(Math.min(leftMs, keepaliveMs.most), () => {
          if (leftMs <= keepaliveMs.most)
            reject(new PeerError('deadline', `node ${to} did not respond within ${exchange.deadlineMs} ms`))
          else if (isLost || server?.process.dead === true)
            reject(new PeerError('broken', `the connection to node ${to} was lost`))
          else timer = wait(leftMs - keepaliveMs.most)
        })
      let timer = wait(exchange.deadlineMs)
      const back = (label: string, deliver: () => void): void => {
        isLost = !network.passes(to, process.host)
        network.carry(to, process, {
          label,
          deliver: () => {
            timer.cancel()
            deliver()
          }
        })
      }
      if (process.dead) return
      if (server === undefined) {
        if (network.passes(process.host, to)) {
          back('refused', () => reject(new PeerError('broken', `node ${to} is not listening`)))
        }
        return
      }
      network.carry(process.host, server.process, {
        label: `${exchange.label} ${process.host}>${to}`,
        deliver: () => {
          const admitted = checkGreeting(greetingOf(identity, address.nodeId), server.identity)
          if (!admitted.ok) return back('refused', () => reject(new PeerError('refused', admitted.error)))
          exchange.answer(server, admitted.value).then(
            (answer) => {
              if (!server.process.dead) back(`answer ${exchange.label} ${to}>${process.host}`, () => resolve(answer))
            },
            (error: unknown) => {
              const failure = error instanceof PeerError ? error : new PeerError('broken', String(error))
              if (!server.process.dead) back('failed', () => reject(failure))
            }
          )
        }
      })
    })
  }

  #forgetEnded(): void {
    for (const stream of this.#streams) if (stream.near.ended && stream.far.ended) this.#streams.delete(stream)
  }
}

function greetingOf(identity: LocalIdentity, toNodeId: number): Greeting {
  return {
    clusterId: identity.clusterId(),
    fromNodeId: identity.nodeId,
    incarnationId: identity.incarnationId,
    toNodeId,
    features: identity.features,
    directoryId: identity.directoryId,
    rack: identity.rack
  }
}

/** Returns a placeholder process for a host where no node is listening. */
function deadProcessAt({ time }: SimNetwork, host: number): SimProcess {
  const nobody = new SimProcess({ name: `no node at ${host}`, host, time })
  nobody.dead = true
  return nobody
}
