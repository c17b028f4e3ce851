import { resolve } from 'node:path'
import type { BrokerConfigValues } from '@gregor/config'
import type { LogDirSettings } from '@gregor/log'

type Values = Pick<BrokerConfigValues, 'cordoned.log.dirs' | 'replica.alter.log.dirs.io.max.bytes.per.second'>

/** What may change of the log dirs while the broker runs. */
export function logDirSettings(values: Values): LogDirSettings {
  return {
    cordoned: absoluteDirs(values['cordoned.log.dirs']),
    moveBytesPerSecond: values['replica.alter.log.dirs.io.max.bytes.per.second']
  }
}

/** As in `log.dirs`, relative paths start at the working directory. `*` stands for all. */
export function absoluteDirs(dirs: readonly string[]): string[] {
  return dirs.map((dir) => (dir === '*' ? dir : resolve(dir)))
}
