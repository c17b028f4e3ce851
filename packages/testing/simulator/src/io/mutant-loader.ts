import type { LoadHook } from 'node:module'

/** The data that `module.register` passes to the hooks. */
export interface PlantedCode {
  /** The URL of the compiled file. */
  readonly url: string
  /** The code to load instead of that file. */
  readonly code: string
}

let planted: PlantedCode | undefined

export function initialize(data: PlantedCode): void {
  planted = data
}

/** Loads the mutated version of one file, and all other files unchanged. */
export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context)
  return url === planted?.url ? { ...loaded, source: planted.code } : loaded
}
