import type { ConnectorConfig } from '@gregor/admin/connect'
import { isObject } from '@gregor/base'
import { HttpError } from '@gregor/http'
import type { JobDefinition } from '@gregor/jobs'

const KEYS_MAX = 1000

/** As in Kafka Connect, numbers and booleans are converted to strings. A null removes the key from `base`. */
export function configIn(body: unknown, base: ConnectorConfig = {}): ConnectorConfig {
  if (!isObject(body)) throw new HttpError(400, 'The config must be a JSON object.')
  if (Object.keys(body).length > KEYS_MAX) throw new HttpError(400, `A config can have at most ${KEYS_MAX} keys.`)
  const config = new Map(Object.entries(base))
  for (const [key, value] of Object.entries(body)) {
    if (value === null) config.delete(key)
    else if (typeof value === 'string' || typeof value === 'boolean') config.set(key, String(value))
    else if (typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER) config.set(key, String(value))
    else {
      const advice =
        key === 'config'
          ? 'Send only the config, not an outer object with "name" and "config".'
          : 'Separate the items of a list with commas.'
      throw new HttpError(400, `The value of ${key} must be a string. ${advice}`)
    }
  }
  return Object.fromEntries(config)
}

/** Adds the connector's name to its config. */
export function withName(name: string, config: ConnectorConfig): ConnectorConfig {
  const { name: own = name } = config
  if (own === name) return { ...config, name }
  throw new HttpError(400, `Connector name configuration (${own}) doesn't match connector name in the URL (${name})`)
}

const targets: readonly JobDefinition['target'][] = ['running', 'paused', 'stopped']

/** Reads the body of `POST /connectors`. KIP-980 added `initial_state`. */
export function creationIn(body: unknown): { config: ConnectorConfig; target: JobDefinition['target'] } {
  const { name, config, initial_state: state, ...others } = isObject(body) ? body : ({} as Record<string, unknown>)
  if (typeof name !== 'string' || !isObject(config)) {
    throw new HttpError(400, 'The body must be a JSON object with "name" and "config".')
  }
  // Fields that appear only in responses are accepted, so that a response can be posted back to copy a connector.
  const unknown = Object.keys(others).find((field) => !['tasks', 'type', 'gregor'].includes(field))
  if (unknown !== undefined) throw new HttpError(400, `Unrecognized field "${unknown}". Keys belong inside "config".`)
  const wanted = state ?? 'running'
  const target = targets.find((one) => typeof wanted === 'string' && one === wanted.toLowerCase())
  if (target === undefined) throw new HttpError(400, '"initial_state" must be RUNNING, PAUSED or STOPPED.')
  return { config: withName(name.trim(), configIn(config)), target }
}
