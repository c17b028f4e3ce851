import type { BrokerConfigValues, groupKeys, ShareSettings } from '@gregor/config'

export type GroupSettings = Pick<BrokerConfigValues, keyof typeof groupKeys> & ShareSettings
