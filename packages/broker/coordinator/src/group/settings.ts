import type { BrokerConfigValues, groupKeys, ShareSettings } from '@gregor/config'

/** The broker configs that groups read. */
export type GroupSettings = Pick<BrokerConfigValues, keyof typeof groupKeys> & ShareSettings
