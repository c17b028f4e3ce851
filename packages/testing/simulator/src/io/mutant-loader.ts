import type { LoadHook } from 'node:module'

export interface PlantedCode {
  readonly url: string
  readonly code: string
}

let planted: PlantedCode | undefined

export function initialize(data: PlantedCode): void {
  planted = data
}

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context)
  return url === planted?.url ? { ...loaded, source: planted.code } : loaded
}
