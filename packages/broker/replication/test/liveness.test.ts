import { BrokerId } from '@gregor/base'
import { FailureDetector } from '@gregor/rpc'
import { expect, test } from '@jest/globals'
import { Liveness } from '../src/liveness.ts'

/** A manually driven event loop. It runs the due timers, then reads incoming messages, and then runs deferred tasks. */
class Loop {
  nowMs = 0
  #timers: { readonly atMs: number; readonly task: () => void }[] = []
  #deferred: (() => void)[] = []

  monotonicMs(): number {
    return this.nowMs
  }

  wallMs(): number {
    return this.nowMs
  }

  after(delayMs: number, task: () => void): { cancel: () => void } {
    const timer = { atMs: this.nowMs + delayMs, task }
    this.#timers.push(timer)
    return { cancel: () => (this.#timers = this.#timers.filter((other) => other !== timer)) }
  }

  defer(task: () => void): void {
    this.#deferred.push(task)
  }

  turn(afterMs: number, arrived: () => void = () => {}): void {
    this.nowMs += afterMs
    const due = this.#timers.filter(({ atMs }) => atMs <= this.nowMs)
    this.#timers = this.#timers.filter((timer) => !due.includes(timer))
    for (const { task } of due) task()
    arrived()
    for (const task of this.#deferred.splice(0)) task()
  }
}

function watch(loop: Loop): {
  readonly liveness: Liveness
  readonly silences: number[]
  readonly detector: FailureDetector
} {
  const silences: number[] = []
  const detector = new FailureDetector()
  const liveness = new Liveness({
    peer: BrokerId(2),
    peerRole: 'follower',
    detector,
    clock: loop,
    scheduler: loop,
    heartbeatMs: 200,
    timeoutMs: 700,
    sendHeartbeat: () => liveness.sent(),
    onSilence: (silentMs) => {
      silences.push(silentMs)
      liveness.stop()
    }
  })
  return { liveness, silences, detector }
}

test('a peer is reported after 700 ms of silence', () => {
  const loop = new Loop()
  const { silences } = watch(loop)
  for (let turn = 0; turn < 3; turn++) loop.turn(200)
  expect(silences).toEqual([])
  loop.turn(200)
  expect(silences).toEqual([800])
})

test('a peer that is known to be slow is allowed to stay silent for longer', () => {
  const loop = new Loop()
  const { silences, detector } = watch(loop)
  detector.heard(BrokerId(2), { gapMs: 600, nowMs: 0 })
  for (let turn = 0; turn < 7; turn++) loop.turn(200)
  expect(silences).toEqual([])
  loop.turn(200)
  expect(silences).toEqual([1_600])
})

test('messages that arrived while this process was stalled are read before the peer is declared dead', () => {
  const loop = new Loop()
  const { liveness, silences } = watch(loop)
  for (let turn = 0; turn < 3; turn++) loop.turn(200)
  loop.turn(390, () => liveness.heard())
  expect(silences).toEqual([])
})
