import { API_TABLE } from './messages/api-table.ts'

export type ApiName = (typeof API_TABLE)[number]['name']

export interface ApiKeyInfo {
  readonly key: number
  readonly name: ApiName
  /** The stable versions that the schema defines. A broker may support only some of them. */
  readonly versions: { readonly min: number; readonly max: number }
  /** The first version with compact types and tagged fields, or Infinity if there is none. */
  readonly flexibleFrom: number
}

/** All APIs that clients may call, in key order. */
export const API_KEYS: readonly ApiKeyInfo[] = API_TABLE

export const ApiKey = Object.fromEntries(API_KEYS.map(({ name, key }) => [name, key])) as Readonly<
  Record<ApiName, number>
>

const byKey: readonly (ApiKeyInfo | undefined)[] = (() => {
  const table: (ApiKeyInfo | undefined)[] = []
  for (const info of API_KEYS) table[info.key] = info
  return table
})()

/** Looks up an API key. Returns undefined for a key that clients are not allowed to use. */
export const apiKeyInfo = (key: number): ApiKeyInfo | undefined => (key >= 0 ? byKey[key] : undefined)

/**
 * Returns the lowest version to advertise. This is the schema's minimum, except for Produce. librdkafka uses the
 * minimum Produce version to decide whether it may compress. The broker therefore advertises version 0, although it
 * supports only version 3 and later (KAFKA-18659).
 */
export function advertisedVersionMin(api: {
  readonly name: string
  readonly versions: { readonly min: number }
}): number {
  return api.name === 'Produce' ? 0 : api.versions.min
}

/** Returns the request header version. Version 2 has tagged fields (KIP-482). */
export function requestHeaderVersion(info: Pick<ApiKeyInfo, 'flexibleFrom'>, version: number): 1 | 2 {
  return version >= info.flexibleFrom ? 2 : 1
}

/** ApiVersions always uses header version 0, because the client does not yet know the broker's versions. */
export function responseHeaderVersion(info: Pick<ApiKeyInfo, 'key' | 'flexibleFrom'>, version: number): 0 | 1 {
  return version >= info.flexibleFrom && info.key !== ApiKey.ApiVersions ? 1 : 0
}
