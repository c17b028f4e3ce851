import { setTimeout as sleep } from 'node:timers/promises'
import { addressText } from '@gregor/base'
import { httpRequest } from '@gregor/base/http'
import type { LocalBrokerLayout } from '../layout.ts'

/** Each request needs a timeout, because a frozen broker accepts connections but does not respond. */
const RESPONSE_TIMEOUT_MS = 2_000
/** More frequent polling would take CPU time away from the brokers while they start. */
const POLL_INTERVAL_MS = 100

/** Polls a broker until it is ready. Rejects if the process exits. On timeout, rejects with the last response. */
export async function brokerReady(
  { id, adminPort }: Pick<LocalBrokerLayout, 'id' | 'adminPort'>,
  options: { readonly host: string; readonly timeoutMs: number; readonly isRunning: () => boolean }
): Promise<void> {
  const { host, timeoutMs, isRunning } = options
  const url = new URL(`http://${addressText({ host, port: adminPort })}/readyz`)
  const deadline = performance.now() + timeoutMs
  let detail = 'no response yet'
  while (performance.now() < deadline) {
    if (!isRunning()) throw new Error(`broker ${id} exited during startup`)
    try {
      const reply = await httpRequest({ url, agent: false, timeoutMs: RESPONSE_TIMEOUT_MS })
      detail = (await reply.text()).trim()
      if (reply.status === 200) return
    } catch {
      // The broker is not listening yet, or is too busy to respond.
    }
    await sleep(POLL_INTERVAL_MS)
  }
  throw new Error(`broker ${id} is not ready after ${timeoutMs} ms: ${detail}`)
}
