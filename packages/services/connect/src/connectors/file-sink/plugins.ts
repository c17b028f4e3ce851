import type { Config, Plugin, Sink } from '../../kit/index.ts'
import { brokerOfTransport, checkTransport, transportKeys } from '../../transports/keys.ts'
import { confluentKeys, confluentTuningKeys } from './confluent-keys.ts'
import { checkConfluent, confluentSettings } from './confluent-settings.ts'
import { checkFiles, fileKeys, fileSettings } from './keys.ts'
import { checkS3, s3Keys } from './s3-keys.ts'
import type { SinkSettings } from './settings.ts'

async function loadS3(settingsOf: (config: Config) => SinkSettings): Promise<Sink> {
  const { fileSink } = await import('./io/sink.ts')
  const { openS3Target } = await import('./io/s3-target.ts')
  return fileSink(settingsOf, openS3Target)
}

export const fileSinkPlugins: readonly Plugin[] = [
  {
    name: 'file-sink',
    type: 'sink',
    doc: 'Writes topics to a local directory, or to an SFTP or FTP server, as JSON lines, CSV, Avro or Parquet, exactly once.',
    keys: [...transportKeys, ...fileKeys('json')],
    check: (config) => [...checkTransport(config), ...checkFiles(config)],
    brokerOf: brokerOfTransport,
    async load() {
      const { fileSink } = await import('./io/sink.ts')
      const { openDirectoryTarget } = await import('./directory-target.ts')
      return fileSink(fileSettings, openDirectoryTarget)
    }
  },
  {
    name: 's3-sink',
    type: 'sink',
    doc: 'Writes topics to an S3 bucket as Parquet, Avro, JSON lines or CSV, exactly once.',
    keys: [...s3Keys({}), ...fileKeys('parquet')],
    check: (config) => [...checkS3(config), ...checkFiles(config)],
    load: () => loadS3(fileSettings)
  },
  {
    name: 'io.confluent.connect.s3.S3SinkConnector',
    type: 'sink',
    doc: "The S3 sink with the config keys, defaults and object names of Confluent's connector.",
    keys: confluentKeys,
    tuningKeys: confluentTuningKeys,
    fixedKeys: new Map([
      ['connect.meta.data', 'false'],
      ['enhanced.avro.schema.support', 'false']
    ]),
    check: checkConfluent,
    load: () => loadS3(confluentSettings)
  }
]
