import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { expect } from '@jest/globals'
import type { TestCluster } from '../../support/brokers/cluster.ts'
import { runOk } from '../../support/run.ts'
import { until } from '../../support/until.ts'

// oxlint-disable-next-line typescript/no-explicit-any -- the tests state the shapes of answers
export type Parsed = any

export const lines = 'application/x-ndjson'
export const v2 = (format: string): string => `application/vnd.kafka.${format}.v2+json`
export const parseLines = (text: string): Parsed[] =>
  text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => JSON.parse(line))
export const refused = (status: number, code: number, words: string) => ({
  status,
  json: { error_code: code, message: expect.stringContaining(words) }
})

interface Options {
  /** Any value other than a string is sent as JSON. */
  readonly body?: unknown
  readonly type?: string
  readonly accept?: string
  readonly headers?: readonly string[]
}

export interface Reply {
  readonly status: number
  readonly text: string
  /** The first line of the body, parsed as JSON. */
  readonly json: Parsed
}

/** Uses curl to send requests to one broker. */
export class Curl {
  readonly url: string
  readonly #login: readonly string[]

  constructor({ layout }: TestCluster, broker = 1, login?: string) {
    this.url = `http://${layout.host}:${layout.brokers[broker - 1]!.adminPort}`
    this.#login = login === undefined ? [] : ['-u', login]
  }

  async call(
    method: string,
    path: string,
    { body, type = 'application/json', ...options }: Options = {}
  ): Promise<Reply> {
    const upload = body === undefined ? [] : ['-H', `Content-Type: ${type}`, '--data-binary', '@-']
    const input = typeof body === 'string' ? body : (JSON.stringify(body) ?? '')
    const { stdout } = await runOk(
      'curl',
      ['-X', method, '-w', '%{http_code}', ...upload, ...this.#args(path, options)],
      { input }
    )
    const text = stdout.slice(0, -3)
    return {
      status: Number(stdout.slice(-3)),
      text,
      json: /^[{[]/.test(text) ? JSON.parse(text.split('\n', 1)[0]!) : undefined
    }
  }

  get(path: string, options?: Options): Promise<Reply> {
    return this.call('GET', path, options)
  }

  post(path: string, body?: unknown, type = 'application/json'): Promise<Reply> {
    return this.call('POST', path, { body, type })
  }

  /** Returns the cluster's URL path in the v3 API. */
  async v3(): Promise<string> {
    return `/v3/clusters/${(await this.get('/v3/clusters')).json.data[0].cluster_id}`
  }

  async createTopic(name: string, partitions = 1, settings: Readonly<Record<string, string>> = {}): Promise<void> {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value }))
    const body = { topic_name: name, partitions_count: partitions, configs }
    expect(await this.post(`${await this.v3()}/topics`, body)).toMatchObject({ status: 201 })
  }

  /** Returns the topic's current records. */
  async records(topic: string, query = ''): Promise<Parsed[]> {
    return parseLines((await this.get(`/v1/topics/${topic}?follow=false&${query}`, { accept: lines })).text)
  }

  /** Takes `count` records from a queue, retrying as needed. `query` selects the topics. */
  async take(group: string, query: string, count = 1): Promise<Parsed[]> {
    const records: Parsed[] = []
    await until(`${count} records are taken`, async () => {
      const reply = await this.post(`/v1/queues/${group}/take?${query}&limit=${count - records.length}`)
      if (reply.status === 503) return false
      expect(reply).toMatchObject({ status: reply.text === '' ? 204 : 200 })
      return records.push(...parseLines(reply.text)) >= count
    })
    return records
  }

  /** Renews, accepts, releases or rejects records that were taken from a queue. */
  tell(group: string, verdict: string, ...records: Parsed[]): Promise<Reply> {
    return this.post(`/v1/queues/${group}/${verdict}`, records.map(({ receipt }) => receipt).join('\n'), 'text/plain')
  }

  async setGroupConfig(group: string, key: string, to: string): Promise<void> {
    const path = `/console/api/configs/group/${group}`
    const options = { body: { key, to }, headers: ['X-Gregor-Console: 1'] }
    expect(await this.call('PATCH', path, options)).toMatchObject({ status: 200 })
    await until(`the broker knows ${key}`, async () =>
      (await this.get(path)).json.configs.some((config: Parsed) => config.key === key && config.value === to)
    )
  }

  /** Creates a consumer instance that starts at the earliest offset, and returns its path. */
  async instance(group: string, settings: object = {}): Promise<string> {
    const created = await this.post(`/consumers/${group}`, {
      format: 'json',
      'auto.offset.reset': 'earliest',
      ...settings
    })
    expect(created).toMatchObject({ status: 200 })
    return created.json.base_uri.slice(this.url.length)
  }

  /** Polls an instance until it has returned `count` records. */
  async poll(instance: string, count: number): Promise<Parsed[]> {
    const records: Parsed[] = []
    await until(`${count} records are read`, async () => {
      const reply = await this.get(`${instance}/records`)
      expect(reply).toMatchObject({ json: expect.any(Array) })
      return records.push(...reply.json) >= count
    })
    return records
  }

  /** Collects server-sent events as they arrive. The stream stays open until the test closes it or the broker stops. */
  stream(path: string, options: Options = {}) {
    const child = spawn('curl', ['-N', ...this.#args(path, options)], { stdio: ['ignore', 'pipe', 'ignore'] })
    const events: Parsed[] = []
    let event: Record<string, unknown> = {}
    createInterface(child.stdout).on('line', (line) => {
      const [, name, value] = /^(\w+): (.*)$/s.exec(line) ?? []
      if (name !== undefined) event[name] = name === 'data' ? JSON.parse(value!) : value
      else if ('event' in event) {
        events.push(event)
        event = {}
      }
    })
    const named = (name: string): Parsed[] => events.filter((each) => each.event === name)
    return {
      events,
      named,
      ended: once(child, 'close'),
      stop: () => child.kill(),
      async wait(name: string, count = 1): Promise<Parsed[]> {
        await until(`${count} of the event ${name} have come from ${path}`, () => named(name).length >= count, 50_000)
        return named(name)
      }
    }
  }

  #args(path: string, { accept = '*/*', headers = [] }: Options): string[] {
    const all = [`Accept: ${accept}`, ...headers].flatMap((header) => ['-H', header])
    return ['-sSg', '--noproxy', '*', ...this.#login, ...all, this.url + path]
  }
}
