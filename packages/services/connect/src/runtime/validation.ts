import { asError } from '@gregor/base'
import type { ClientContext } from '@gregor/client'
import { configOf, maskText } from '../config/index.ts'
import type { ConnectorContext, Details, Problem } from '../kit/index.ts'
import type { ValidationCall } from './calls.ts'
import { messageOf, type OpenGuard } from './run-connector.ts'
import { fieldsOf } from './stored-offsets.ts'

const TIMEOUT_MS = 10_000

export interface ValidationPorts extends Pick<ClientContext, 'clock' | 'pause'> {
  readonly openGuard: OpenGuard
}

/** Never rejects. A failure that is not tied to a key is reported for the connector's address key. */
export async function validate(call: ValidationCall, ports: ValidationPorts): Promise<Problem[]> {
  const { plugin } = configOf(call.config)
  const key = plugin.keys.find(({ name, isAddress }) => isAddress && name in call.config)?.name ?? 'connector.class'
  const previous = call.previous && configOf(call.previous).config
  const problems = await withTimeout(call, ports, async (context) =>
    (await plugin.load()).validate(context, previous)
  ).catch((error: unknown) => [{ key, message: asError(error).message }])
  return problems.map((problem) => ({ ...problem, message: maskText(problem.message, call.secrets) }))
}

export const cleanUp = (call: ValidationCall, ports: ValidationPorts): Promise<string> =>
  withTimeout(call, ports, async (context) => {
    const program = await configOf(call.config).plugin.load()
    return (await program.cleanUp?.(context)) ?? 'The connector has left nothing behind.'
  })

export interface MeasureCall extends ValidationCall {
  /** Each partition and its offset as JSON text, which preserves large integers. */
  readonly offsets: readonly (readonly string[])[]
}

export const measure = (call: MeasureCall, ports: ValidationPorts): Promise<Details> =>
  withTimeout(call, ports, async (context) => {
    const program = await configOf(call.config).plugin.load()
    const offsets = call.offsets.map(([partition, offset]) => ({
      partition: fieldsOf(partition!),
      offset: fieldsOf(offset!)
    }))
    return ('read' in program && (await program.measure?.(context, offsets))) || {}
  })

async function withTimeout<Result>(
  call: ValidationCall,
  { clock, pause, openGuard }: ValidationPorts,
  work: (context: ConnectorContext) => Promise<Result>
): Promise<Result> {
  const stop = new AbortController()
  const context: ConnectorContext = {
    name: call.name,
    config: configOf(call.config).config,
    guard: openGuard(call.safety),
    clock,
    pause: (delayMs, until = stop.signal) => pause(delayMs, until),
    stopping: stop.signal
  }
  const timeout = pause(TIMEOUT_MS, stop.signal).then(() => {
    throw new Error(
      `The external system did not respond within ${TIMEOUT_MS / 1000} s. Check its address and the firewalls in between.`
    )
  })
  try {
    return await Promise.race([work(context), timeout])
  } catch (error) {
    throw new Error(maskText(messageOf(asError(error)), call.secrets), { cause: error })
  } finally {
    stop.abort()
  }
}
