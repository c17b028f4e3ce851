import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

type Collect = (options?: { readonly type: 'minor' | 'major'; readonly flavor?: 'last-resort' }) => void

let exposed: Collect | undefined

export const garbageCollector = (): Collect => (exposed ??= exposeCollector())

function exposeCollector(): Collect {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as Collect
  // Reset the flag, because it affects the whole process, and the broker may be embedded in an application.
  setFlagsFromString('--no-expose-gc')
  return collect
}
