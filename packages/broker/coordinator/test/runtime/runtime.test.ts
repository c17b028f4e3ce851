import { describe, expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { CoordinatorRuntime } from '../../src/runtime/runtime.ts'
import { KeyValueCore, keyValueCodec, type PutResponse } from '../support/key-value-core.ts'
import { SteppedTime } from '../support/stepped-time.ts'
import { MemoryLog } from '../support/memory-log.ts'

function startRuntime(log = new MemoryLog()) {
  const time = new SteppedTime()
  const events: string[] = []
  const runtime = new CoordinatorRuntime({
    createCore: () => new KeyValueCore(),
    codec: keyValueCodec,
    log,
    clock: time,
    scheduler: time,
    logger: silentLogger,
    observer: {
      event: (event: string, partition: number) => void events.push(`${partition} ${event}`),
      loaded: () => {},
      appended: () => {},
      appendFailed: () => {}
    }
  })
  const put = (partition: number, key: string, value: string): Promise<PutResponse> =>
    runtime.submit(partition, {
      input: (request) => ({ type: 'put', request, key, value }),
      failure: (errorCode) => ({ before: undefined, errorCode })
    })
  const read = (partition: number, key: string): Promise<string | undefined> =>
    runtime.submit<string | undefined>(partition, {
      input: (request) => ({ type: 'read', request, key }),
      failure: (errorCode) => `error ${errorCode}`
    })
  return { runtime, time, log, events, put, read }
}

const settled = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve))

describe('coordinator partitions', () => {
  test('serve requests only while this broker leads them', async () => {
    const { runtime, read, put } = startRuntime()
    expect(await put(0, 'k', 'v')).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR })
    runtime.onLeadership(0, true, 5)
    expect([...runtime.loadingPartitions()]).toEqual([0])
    expect(await read(0, 'k')).toBe(`error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`)
    await settled()
    expect(await read(0, 'k')).toBeUndefined()
    expect([...runtime.activePartitions()]).toEqual([0])
    runtime.onLeadership(0, false, 6)
    expect(await read(0, 'k')).toBe(`error ${ErrorCode.NOT_COORDINATOR}`)
  })

  test('fail their pending requests when the broker loses leadership, and reload the committed state when it regains leadership', async () => {
    const { runtime, time, log, put, read } = startRuntime()
    runtime.onLeadership(0, true, 1)
    await settled()
    const committed = put(0, 'k', 'committed')
    time.runDeferred()
    log.commit()
    await committed
    const waiting = put(0, 'k', 'lost')
    time.runDeferred()
    runtime.onLeadership(0, false, 2)
    expect(await waiting).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR })
    runtime.onLeadership(0, true, 3)
    await settled()
    expect(await read(0, 'k')).toBe('committed')
    log.commit()
    expect(await read(0, 'k')).toBe('committed')
  })

  test('ignore leadership changes that are duplicates or have an older epoch', async () => {
    const { runtime, events, read } = startRuntime()
    runtime.onLeadership(0, true, 5)
    await settled()
    runtime.onLeadership(0, false, 4)
    runtime.onLeadership(0, true, 5)
    await settled()
    expect(await read(0, 'k')).toBeUndefined()
    expect(events).toEqual(['0 loaded'])
    runtime.onLeadership(0, true, 6)
    await settled()
    expect(events).toEqual(['0 loaded', '0 loaded'])
  })

  test('leave no state behind if leadership is lost while loading', async () => {
    const { runtime, log, events, read } = startRuntime()
    log.holdScans()
    runtime.onLeadership(0, true, 1)
    runtime.onLeadership(0, false, 2)
    log.releaseScans()
    await settled()
    expect(await read(0, 'k')).toBe(`error ${ErrorCode.NOT_COORDINATOR}`)
    expect(events).toEqual([])
  })

  test('retry loading with increasing backoff while the log cannot be read', async () => {
    const { runtime, time, log, read } = startRuntime()
    log.scanError = new Error('EIO')
    runtime.onLeadership(0, true, 1)
    await settled()
    expect(await read(0, 'k')).toBe(`error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`)
    time.advance(100)
    await settled()
    log.scanError = undefined
    time.advance(199)
    await settled()
    expect(await read(0, 'k')).toBe(`error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`)
    time.advance(1)
    await settled()
    expect(await read(0, 'k')).toBeUndefined()
  })

  test('rebuild the state from the log after an append with an unknown outcome', async () => {
    const { runtime, time, log, put, read } = startRuntime()
    runtime.onLeadership(0, true, 1)
    await settled()
    const doubtful = put(0, 'k', 'v')
    time.runDeferred()
    log.timeOut(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(await doubtful).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR })
    time.advance(100)
    await settled()
    expect(await read(0, 'k')).toBe('v')
  })

  test('every partition receives every broadcast, but only after it has finished loading', async () => {
    const { runtime, time, log, events } = startRuntime()
    runtime.onLeadership(0, true, 1)
    await settled()
    log.holdScans()
    runtime.onLeadership(1, true, 1)
    runtime.broadcast(() => ({ type: 'remind', key: 'news', delayMs: 1 }))
    log.releaseScans()
    await settled()
    time.advance(5)
    expect(events).toEqual(['0 loaded', '1 loaded', '0 news', '1 news'])
  })

  test('stop serving requests, loading state and scheduling timers once the runtime is closed', async () => {
    const { runtime, time, log, read } = startRuntime()
    log.scanError = new Error('EIO')
    runtime.onLeadership(0, true, 1)
    await settled()
    expect(time.timerCount).toBe(1)
    runtime.close()
    runtime.onLeadership(1, true, 1)
    await settled()
    expect(time.timerCount).toBe(0)
    expect(await read(1, 'k')).toBe(`error ${ErrorCode.NOT_COORDINATOR}`)
  })
})
