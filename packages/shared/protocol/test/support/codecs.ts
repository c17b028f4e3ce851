import type { Api } from '../../src/api.ts'
import { API_KEYS } from '../../src/api-keys.ts'
import { kebab } from '../../src/generator/file.ts'

/** An API with untyped messages, for tests that iterate over all APIs. */
export type AnyApi = Api<unknown, unknown, unknown, unknown>

export async function loadApis(): Promise<Map<number, AnyApi>> {
  const apis = new Map<number, AnyApi>()
  for (const { key, name } of API_KEYS) {
    const module = (await import(`../../src/messages/${kebab(name)}.ts`)) as Record<string, AnyApi>
    apis.set(key, module[`${name}Api`]!)
  }
  return apis
}
