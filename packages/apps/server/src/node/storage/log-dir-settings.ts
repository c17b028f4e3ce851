import { resolve } from 'node:path'
import type { BrokerConfigValues } from '@gregor/config'
import type { LogDirSettings } from '@gregor/log'

type Values = Pick<BrokerConfigValues, 'cordoned.log.dirs' | 'replica.alter.log.dirs.io.max.bytes.per.second'>

/** Returns the log directory settings that can change at runtime. */
export function logDirSettings(values: Values): LogDirSettings {
  return {
    cordoned: absoluteDirs(values['cordoned.log.dirs']),
    moveBytesPerSecond: values['replica.alter.log.dirs.io.max.bytes.per.second']
  }
}

/** As in `log.dirs`, relative paths are resolved against the working directory. `*` means all directories. */
export function absoluteDirs(dirs: readonly string[]): string[] {
  return dirs.map((dir) => (dir === '*' ? dir : resolve(dir)))
}
