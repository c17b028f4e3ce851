import { err, ok, type Result } from '@gregor/base'
import type { ConfigKey } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { AlterableConfig } from '@gregor/protocol/messages/incremental-alter-configs'
import { refusal, type Refusal, reject } from '../outcome.ts'

/** Kafka's AlterConfigOp codes. */
const Operation = { set: 0, delete: 1, append: 2, subtract: 3 } as const

/**
 * Returns the config's new explicit value, or undefined if the operation deletes the config. An APPEND operation adds
 * to the config's effective value, which `inForce` returns.
 */
export function changeOf(
  { name, configOperation, value }: AlterableConfig,
  key: ConfigKey | undefined,
  inForce: () => string | undefined
): Result<string | undefined, Refusal> {
  if (configOperation === Operation.delete) return ok(undefined)
  if (value === null) return key?.unsupported === undefined ? err(valueless([name])) : ok(undefined)
  switch (configOperation) {
    case Operation.set:
      return ok(value)
    case Operation.append:
    case Operation.subtract: {
      if (key?.type !== 'list') {
        return reject(ErrorCode.INVALID_CONFIG, `Config ${name} is not a list: APPEND and SUBTRACT work only on lists`)
      }
      const [now, given] = [members(inForce() ?? ''), members(value)]
      const next =
        configOperation === Operation.append
          ? [...now, ...given.filter((member) => !now.includes(member))]
          : now.filter((member) => !given.includes(member))
      return ok(next.join(','))
    }
    default:
      return reject(ErrorCode.INVALID_REQUEST, `Unknown operation ${configOperation} on config ${name}`)
  }
}

export function valueless(names: readonly string[]): Refusal {
  const message = `These configs need a value: ${names.join(', ')}. Use DELETE to remove a config`
  return refusal(ErrorCode.INVALID_REQUEST, message)
}

function members(text: string): string[] {
  return text
    .split(',')
    .map((member) => member.trim())
    .filter((member) => member !== '')
}
