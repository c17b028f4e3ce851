import type { BrokerConfigValues } from '@gregor/config'

/** The keys and values of `server.properties`. In the published types, each key is documented. */
export type BrokerSettings = { readonly [Name in keyof BrokerConfigValues]?: BrokerConfigValues[Name] | undefined }
