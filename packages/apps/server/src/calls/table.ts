import type { CallContext } from '@gregor/http'
import type { NodeCall } from '@gregor/runtime/calls'
import type { Wiring } from '../http/wiring.ts'

export type Calls = readonly NodeCall<CallContext>[]

/** The calls of each service. Their names start with the key and a dot, so that a call loads only its own service. */
const services = new Map<string, (wiring: Wiring) => Promise<Calls>>([
  ['links', ({ running }) => running().links.calls()],
  ['source', ({ running }) => running().links.calls()],
  ['jobs', async () => (await import('@gregor/jobs')).jobCalls],
  ['console', async () => (await import('@gregor/console-api')).consoleCalls]
])

/** Any other name is that of an admin operation. */
export async function loadCalls(name: string, wiring: Wiring): Promise<Calls> {
  const load = services.get(name.split('.', 1)[0]!)
  if (load !== undefined) return load(wiring)
  const modules = await Promise.all([import('./reports.ts'), import('./recovery.ts'), import('./jobs-and-links.ts')])
  return modules.flatMap(({ calls }) => calls(wiring))
}
