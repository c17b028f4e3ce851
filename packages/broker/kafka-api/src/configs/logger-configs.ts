import { logLevels, type BrokerId, type LoggerTree, type LogLevel } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { AlterableConfig } from '@gregor/protocol/messages/incremental-alter-configs'
import type { Failure } from '../requests/handler.ts'

/** Kafka's AlterConfigOp codes that apply to loggers (KIP-412). */
const Operation = { set: 0, delete: 1 } as const

/**
 * Changes the levels of this broker's loggers (resource type BROKER_LOGGER). Either all changes are applied or none
 * are. They affect only this broker and last until the process exits. Returns undefined on success.
 */
export function alterLoggers(
  loggers: LoggerTree,
  configs: readonly AlterableConfig[],
  { validateOnly }: { readonly validateOnly: boolean }
): Failure | undefined {
  const known = loggers.levels()
  for (const config of configs) {
    const problem = problemOf(config, known)
    if (problem !== undefined) return problem
  }
  if (validateOnly) return undefined
  for (const { name, configOperation, value } of configs) {
    loggers.setLevel(name, configOperation === Operation.set ? (value as LogLevel) : undefined)
  }
  return undefined
}

function problemOf(
  { name, configOperation, value }: AlterableConfig,
  known: ReadonlyMap<string, LogLevel>
): Failure | undefined {
  if (configOperation !== Operation.set && configOperation !== Operation.delete) {
    return failure(ErrorCode.INVALID_REQUEST, 'The level of a logger can only be set or deleted')
  }
  if (!known.has(name)) {
    const names = [...known.keys()].join(', ')
    return failure(ErrorCode.INVALID_CONFIG, `There is no logger ${name}. The loggers are ${names}`)
  }
  if (configOperation === Operation.delete) {
    if (name !== 'root') return undefined
    return failure(
      ErrorCode.INVALID_REQUEST,
      'The level of the root logger cannot be deleted: set a different level instead'
    )
  }
  if (logLevels.some((level) => level === value)) return undefined
  return failure(
    ErrorCode.INVALID_CONFIG,
    `Logger ${name} cannot have level ${value}. Valid levels are ${logLevels.join(', ')}`
  )
}

/** A broker can change log levels only for its own loggers. */
export function loggerResourceProblem(nodeId: BrokerId, resourceName: string): Failure | undefined {
  if (resourceName === String(nodeId)) return undefined
  return failure(
    ErrorCode.INVALID_REQUEST,
    `This is broker ${nodeId}. Send requests about the loggers of broker ${resourceName} to that broker`
  )
}

const failure = (errorCode: number, errorMessage: string): Failure => ({ errorCode, errorMessage })
