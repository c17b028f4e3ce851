import type { LoadHook } from 'node:module'

/** What `module.register` gives to the hooks. */
export interface PlantedCode {
  /** The URL of the compiled file. */
  readonly url: string
  /** What is loaded in its place. */
  readonly code: string
}

let planted: PlantedCode | undefined

export function initialize(data: PlantedCode): void {
  planted = data
}

/** Loads one file with a bug in it, and all others as they are. */
export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context)
  return url === planted?.url ? { ...loaded, source: planted.code } : loaded
}
