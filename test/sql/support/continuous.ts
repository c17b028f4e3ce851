import { readFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { type ClientContext, Cluster, dialWith, parseBootstrap, Producer, type SaslLogin } from '@gregor/client'
import type { TestCluster } from '../../support/brokers/cluster.ts'
import { http, type HttpOptions, urlOf } from '../../support/clients/http.ts'
import { until } from './patience.ts'
import { sql, type SqlOptions } from './sql.ts'

export interface Job {
  readonly name: string
  readonly state: string
  readonly broker: number | null
  readonly restarts: number
  readonly error: string | null
  readonly lag: number | null
  readonly details: Readonly<Record<string, string | number | null>>
  readonly groupId: string
  readonly stateTopic: string
}

export interface TestRecord {
  readonly partition?: number
  readonly key?: string | Buffer
  /** A string or a Buffer is written as it is, null as a tombstone, and anything else as JSON. */
  readonly value: unknown
}

export function clientContext(cluster: TestCluster, sasl?: SaslLogin): ClientContext {
  return {
    cluster: new Cluster({ bootstrap: parseBootstrap(cluster.bootstrap), dial: dialWith({ timeoutMs: 10_000, sasl }) }),
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    pause: (delayMs, signal) => wait(delayMs, undefined, { signal }).catch(() => {}),
    newId: () => 'unused',
    stopping: new AbortController().signal,
    remark: () => {},
    retryTimeoutMs: 90_000
  }
}

/** Writes each record exactly once, even during broker failures. */
export async function write(context: ClientContext, topic: string, records: readonly TestRecord[]): Promise<void> {
  const producer = new Producer(context)
  for (const { partition = 0, key, value } of records) {
    const isRaw = typeof value === 'string' || Buffer.isBuffer(value)
    const bytes = value === null ? null : Buffer.from(isRaw ? value : JSON.stringify(value))
    producer.append(topic, partition, {
      key: key === undefined ? null : Buffer.from(key),
      value: bytes,
      timestamp: Date.now()
    })
  }
  await producer.flush()
}

/** Calls the admin API, and throws unless the call succeeds. */
export async function admin<Result>(
  cluster: TestCluster,
  request: string,
  options: HttpOptions & { broker?: number } = {}
): Promise<Result> {
  const [method, path] = request.split(' ') as [string, string]
  const { status, text, json } = await http(`${urlOf(cluster, options.broker)}/admin/v1${path}`, {
    method,
    ...(method === 'POST' && { json: {} }),
    ...options
  })
  if (status >= 300) throw new Error(`${request} failed with status ${status}: ${text}`)
  return json as Result
}

export async function jobsOf(cluster: TestCluster, options: HttpOptions & { broker?: number } = {}): Promise<Job[]> {
  return (await admin<{ jobs: Job[] }>(cluster, 'GET /jobs', options)).jobs
}

/** Waits until a job's status meets the condition. On timeout, the error shows the last status. */
export async function untilJob(
  cluster: TestCluster,
  name: string,
  condition: (job: Job) => boolean,
  options: HttpOptions & { broker?: number } = {}
): Promise<Job> {
  let last: Job | undefined
  const check = async () => {
    last = (await jobsOf(cluster, options).catch(() => [])).find((job) => job.name === name)
    return last !== undefined && condition(last) ? last : undefined
  }
  return until(`${name} has the expected status`, check).catch((cause: unknown) => {
    throw new Error(`${name} did not reach the expected status: ${JSON.stringify({ ...last, config: undefined })}`, {
      cause
    })
  })
}

/** Waits until the query has committed all of its input. */
export const caughtUp = (cluster: TestCluster, name: string, options?: HttpOptions): Promise<Job> =>
  untilJob(cluster, name, ({ state, lag }) => state === 'running' && lag === 0, options)

export const sorted = (rows: readonly unknown[]): string[] => rows.map((row) => JSON.stringify(row)).sort()

/** Returns the sorted rows as soon as they equal `expected`, or else the last rows after a timeout. */
export async function eventualRows(
  cluster: TestCluster,
  select: string,
  expected: readonly unknown[],
  options?: SqlOptions
): Promise<string[]> {
  let rows: string[] = []
  const isExpected = async () =>
    (rows = sorted((await sql(cluster, select, options)).rows)).join() === sorted(expected).join()
  await until('the rows are as expected', isExpected).catch((error: Error) => {
    if (!error.message.startsWith('gave up')) throw error
  })
  return rows
}

/** Returns the ids of the processes in which a broker of the test's cluster runs continuous queries. */
export function taskProcesses(cluster: TestCluster, broker: number, entry = 'query-task'): number[] {
  const read = (path: string): string => {
    try {
      return readFileSync(path, 'utf8')
    } catch {
      return ''
    }
  }
  const { pid } = cluster.process(broker)
  const children = read(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean)
  return children.filter((child) => read(`/proc/${child}/cmdline`).includes(entry)).map(Number)
}

/** The process may have ended by itself in the meantime. */
export function signalTask(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}
