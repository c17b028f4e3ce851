import { join } from 'node:path'
import { asError } from '@gregor/base'
import type { Config, ConnectorContext, Sink } from '../../../kit/index.ts'
import { SettingError } from '../../../transports/index.ts'
import { FileWriter } from '../file-writer.ts'
import type { Target } from '../ports.ts'
import type { SinkSettings } from '../settings.ts'
import { openDiskSpool } from './disk-spool.ts'

export function fileSink(
  settingsOf: (config: Config) => SinkSettings,
  openTarget: (context: ConnectorContext) => Promise<Target>
): Sink {
  const probe = async (context: ConnectorContext): Promise<void> => (await openTarget(context)).close()
  return {
    async validate(context) {
      try {
        await probe(context)
        return []
      } catch (error) {
        const fallback = context.config.given.has('directory') ? 'directory' : 'store.url'
        return [{ key: error instanceof SettingError ? error.key : fallback, message: asError(error).message }]
      }
    },
    async open(context) {
      // Check the target now. Otherwise, a task with a broken target would look healthy until its first file is due.
      await probe(context)
      const spool = await openDiskSpool(join(context.directory, `files-${context.task}`))
      return new FileWriter(context, settingsOf(context.config), spool, () => openTarget(context))
    }
  }
}
