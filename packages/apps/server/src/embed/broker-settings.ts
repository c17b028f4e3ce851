import type { BrokerConfigValues } from '@gregor/config'

/** The keys of `server.properties` with their values. In the published types each has its description. */
export type BrokerSettings = { readonly [Name in keyof BrokerConfigValues]?: BrokerConfigValues[Name] | undefined }
