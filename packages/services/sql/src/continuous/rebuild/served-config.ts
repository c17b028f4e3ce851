import type { QueryConfig } from '../query-config.ts'
import type { Checkpoint } from '../run/checkpoint.ts'

/** The switch is a Kafka transaction, and the job's config follows a moment later. Returns the config that is in effect. */
export const servedConfig = (config: QueryConfig, last: Checkpoint | undefined): QueryConfig =>
  config.next !== undefined && config.next.config.build === last?.build
    ? { ...config.next.config, rebuilt: last?.rebuilt }
    : config
