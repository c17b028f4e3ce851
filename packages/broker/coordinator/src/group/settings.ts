import type { BrokerConfigValues, groupKeys, ShareSettings, StreamsSettings } from '@gregor/config'

export type GroupSettings = Pick<BrokerConfigValues, keyof typeof groupKeys> & ShareSettings & StreamsSettings
