import { join } from 'node:path'
import { asError } from '@gregor/base'
import type { Config, ConnectorContext, Sink } from '../../../kit/index.ts'
import { FileWriter } from '../file-writer.ts'
import type { Target } from '../ports.ts'
import type { SinkSettings } from '../settings.ts'
import { openDiskSpool } from './disk-spool.ts'

export interface TargetKind {
  /** The key under which validation reports that the target cannot be used. */
  keyOf(config: Config): string
  /** Connects, and fails if the target cannot be reached or rejects the login. */
  open(context: ConnectorContext): Promise<Target>
}

export function fileSink(settingsOf: (config: Config) => SinkSettings, kind: TargetKind): Sink {
  const probe = async (context: ConnectorContext): Promise<void> => (await kind.open(context)).close()
  return {
    validate: (context) =>
      probe(context).then(
        () => [],
        (error: unknown) => [{ key: kind.keyOf(context.config), message: asError(error).message }]
      ),
    async open(context) {
      // Otherwise the task would look healthy until its first file is due.
      await probe(context)
      const spool = await openDiskSpool(join(context.directory, `files-${context.task}`))
      return new FileWriter(context, settingsOf(context.config), spool, () => kind.open(context))
    }
  }
}
